import { isMap, type JsonMap, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import { disabledGateOf } from '../types/disabled-fields.ts';

/**
 * Removes the fields of disabled features from a decoded object. As in upstream, a feature keeps its fields if the
 * stored object `old` already uses it.
 * @returns a warning for each path from which values were removed. Its length is fixed.
 */
export function dropDisabledFields(schema: ObjectSchema, object: object, old?: object): string[] {
  const isCustomResource = schema.unknown !== undefined;
  if (isCustomResource) return [];
  const branches = cachedBranchesOf(schema);
  const uses = findUses(branches, object);
  if (uses.length === 0) return [];
  const storedGates = new Set(findUses(branches, old).map(({ branch }) => branch.gate));
  const dropped = new Set<Branch>();
  for (const { owner, branch } of uses) {
    if (storedGates.has(branch.gate)) continue;
    delete owner[branch.name];
    dropped.add(branch);
  }
  return [...dropped].map(({ path, gate }) => `${path}: dropped, because the feature ${gate} is off`);
}

/** A disabled field, or a field that leads to one. A write visits only these fields. */
interface Branch {
  readonly name: string;
  readonly path: string;
  readonly gate: string | undefined;
  readonly below: readonly Branch[];
}

interface Use {
  readonly owner: JsonMap;
  readonly branch: Branch;
}

function findUses(branches: readonly Branch[], value: unknown, found: Use[] = []): Use[] {
  if (Array.isArray(value)) for (const item of value) findUses(branches, item, found);
  if (!isMap(value)) return found;
  for (const branch of branches) {
    if (value[branch.name] === undefined) continue;
    if (branch.gate === undefined) findUses(branch.below, value[branch.name], found);
    else found.push({ owner: value, branch });
  }
  return found;
}

const branchesBySchema = new WeakMap<ObjectSchema, Branch[]>();

function cachedBranchesOf(schema: ObjectSchema): Branch[] {
  let branches = branchesBySchema.get(schema);
  if (branches === undefined) branchesBySchema.set(schema, (branches = branchesOf(schema, '', [])));
  return branches;
}

/** Maps are not searched, because no disabled field is inside one. */
function branchesOf(schema: Schema, prefix: string, above: readonly string[]): Branch[] {
  if (schema.type === 'list') return branchesOf(schema.items, `${prefix}[*]`, above);
  if (schema.type !== 'object' || above.includes(schema.id)) return [];
  return Object.entries(schema.fields).flatMap(([name, field]) => {
    const path = prefix === '' ? name : `${prefix}.${name}`;
    const gate = disabledGateOf(schema, name);
    const below = gate === undefined ? branchesOf(field.schema, path, [...above, schema.id]) : [];
    return gate === undefined && below.length === 0 ? [] : [{ name, path, gate, below }];
  });
}
