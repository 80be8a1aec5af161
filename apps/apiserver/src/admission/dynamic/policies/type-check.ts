import {
  type NamedRuleWithOperations,
  apiVersionOf,
  type ExpressionWarning,
  type ValidatingAdmissionPolicy,
} from '@wherry/api';
import { shortenText, type ObjectSchema, type Schema, type Steps } from '@wherry/apimachinery';
import {
  boolType,
  compileExpression,
  doubleType,
  dynType,
  intType,
  listTypeOf,
  mapTypeOf,
  stringType,
  structType,
  type CelType,
  type Environment,
} from '@wherry/cel';
import type { Registry } from '../../../registry/registry.ts';
import type { Served } from '../../../registry/served.ts';
import { structTypeWithFields, newExpressionEnvironment } from '../cel-environment.ts';

const maxKinds = 10;
const maxCombinations = 1_000;
/** The warnings are stored in the status, and must fit into the store together with the policy. */
const maxWarnings = 20;
const maxWarningLength = 8 * 1024;

/**
 * Compiles the validations of a policy with the schemas of the kinds that it matches. Returns warnings for the status
 * of the policy. They never prevent its use, because schemas can change.
 */
export function* typeCheckPolicy(registry: Registry, { spec }: ValidatingAdmissionPolicy): Steps<ExpressionWarning[]> {
  const kinds: { kind: string; environment: Environment }[] = [];
  for (const { resource } of kindsOf(registry, spec)) {
    const environment = yield* environmentFor(registry, spec, typeOfSchema(resource.schema, resource.kind));
    kinds.push({ kind: `${apiVersionOf(resource)}, Kind=${resource.kind}`, environment });
  }
  const found: ExpressionWarning[] = [];
  for (const [i, validation] of (spec.validations ?? []).entries()) {
    for (const field of ['expression', 'messageExpression'] as const) {
      const warnings: string[] = [];
      for (const { kind, environment } of validation[field] ? kinds : []) {
        yield;
        const message = errorOf(validation[field]!, environment);
        if (message !== undefined) warnings.push(`${kind}: ${message}\n`);
      }
      if (warnings.length === 0) continue;
      const warning = shortenText(warnings.join('\n'), maxWarningLength);
      if (found.push({ fieldRef: `spec.validations[${i}].${field}`, warning }) === maxWarnings) return found;
    }
  }
  return found;
}

function errorOf(text: string, environment: Environment): string | undefined {
  try {
    compileExpression(text, environment);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function* environmentFor(
  registry: Registry,
  spec: ValidatingAdmissionPolicy['spec'],
  object: CelType,
): Steps<Environment> {
  const types: Record<string, CelType> = {};
  const environment = newExpressionEnvironment({
    object,
    params: paramsType(registry, spec),
    variables: structTypeWithFields('kubernetes.variables', types),
  });
  for (const { name, expression } of spec.variables ?? []) {
    yield;
    try {
      types[name] = compileExpression(expression, environment).type;
    } catch {
      // There are no warnings for variables, only for validations.
      types[name] = dynType;
    }
  }
  return environment;
}

function paramsType({ served }: Registry, { paramKind }: ValidatingAdmissionPolicy['spec']): CelType | undefined {
  if (paramKind === undefined) return undefined;
  const found = served.in(paramKind.apiVersion ?? '').find(({ resource }) => resource.kind === paramKind.kind);
  return found === undefined ? dynType : typeOfSchema(found.resource.schema, found.resource.kind);
}

/**
 * Returns the resources that the rules name, ordered by group, version and kind. Resources that only a wildcard (`*`)
 * matches are not checked.
 */
function kindsOf(registry: Registry, { matchConstraints }: ValidatingAdmissionPolicy['spec']): Served[] {
  const found = new Map<string, Served>();
  for (const rule of matchConstraints?.resourceRules ?? []) {
    for (const { group, version, resource } of resourcesOf(rule)) {
      const served = registry.served.get(`${group}/${version}/${resource}`);
      if (served !== undefined) found.set(`${group}/${version}/${served.resource.kind}`, served);
    }
  }
  return [...found]
    .slice(0, maxKinds)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, served]) => served);
}

const types = new WeakMap<Schema, CelType>();

/** @param path the kind and field path. It names the types of custom resources, whose schemas have no names. */
function typeOfSchema(schema: Schema, path: string): CelType {
  switch (schema.type) {
    case 'string':
      return schema.format === undefined ? stringType : dynType;
    case 'quantity':
      return stringType;
    case 'integer':
      return intType;
    case 'number':
      return doubleType;
    case 'boolean':
      return boolType;
    case 'list':
      return listTypeOf(typeOfSchema(schema.items, path));
    case 'map':
      return mapTypeOf(stringType, typeOfSchema(schema.values, path));
    case 'object':
      return schema.unknown === 'keep' ? dynType : typeOfObject(schema, path);
    default:
      return dynType;
  }
}

/**
 * Returns the type of an object. The types of its fields are determined on first use, because schemas can be recursive.
 */
function typeOfObject(schema: ObjectSchema, path: string): CelType {
  const known = types.get(schema);
  if (known !== undefined) return known;
  const type = structType(schema.id || path, (name) =>
    Object.hasOwn(schema.fields, name) ? typeOfSchema(schema.fields[name]!.schema, `${path}.${name}`) : undefined,
  );
  types.set(schema, type);
  return type;
}

/** Combines the three lists of a rule. If they are long, only their beginnings are combined. */
function* resourcesOf({ apiGroups = [], apiVersions = [], resources = [] }: NamedRuleWithOperations) {
  const isLarge = apiGroups.length * apiVersions.length * resources.length > maxCombinations;
  const limited = (list: readonly string[]) => (isLarge ? list.slice(0, maxKinds) : list);
  for (const group of limited(apiGroups)) {
    for (const version of limited(apiVersions)) {
      for (const resource of limited(resources)) yield { group, version, resource };
    }
  }
}
