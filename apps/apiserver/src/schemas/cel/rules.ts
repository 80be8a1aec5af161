import type { JSONSchemaProps, ValidationRule } from '@wherry/api';
import {
  deepEqual,
  fieldInvalid,
  getOwn,
  isMap,
  maxFieldErrors,
  type FieldError,
  type UnequalParts,
} from '@wherry/apimachinery';
import { compileStoredExpression, CostLimitError, Optional, type CelType, type Expression } from '@wherry/cel';
import { checkCpuTime, limitCpuTime } from '@wherry/cel/cpu-limit';
import { pauseIfBlocking } from '../../event-loop/time-slices.ts';
import { itemSchemaOf } from '../structural-schema.ts';
import { transitionErrors } from '../transition-errors.ts';
import { absent, jsonType, listMapKeyOf } from '../validator.ts';
import { CostBudget } from './cost-budget.ts';
import { ruleEnvironment, untypedRuleEnvironment } from './rule-environment.ts';
import { schemaType } from './schema-type.ts';
import { toCelValue, type ConvertedParts } from './value.ts';
import { evaluateInSlices } from './evaluate.ts';

/**
 * Collects the values in an object that have rules.
 * @param old the value before the update, or `absent`
 */
export type RuleFinder = (value: unknown, old: unknown, path: string, found: Ruled[]) => void;

/** A value with the x-kubernetes-validations of its schema. */
interface Ruled {
  readonly rules: readonly (() => Rule)[];
  readonly props: JSONSchemaProps;
  readonly isRoot: boolean;
  readonly value: unknown;
  readonly old: unknown;
  readonly path: string;
}

/** Evaluates the rules of an object in time slices. */
export async function evaluateValidationRules(
  find: RuleFinder,
  object: unknown,
  old: unknown,
  errors: FieldError[],
  maxCost?: number,
): Promise<void> {
  const found: Ruled[] = [];
  await pauseIfBlocking();
  limitCpuTime('finding the validation rules', () => find(object, old, '', found));
  using budget = new CostBudget(maxCost);
  const run: RuleRun = { errors, budget, unequal: new Map(), converted: new Map() };
  for (const ruled of found) {
    if (isOver(run)) return;
    await runRules(ruled, run);
  }
}

/** The state of the validation of one object. The maps keep nested rules from reading the same parts again. */
interface RuleRun {
  readonly errors: FieldError[];
  /** The remaining cost is negative when no further rule may run. */
  readonly budget: CostBudget;
  readonly unequal: UnequalParts;
  readonly converted: ConvertedParts;
}

function isOver({ errors, budget }: RuleRun): boolean {
  return budget.left < 0 || errors.length > maxFieldErrors;
}

/**
 * Compiles the x-kubernetes-validations of a schema and its parts. Returns undefined if there are none. Each
 * expression is compiled at its first use, because a schema can have thousands.
 */
export function compileValidationRules(props: JSONSchemaProps, isRoot = true): RuleFinder | undefined {
  const own = (props['x-kubernetes-validations'] ?? []).map((rule) => once(() => compileRule(rule, props, isRoot)));
  const items = itemSchemaOf(props);
  const inner = [childrenOf(props), items && listOf(props, items), valuesOf(props)].filter(
    (check) => check !== undefined,
  );
  if (own.length === 0 && inner.length === 0) return undefined;
  return (value, old, path, found) => {
    if (value === null || value === undefined) return;
    checkCpuTime();
    if (own.length > 0) found.push({ rules: own, props, isRoot, value, old, path });
    for (const find of inner) find(value, old, path, found);
  };
}

function once<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

interface Rule {
  readonly rule: ValidationRule;
  readonly expression: Expression;
  readonly message: Expression | undefined;
}

function compileRule(rule: ValidationRule, props: JSONSchemaProps, isRoot: boolean): Rule {
  const type = schemaType(props, isRoot)?.type;
  return {
    rule,
    expression: compileText(rule.rule, rule, type),
    message: rule.messageExpression ? compileText(rule.messageExpression, rule, type) : undefined,
  };
}

/**
 * Compiles the expression of a rule. Earlier releases accepted definitions without a type check, and their rules must
 * still work.
 */
function compileText(text: string, rule: ValidationRule, type: CelType | undefined): Expression {
  try {
    if (type !== undefined) return compileStoredExpression(text, ruleEnvironment(type, rule));
  } catch {
    // The expression is compiled again without types, which reports all errors that do not depend on types.
  }
  return compileStoredExpression(text, untypedRuleEnvironment(rule));
}

async function runRules({ rules, props, isRoot, value, old, path }: Ruled, run: RuleRun): Promise<void> {
  const { errors, budget, unequal, converted } = run;
  const isSame = old !== absent && deepEqual(value, old, unequal);
  const hasOld = old !== absent && old !== null;
  const self = once(() => toCelValue(value, props, isRoot, converted));
  const before = once(() => toCelValue(old, props, isRoot, converted));
  for (const compiled of rules) {
    if (isOver(run)) return;
    await pauseIfBlocking();
    const { rule, expression, message } = compiled();
    const usesOldSelf = expression.uses('oldSelf');
    // Without `oldSelf`, an unchanged value is not checked again. With `oldSelf`, there must be an old value.
    if (usesOldSelf ? !hasOld && !rule.optionalOldSelf : isSame) {
      // A rule that is skipped has a cost too, because each item of a list can have thousands of them.
      if (--budget.left < 0) errors.push(fieldInvalid(fieldAt(path, undefined), jsonType(value), outOfBudget));
      continue;
    }
    const field = () => fieldAt(path, rule.fieldPath);
    try {
      const oldValue = hasOld && (usesOldSelf || message?.uses('oldSelf')) ? { value: before() } : undefined;
      const variables = { self: self(), oldSelf: rule.optionalOldSelf ? new Optional(oldValue) : oldValue?.value };
      if ((await evaluate(expression, variables, budget)) === true) continue;
      errors.push(failure(rule, field(), value, await messageOf(rule, message, variables, budget)));
    } catch (error) {
      errors.push(fieldInvalid(field(), jsonType(value), explain(error as Error, rule)));
    }
    // A rule that has exceeded its cost has not judged the update.
    if (usesOldSelf && budget.left >= 0) transitionErrors.add(errors.at(-1)!);
  }
}

