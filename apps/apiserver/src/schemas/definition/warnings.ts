import type { CustomResourceDefinition, JSONSchemaProps } from '@wherry/api';
import { isUnrecognizedFormat } from '../formats.ts';

/**
 * Returns upstream's warnings about the schemas of a definition: unknown formats, and sets of objects or lists.
 * @param old the definition before an update, whose warnings are not repeated
 */
export function definitionWarnings(definition: CustomResourceDefinition, old?: CustomResourceDefinition): string[] {
  const found = schemaWarnings(definition);
  const known = old === undefined || found.size === 0 ? new Set() : schemaWarnings(old);
  return [...found].filter((warning) => !known.has(warning));
}

function schemaWarnings({ spec }: CustomResourceDefinition): Set<string> {
  const found = new Set<string>();
  for (const { schema } of spec.versions) collect(schema?.openAPIV3Schema, found);
  return found;
}

function collect(props: JSONSchemaProps | undefined, found: Set<string>): void {
  if (props === undefined) return;
  const { format, items, properties, additionalProperties, allOf = [], anyOf = [], oneOf = [], not } = props;
  if (format !== undefined && isUnrecognizedFormat(props)) found.add(`unrecognized format "${format}"`);
  const itemType = props['x-kubernetes-list-type'] === 'set' && !Array.isArray(items) ? items?.type : undefined;
  if (itemType === 'object' || itemType === 'array')
    found.add(
      `x-kubernetes-list-type: set for items of type "${itemType}" is not supported by server-side apply or CEL validation rules`,
    );
  for (const each of [items, additionalProperties, not])
    if (typeof each === 'object' && !Array.isArray(each)) collect(each, found);
  for (const each of [...allOf, ...anyOf, ...oneOf]) collect(each, found);
  for (const name in properties) collect(properties[name], found);
}
