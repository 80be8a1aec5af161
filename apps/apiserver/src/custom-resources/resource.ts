import {
  apiVersionOf,
  type CustomResourceDefinition,
  type CustomResourceDefinitionVersion,
  type JSONSchemaProps,
  type Resource,
} from '@wherry/api';
import { decode, type KubeObject } from '@wherry/apimachinery';
import { compareApiVersions } from '../discovery/group-versions.ts';
import { parseFieldPath, readFieldPath } from '../schemas/field-path.ts';
import { customResourceRules } from '../schemas/rules.ts';
import { toObjectSchema } from '../schemas/structural-schema.ts';
import { printerColumnsOf } from './columns.ts';

/** Returns the schema of a version. This may parse the definition. */
export type LoadSchema = () => JSONSchemaProps | undefined;

/**
 * Creates the resource for one version of a definition. Schemas are the largest part of a definition, and most schemas
 * are never used. So everything that depends on the schema is created at its first use, and the result does not
 * reference the parsed definition.
 */
export function createCustomResource(
  definition: CustomResourceDefinition,
  version: CustomResourceDefinitionVersion,
  loadSchema: LoadSchema,
): Resource {
  const { spec } = definition;
  const names = definition.status?.acceptedNames ?? spec.names;
  const hasStatus = version.subresources?.status !== undefined;
  const id = [...spec.group.split('.').toReversed(), version.name, names.kind].join('.');
  const facts = {
    group: spec.group,
    version: version.name,
    kind: names.kind,
    listKind: names.listKind,
    plural: names.plural,
    singular: names.singular ?? '',
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    namespaced: spec.scope === 'Namespaced',
    schema: toObjectSchema(id, spec.preserveUnknownFields ? () => undefined : loadSchema),
    subresources: [...(hasStatus ? ['status'] : []), ...(version.subresources?.scale ? ['scale'] : [])],
    columns: printerColumnsOf(version.additionalPrinterColumns),
    selectableFields: Object.fromEntries(
      (version.selectableFields ?? []).map(({ jsonPath }) => [jsonPath.replace(/^\./, ''), fieldReader(jsonPath)]),
    ),
    rules: customResourceRules(loadSchema, version.subresources?.scale),
    custom: true,
    deprecation: deprecationOf(definition, version),
  } as const;
  return withDefinition(facts, loadSchema);
}

function withDefinition(facts: Omit<Resource, 'definition'>, loadSchema: LoadSchema): Resource {
  return {
    ...facts,
    get definition() {
      return loadSchema();
    },
  };
}

function fieldReader(path: string): (object: KubeObject) => string {
  const fields = parseFieldPath(path);
  return (object) => {
    const value = readFieldPath(object, fields);
    return value === undefined || value === null ? '' : String(value as string | number | boolean);
  };
}

function deprecationOf(
  { spec }: CustomResourceDefinition,
  version: CustomResourceDefinitionVersion,
): string | undefined {
  if (version.deprecated !== true) return undefined;
  if (version.deprecationWarning !== undefined) return version.deprecationWarning;
  const newer = spec.versions
    .filter(({ name, served, deprecated }) => served && !deprecated && compareApiVersions(name, version.name) < 0)
    .sort((a, b) => compareApiVersions(a.name, b.name))[0];
  const nameOf = (name: string): string => `${spec.group}/${name} ${spec.names.kind}`;
  return `${nameOf(version.name)} is deprecated${newer ? `; use ${nameOf(newer.name)}` : ''}`;
}

/**
 * Returns an object in another version: pruned by the schema of that version, and with its apiVersion. Does not change
 * the argument.
 */
export function convertToVersion(resource: Resource, object: KubeObject): KubeObject {
  const pruned = decode<KubeObject>(resource.schema as never, object).object;
  return { ...pruned, apiVersion: apiVersionOf(resource) };
}