/** A rule such as `true` costs nothing in upstream, but takes time. */
const minRuleCost = 3;

const outOfBudget = 'validation failed due to running out of cost budget, no further validation rules will be run';

/**
 * Evaluates an expression and subtracts its cost from the budget. If it exceeds its limit, the budget becomes negative.
 * The error of the evaluation is thrown.
 */
async function evaluate(
  expression: Expression,
  variables: Readonly<Record<string, unknown>>,
  budget: CostBudget,
): Promise<unknown> {
  const { cost, error, value } = await evaluateInSlices(expression, variables, budget);
  budget.left -= Math.max(cost, minRuleCost);
  if (error instanceof CostLimitError) budget.left = -1;
  else if (budget.left < 0) throw new Error(outOfBudget);
  if (error !== undefined) throw error;
  return value;
}

function explain(error: Error, { rule, message }: ValidationRule): string {
  const text = (message || rule).trim();
  const { message: why } = error;
  if (why === outOfBudget) return why;
  if (error instanceof CostLimitError)
    return `'${why}': no further validation rules will be run due to call cost exceeds limit for rule: ${text}`;
  if (why.startsWith('no such overload'))
    return `'${why}': call arguments did not match a supported operator, function or macro signature for rule: ${text}`;
  return `${why} evaluating rule: ${text}`;
}

const maxMessageBytes = 5 * 1024;

/**
 * Returns the message of a failed rule. As in upstream, `message` replaces a `messageExpression` that fails or has no
 * usable result.
 */
async function messageOf(
  rule: ValidationRule,
  expression: Expression | undefined,
  variables: Readonly<Record<string, unknown>>,
  budget: CostBudget,
): Promise<string> {
  if (expression !== undefined) {
    const { cost, value } = await evaluateInSlices(expression, variables, budget);
    budget.left -= cost;
    const text = typeof value === 'string' ? value.trim() : '';
    if (text !== '' && !text.includes('\n') && Buffer.byteLength(text) <= maxMessageBytes) return text;
  }
  return rule.message ? rule.message.trim() : `failed rule: ${rule.rule.trim()}`;
}

function failure(rule: ValidationRule, field: string, value: unknown, detail: string): FieldError {
  switch (rule.reason) {
    case 'FieldValueForbidden':
    case 'FieldValueRequired':
      return { type: rule.reason, field, detail };
    case 'FieldValueDuplicate':
      return { type: rule.reason, field, badValue: jsonType(value), detail };
    default:
      return fieldInvalid(field, jsonType(value), detail);
  }
}

function fieldAt(path: string, fieldPath: string | undefined): string {
  const step = (fieldPath ?? '').trim().replaceAll(/\['([^']*)'\]/g, '.$1');
  const whole = path === '' ? step.replace(/^\./, '') : path + step;
  return whole === '' ? '<nil>' : whole;
}

function childrenOf(props: JSONSchemaProps): RuleFinder | undefined {
  const fields = Object.entries(props.properties ?? {}).flatMap(([name, inner]) => {
    const find = compileValidationRules(inner, false);
    return find ? [[name, find] as const] : [];
  });
  if (fields.length === 0) return undefined;
  return (value, old, path, found) => {
    if (!isMap(value)) return;
    for (const [name, find] of fields) {
      if (Object.hasOwn(value, name))
        find(value[name], innerOf(old, name), path === '' ? name : `${path}.${name}`, found);
    }
  };
}

function innerOf(old: unknown, name: string): unknown {
  return isMap(old) && Object.hasOwn(old, name) ? old[name] : absent;
}

/**
 * Finds the rules of list items. The old value of an item is the old item with the same keys. Without keys, items have
 * no old value, and are checked only if the list has changed.
 */
function listOf(props: JSONSchemaProps, items: JSONSchemaProps): RuleFinder | undefined {
  const find = compileValidationRules(items, false);
  if (find === undefined) return undefined;
  const keyed = props['x-kubernetes-list-type'] === 'map';
  const identity = listMapKeyOf(props['x-kubernetes-list-map-keys'] ?? []);
  return (value, old, path, found) => {
    if (!Array.isArray(value) || (!keyed && deepEqual(value, old))) return;
    const before = keyed && Array.isArray(old) ? new Map(old.map((item) => [identity(item), item])) : undefined;
    for (const [i, item] of value.entries()) find(item, before?.get(identity(item)) ?? absent, `${path}[${i}]`, found);
  };
}

function valuesOf(props: JSONSchemaProps): RuleFinder | undefined {
  const find =
    typeof props.additionalProperties === 'object' && compileValidationRules(props.additionalProperties, false);
  if (!find) return undefined;
  return (value, old, path, found) => {
    if (!isMap(value)) return;
    for (const name of Object.keys(value)) {
      if (getOwn(props.properties, name) === undefined)
        find(value[name], innerOf(old, name), `${path}[${name}]`, found);
    }
  };
}
