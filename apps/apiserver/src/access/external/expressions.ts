import { type FieldError, fieldInvalid, isMap } from '@wherry/apimachinery';
import {
  anyType,
  CompilationError,
  compileExpression,
  formatType,
  kubernetesEnvironment,
  listTypeOf,
  mapTypeOf,
  stringType,
  structType,
  type CelType,
  type Expression,
} from '@wherry/cel';
import { maxExpressionCost } from '../../schemas/cel/cost-budget.ts';
import { celIdentifiersOf } from '../../schemas/cel/schema-type.ts';

/** A CEL expression of a configuration file. */
export interface ConfiguredExpression extends Pick<Expression, 'selects'> {
  readonly text: string;
  /** @throws {Error} with upstream's message */
  evaluate(variables: Readonly<Record<string, unknown>>): unknown;
}

/** Creates a struct type with the given fields, and with further fields of type string. */
function struct(name: string, strings: readonly string[], others: Record<string, CelType> = {}): CelType {
  const fields = new Map([...strings.map((field) => [field, stringType] as const), ...Object.entries(others)]);
  return structType(`kubernetes.${name}`, (field) => fields.get(field));
}

const stringList = listTypeOf(stringType);
const groupsAndExtra = { groups: stringList, extra: mapTypeOf(stringType, stringList) };
const requirements = listTypeOf(struct('SelectorRequirement', ['key', 'operator'], { values: stringList }));

const variableTypes = {
  claims: mapTypeOf(stringType, anyType),
  user: struct('UserInfo', ['username', 'uid'], groupsAndExtra),
  request: struct('SubjectAccessReviewSpec', ['user', 'uid'], {
    ...groupsAndExtra,
    nonResourceAttributes: struct('NonResourceAttributes', ['path', 'verb']),
    resourceAttributes: struct(
      'ResourceAttributes',
      ['namespace', 'verb', 'group', 'version', 'resource', 'subresource', 'name'],
      {
        fieldSelector: struct('FieldSelectorAttributes', ['rawSelector'], { requirements }),
        labelSelector: struct('LabelSelectorAttributes', ['rawSelector'], { requirements }),
      },
    ),
  }),
};

interface ExpressionPlace {
  readonly field: string;
  /** The only variable that the expression can use. */
  readonly variable: keyof typeof variableTypes;
  readonly isCondition: boolean;
}

/** Compiles an expression. For an invalid one, it adds to `errors` and returns undefined. */
export function compileConfigured(
  text: string,
  { field, variable, isCondition }: ExpressionPlace,
  errors: FieldError[],
): ConfiguredExpression | undefined {
  let compiled: Expression;
  try {
    compiled = compileExpression(text, kubernetesEnvironment.extend().variable(variable, variableTypes[variable]));
  } catch (error) {
    if (!(error instanceof CompilationError)) throw error;
    errors.push(fieldInvalid(field, text, `compilation failed: ${error.message}`));
    return undefined;
  }
  const type = formatType(compiled.type);
  if (isCondition && type !== 'bool') {
    errors.push(fieldInvalid(field, text, `must evaluate to bool${variable === 'request' ? ` but got ${type}` : ''}`));
    return undefined;
  }
  return {
    text,
    selects: compiled.selects,
    evaluate(variables) {
      const input = variable !== 'request' && text.includes('__') ? withEscapedNames(variables) : variables;
      const { value, error } = compiled.run(input, maxExpressionCost);
      if (error === undefined) return value;
      throw new Error(`expression '${text}' resulted in error: ${error.message}`, { cause: error });
    },
  };
}

/** Returns a copy in which `a__dash__b` finds the key `a-b`. Loops and `size` do not see the additional keys. */
function withEscapedNames<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withEscapedNames) as T;
  if (!isMap(value)) return value;
  const copy = Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withEscapedNames(inner)]));
  for (const [key, inner] of Object.entries(copy))
    for (const name of celIdentifiersOf(key)) if (name !== key) Object.defineProperty(copy, name, { value: inner });
  return copy as T;
}
