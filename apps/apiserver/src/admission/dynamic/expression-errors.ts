import type {
  MatchCondition,
  MutatingAdmissionPolicy,
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
  ValidatingWebhookConfiguration,
} from '@wherry/api';
import { fieldInvalid, maxFieldErrors, type FieldError, type KubeObject, type Steps } from '@wherry/apimachinery';
import { CompilationError, compileExpression, dynType, formatType, type CelType, type Environment } from '@wherry/cel';
import { structTypeWithFields, newExpressionEnvironment } from './cel-environment.ts';
import { registerMutationLibrary } from './mutation-library.ts';

/** A webhook configuration or an admission policy. */
export type AdmissionConfiguration = KubeObject &
  Partial<Pick<MutatingWebhookConfiguration | ValidatingWebhookConfiguration, 'webhooks'>> &
  Partial<Pick<ValidatingAdmissionPolicy & MutatingAdmissionPolicy, 'spec'>>;

/** An expression to check. `results` contains the types that it may return; if it is empty, all types are allowed. */
interface Text {
  readonly field: string;
  readonly text: string;
  readonly results: readonly string[];
  readonly environment: Environment;
  /**
   * Only set for the expression of a variable. It is called with the type of the variable, which later expressions
   * need, or with undefined if the expression does not compile.
   */
  readonly define?: (type: CelType | undefined) => void;
}

/**
 * Compiles the CEL expressions of a policy or webhook configuration and returns their errors. Expressions that `old`
 * contains too are accepted.
 */
export function* admissionExpressionErrors(object: KubeObject, old: KubeObject | undefined): Steps<FieldError[]> {
  const known = new Set(old && textsOf(old).map(({ text }) => text));
  const errors: FieldError[] = [];
  for (const text of textsOf(object)) {
    yield;
    if (errors.push(...check(text, known.has(text.text))) > maxFieldErrors) break;
  }
  return errors;
}

function check({ field, text, results, environment, define }: Text, isStored: boolean): FieldError[] {
  let type: CelType | undefined;
  let detail: string | undefined;
  try {
    ({ type } = compileExpression(text, environment));
    const found = formatType(type);
    const expected = results.length === 1 ? results[0]! : `one of [${results.join(' ')}]`;
    if (results.length > 0 && !results.includes(found)) detail = `must evaluate to ${expected} but got ${found}`;
  } catch (error) {
    if (!(error instanceof CompilationError)) throw error;
    detail = `compilation failed: ${error.message}`;
  }
  define?.(type);
  return detail === undefined || isStored ? [] : [fieldInvalid(field, text, detail)];
}

function textsOf({ webhooks = [], spec }: AdmissionConfiguration): Text[] {
  const webhookEnvironment = newExpressionEnvironment({
    params: undefined,
    variables: structTypeWithFields('kubernetes.variables', {}),
  });
  return [
    ...webhooks.flatMap(({ matchConditions }, i) => conditions(matchConditions, `webhooks[${i}]`, webhookEnvironment)),
    ...(spec === undefined ? [] : policyTexts(spec)),
  ];
}

function conditions(list: readonly MatchCondition[] = [], path: string, environment: Environment): Text[] {
  return list.map(({ expression: text }, i) => ({
    field: `${path}.matchConditions[${i}].expression`,
    text,
    results: ['bool'],
    environment,
  }));
}

/**
 * Returns the expressions of a policy in the order of their evaluation. Match conditions cannot use variables, and a
 * variable can only use earlier ones.
 */
function policyTexts(spec: NonNullable<AdmissionConfiguration['spec']>): Text[] {
  const { matchConditions, variables = [], validations = [], auditAnnotations = [], mutations = [], paramKind } = spec;
  const types: Record<string, CelType> = {};
  const environment = newExpressionEnvironment({
    params: paramKind && dynType,
    variables: structTypeWithFields('kubernetes.variables', types),
  });
  const texts = conditions(matchConditions, 'spec', environment);
  const add = (field: string, text: string | undefined, ...results: string[]): void => {
    if (text) texts.push({ field: `spec.${field}`, text, results, environment });
  };
  for (const [i, { name, expression: text }] of variables.entries()) {
    // A variable that does not compile gets the type `dyn`, so that expressions with this variable have no errors
    // because of it.
    const define = (type: CelType = dynType): void => void (types[name] = type);
    texts.push({ field: `spec.variables[${i}].expression`, text, results: [], environment, define });
  }
  for (const [i, { expression, messageExpression }] of validations.entries()) {
    add(`validations[${i}].expression`, expression, 'bool');
    add(`validations[${i}].messageExpression`, messageExpression, 'string');
  }
  for (const [i, { valueExpression }] of auditAnnotations.entries())
    add(`auditAnnotations[${i}].valueExpression`, valueExpression, 'string', 'null');
  const patches = registerMutationLibrary(environment.extend());
  for (const [i, { applyConfiguration, jsonPatch }] of mutations.entries()) {
    const mutation = (field: string, text: string | undefined, result: string): void => {
      if (text) texts.push({ field: `spec.mutations[${i}].${field}`, text, results: [result], environment: patches });
    };
    mutation('applyConfiguration.expression', applyConfiguration?.expression, 'Object');
    mutation('jsonPatch.expression', jsonPatch?.expression, 'list(JSONPatch)');
  }
  return texts;
}
