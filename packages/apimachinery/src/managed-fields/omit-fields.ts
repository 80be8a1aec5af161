import type { Schema } from '../schema.ts';
import { toFieldSet } from './to-field-set.ts';
import { fieldPaths, leafNode, unionOfAll, type FieldSet } from './field-set.ts';
import { dropEmptiedFields, removeFields } from './merge.ts';
import { formatPath } from './parse.ts';

/** Returns a configuration without the given fields. Maps and lists that become empty are removed too. */
export function omitFields(schema: Schema, configuration: unknown, fields: FieldSet): unknown {
  return dropEmptiedFields(configuration, removeFields(schema, configuration, fields));
}

/** Lists the paths in a field set in the format of conflict messages, such as `.spec.replicas`. */
export function formatFieldPaths(fields: FieldSet): string[] {
  return [...fieldPaths(fields)].map(formatPath);
}

/** Returns the fields of a configuration whose paths are in the list, which has the format of conflict messages. */
export function fieldsAtPaths(schema: Schema, configuration: unknown, paths: readonly string[]): FieldSet {
  const wanted = new Set(paths);
  const found = [...fieldPaths(toFieldSet(schema, configuration))].filter((path) => wanted.has(formatPath(path)));
  return unionOfAll(
    found.map((path) => path.reduceRight<FieldSet>((below, element) => ({ [element]: below }), leafNode)),
  );
}
