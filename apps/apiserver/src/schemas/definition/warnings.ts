import type { CustomResourceDefinition, JSONSchemaProps } from '@wherry/api';
import { isUnrecognizedFormat } from '../formats.ts';

/**
 * Returns upstream's warnings about the formats in the schemas of a definition that the apiserver ignores.
 * @param old the definition before an update, whose formats are not reported again
 */
export function definitionWarnings(definition: CustomResourceDefinition, old?: CustomResourceDefinition): string[] {
  const found = unrecognizedFormats(definition);
  const known = old === undefined || found.size === 0 ? new Set() : unrecognizedFormats(old);
  return [...found].filter((format) => !known.has(format)).map((format) => `unrecognized format "${format}"`);
}

function unrecognizedFormats({ spec }: CustomResourceDefinition): Set<string> {
  const found = new Set<string>();
  for (const { schema } of spec.versions) collect(schema?.openAPIV3Schema, found);
  return found;
}

function collect(props: JSONSchemaProps | undefined, found: Set<string>): void {
  if (props === undefined) return;
  const { format, items, properties, additionalProperties, allOf = [], anyOf = [], oneOf = [], not } = props;
  if (format !== undefined && isUnrecognizedFormat(props)) found.add(format);
  for (const each of [items, additionalProperties, not])
    if (typeof each === 'object' && !Array.isArray(each)) collect(each, found);
  for (const each of [...allOf, ...anyOf, ...oneOf]) collect(each, found);
  for (const name in properties) collect(properties[name], found);
}
