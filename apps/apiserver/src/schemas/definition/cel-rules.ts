import type { JSONSchemaProps, ValidationRule } from '@wherry/api';
import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  maxFieldErrors,
  type FieldError,
} from '@wherry/apimachinery';
import { CompilationError, compileExpression, type CelType, type Expression } from '@wherry/cel';
import { ruleEnvironment } from '../cel/rule-environment.ts';
import { maxCardinality, schemaType, type SchemaType } from '../cel/schema-type.ts';
import { itemSchemaOf } from '../structural-schema.ts';
import { CostTotal, maxRuleCost, costLimitMessage } from './cost-total.ts';
import { isFieldPath } from './field-path.ts';

const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];

/** A part of the schema of a definition. */
interface Place {
  readonly props: JSONSchemaProps;
  readonly path: string;
  readonly isRoot: boolean;
  /** Maximum number of values of this part in one object. Undefined if a list or map around it has no maximum size. */
  readonly count: number | undefined;
  /**
   * The path of the innermost list around this part whose items cannot be matched with those before an update. Rules
   * below this list cannot use oldSelf. Undefined if there is no such list.
   */
  readonly unmatched: string | undefined;
}

/**
 * Checks the x-kubernetes-validations of a schema. The generator yields before each rule, so that the
 * event loop can run in between.
 */
export function* validationRuleErrors(props: JSONSchemaProps, path: string): Generator<undefined, FieldError[]> {
  const errors: FieldError[] = [];
  const total = new CostTotal();
  const places: Place[] = [{ props, path, isRoot: true, count: 1, unmatched: undefined }];
  for (let place = places.pop(); place !== undefined; place = places.pop()) {
    const rules = place.props['x-kubernetes-validations'] ?? [];
    for (const [i, rule] of rules.entries()) {
      yield;
      errors.push(...errorsOf(rule, place, `${place.path}.x-kubernetes-validations[${i}]`, total));
      if (errors.length > maxFieldErrors) return errors;
    }
    for (const part of partsOf(place).reverse()) places.push(part);
  }
  return [...errors, ...total.errors(path)];
}

function partsOf({ props, path, count, unmatched }: Place): Place[] {
  const items = itemSchemaOf(props);
  const { additionalProperties: additional, properties = {}, maxItems, maxProperties } = props;
  const part = (inner: JSONSchemaProps, name: string, limit: number | undefined, isMatched = true): Place => ({
    props: inner,
    path: `${path}.${name}`,
    isRoot: inner['x-kubernetes-embedded-resource'] === true,
    count: count === undefined || limit === undefined ? undefined : count * Math.max(0, Number(limit)),
    unmatched: isMatched ? unmatched : path,
  });
  return [
    ...(items ? [part(items, 'items', maxItems, props['x-kubernetes-list-type'] === 'map')] : []),
    ...(typeof additional === 'object' ? [part(additional, 'additionalProperties', maxProperties)] : []),
    ...Object.entries(properties).map(([name, inner]) => part(inner, `properties[${name}]`, 1)),
  ];
}

function errorsOf(rule: ValidationRule, place: Place, path: string, total: CostTotal): FieldError[] {
  const errors = textErrors(rule, place.props, path);
  if (errors.length > 0) return errors;
  const type = schemaType(place.props, place.isRoot);
  if (type === undefined) {
    const detail = 'failed to construct type information for x-kubernetes-validations rules';
    return [fieldInvalid(`${path}.rule`, rule.rule, detail)];
  }
  return expressionErrors(rule, type, place, path, total);
}

/** Validates all fields of a rule that are not expressions, such as its message and reason. Returns the errors. */
function textErrors(rule: ValidationRule, props: JSONSchemaProps, path: string): FieldError[] {
  const { message = '', messageExpression = '', reason, fieldPath = '' } = rule;
  const errors: FieldError[] = [];
  if (rule.rule.trim() === '') errors.push(fieldRequired(`${path}.rule`, 'rule is not specified'));
  else if (message !== '' && message.trim() === '')
    errors.push(fieldInvalid(`${path}.message`, message, 'must be non-empty if specified'));
  else if (hasLineBreak(message.trim()))
    errors.push(fieldInvalid(`${path}.message`, message, 'must not contain line breaks'));
  else if (hasLineBreak(rule.rule.trim()) && message === '')
    errors.push(fieldRequired(`${path}.message`, 'message must be specified if rule contains line breaks'));
  if (messageExpression !== '' && messageExpression.trim() === '')
    errors.push(fieldRequired(`${path}.messageExpression`, 'messageExpression must be non-empty if specified'));
  if (reason !== undefined && !reasons.includes(reason))
    errors.push(fieldNotSupported(`${path}.reason`, reason, reasons));
  if (fieldPath === '') return errors;
  if (fieldPath.trim() === '')
    errors.push(fieldInvalid(`${path}.fieldPath`, fieldPath, 'must be non-empty if specified'));
  if (hasLineBreak(fieldPath))
    errors.push(fieldInvalid(`${path}.fieldPath`, fieldPath, 'must not contain line breaks'));
  if (!isFieldPath(fieldPath, props)) errors.push(fieldInvalid(`${path}.fieldPath`, fieldPath, 'must be a valid path'));
  return errors;
}

function hasLineBreak(text: string): boolean {
  return /[\n\r]/.test(text);
}

function expressionErrors(
  rule: ValidationRule,
  type: SchemaType,
  { count, unmatched }: Place,
  path: string,
  total: CostTotal,
): FieldError[] {
  const errors: FieldError[] = [];
  const expression = compile(rule, 'rule', type.type, path, errors);
  if (expression === undefined) return errors;
  const cost = expression.maxCost() * (count ?? maxCardinality(type));
  if (cost > maxRuleCost) errors.push(fieldForbidden(`${path}.rule`, costLimitMessage('estimated rule cost', cost)));
  total.add(`${path}.rule`, cost);
  const message = rule.messageExpression ? compile(rule, 'messageExpression', type.type, path, errors) : undefined;
  if (message !== undefined) {
    const own = message.maxCost();
    if (own > maxRuleCost)
      errors.push(
        fieldForbidden(`${path}.messageExpression`, costLimitMessage('estimated messageExpression cost', own)),
      );
    total.add(`${path}.messageExpression`, own);
  }
  if (!expression.uses('oldSelf')) {
    const detail = 'may not be set if oldSelf is not used in rule';
    if (rule.optionalOldSelf !== undefined)
      errors.push(fieldInvalid(`${path}.optionalOldSelf`, rule.optionalOldSelf, detail));
  } else if (unmatched !== undefined) {
    const detail = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${unmatched}`;
    errors.push(fieldInvalid(`${path}.rule`, rule.rule, detail));
  }
  return errors;
}

/**
 * Compiles an expression of a rule. If it does not compile or has the wrong type, adds an error and returns undefined.
 */
function compile(
  rule: ValidationRule,
  field: 'rule' | 'messageExpression',
  type: CelType,
  path: string,
  errors: FieldError[],
): Expression | undefined {
  const isMessage = field === 'messageExpression';
  const fail = (detail: string): undefined => {
    errors.push(fieldInvalid(`${path}.${field}`, shown(rule), detail));
  };
  try {
    const expression = compileExpression(isMessage ? rule.messageExpression! : rule.rule, ruleEnvironment(type, rule));
    if (expression.type.kind === (isMessage ? 'string' : 'bool')) return expression;
    return fail(isMessage ? 'messageExpression must evaluate to a string' : 'cel expression must evaluate to a bool');
  } catch (error) {
    if (!(error instanceof CompilationError)) throw error;
    return fail(`${isMessage ? 'messageExpression ' : ''}compilation failed: ${error.message}`);
  }
}

/** Returns the rule in the form in which upstream's validation error prints it. */
function shown({ rule, message, messageExpression, reason, fieldPath, optionalOldSelf }: ValidationRule): unknown {
  return {
    Rule: rule,
    Message: message ?? '',
    MessageExpression: messageExpression ?? '',
    Reason: reason ?? null,
    FieldPath: fieldPath ?? '',
    OptionalOldSelf: optionalOldSelf ?? null,
  };
}
