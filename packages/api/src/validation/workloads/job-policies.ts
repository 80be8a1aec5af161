import {
  fieldDuplicate,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooLong,
  fieldTooMany,
  omittedValue,
} from '@wherry/apimachinery';
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyOnPodConditionsPattern,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from '../../types/batch.ts';
import { validateNonNegative, validateQualifiedName, type FieldErrors } from '../rules.ts';
import { countIndexes } from './completed-indexes.ts';
import { findByName } from '../lookups.ts';

const maxPolicyRules = 20;
const maxPodConditionPatterns = 20;
const maxExitCodes = 255;
const maxIndexesLength = 64 * 1024;
const podFailurePolicyActions = ['Count', 'FailIndex', 'FailJob', 'Ignore'];
const exitCodeOperators = ['In', 'NotIn'];
const conditionStatuses = ['False', 'True', 'Unknown'];

/** Formats a list of strings like the verb `%q` of Go's fmt package. */
const formatGoList = (values: readonly string[]): string =>
  `[${values.map((value) => JSON.stringify(value)).join(' ')}]`;

function* validatePolicyEnum(value: string | undefined, supported: readonly string[], field: string): FieldErrors {
  if (value === undefined || value === '') yield fieldRequired(field, `valid values: ${formatGoList(supported)}`);
  else if (!supported.includes(value)) yield fieldNotSupported(field, value, supported);
}

export function* validatePodFailurePolicy(spec: JobSpec, field: string): FieldErrors {
  const rules = spec.podFailurePolicy?.rules ?? [];
  if (rules.length > maxPolicyRules) yield fieldTooMany(`${field}.rules`, rules.length, maxPolicyRules);
  for (const [index, rule] of rules.entries())
    yield* validatePodFailurePolicyRule(spec, rule, `${field}.rules[${index}]`);
}

function* validatePodFailurePolicyRule(spec: JobSpec, rule: PodFailurePolicyRule, path: string): FieldErrors {
  if (rule.action === 'FailIndex') {
    if (spec.backoffLimitPerIndex === undefined) {
      yield fieldInvalid(`${path}.action`, rule.action, 'requires the backoffLimitPerIndex to be set');
    }
  } else {
    yield* validatePolicyEnum(rule.action, podFailurePolicyActions, `${path}.action`);
  }
  const { onExitCodes } = rule;
  const conditions = rule.onPodConditions ?? [];
  if (onExitCodes !== undefined) yield* validateExitCodes(spec, onExitCodes, `${path}.onExitCodes`);
  if (conditions.length > 0) yield* validatePodConditionPatterns(conditions, `${path}.onPodConditions`);
  if (onExitCodes !== undefined && conditions.length > 0) {
    yield fieldInvalid(path, omittedValue, 'specifying both OnExitCodes and OnPodConditions is not supported');
  }
  if (onExitCodes === undefined && conditions.length === 0) {
    yield fieldInvalid(path, omittedValue, 'specifying one of OnExitCodes and OnPodConditions is required');
  }
}

function* validatePodConditionPatterns(
  patterns: readonly PodFailurePolicyOnPodConditionsPattern[],
  field: string,
): FieldErrors {
  if (patterns.length > maxPodConditionPatterns) yield fieldTooMany(field, patterns.length, maxPodConditionPatterns);
  for (const [index, pattern] of patterns.entries()) {
    yield* validateQualifiedName(pattern.type, `${field}[${index}].type`);
    yield* validatePolicyEnum(pattern.status, conditionStatuses, `${field}[${index}].status`);
  }
}

function* validateExitCodes(
  { template }: JobSpec,
  rule: PodFailurePolicyOnExitCodesRequirement,
  field: string,
): FieldErrors {
  yield* validatePolicyEnum(rule.operator, exitCodeOperators, `${field}.operator`);
  const { containerName, values } = rule;
  const { containers, initContainers } = template.spec;
  if (
    containerName !== undefined &&
    !(findByName(containers, containerName) ?? findByName(initContainers, containerName))
  ) {
    const detail = 'must be one of the container or initContainer names in the pod template';
    yield fieldInvalid(`${field}.containerName`, containerName, detail);
  }
  if (values.length === 0) yield fieldInvalid(`${field}.values`, values, 'at least one value is required');
  else if (values.length > maxExitCodes) yield fieldTooMany(`${field}.values`, values.length, maxExitCodes);
  const seen = new Set<number>();
  for (const [index, value] of values.entries()) {
    const path = `${field}.values[${index}]`;
    if (rule.operator === 'In' && value === 0) yield fieldInvalid(path, value, 'must not be 0 for the In operator');
    if (seen.has(value)) yield fieldDuplicate(path, value);
    seen.add(value);
  }
  if (values.some((value, index) => index > 0 && (values[index - 1] ?? 0) > value)) {
    yield fieldInvalid(`${field}.values`, values, 'must be ordered');
  }
}

export function* validateSuccessPolicy(spec: JobSpec, field: string): FieldErrors {
  const rules = spec.successPolicy?.rules ?? [];
  const path = `${field}.rules`;
  if (rules.length === 0) {
    yield fieldRequired(path, 'at least one rules must be specified when the successPolicy is specified');
  }
  if (rules.length > maxPolicyRules) yield fieldTooMany(path, rules.length, maxPolicyRules);
  for (const [index, rule] of rules.entries())
    yield* validateSuccessPolicyRule(rule, spec.completions ?? 0, `${path}[${index}]`);
}

function* validateSuccessPolicyRule(
  { succeededCount, succeededIndexes }: SuccessPolicyRule,
  completions: number,
  path: string,
): FieldErrors {
  if (succeededCount === undefined && succeededIndexes === undefined) {
    yield fieldRequired(path, 'at least one of succeededCount or succeededIndexes must be specified');
  }
  let total = 0;
  if (succeededIndexes !== undefined) {
    const field = `${path}.succeededIndexes`;
    if (succeededIndexes.length > maxIndexesLength) yield fieldTooLong(field, maxIndexesLength);
    const counted = countIndexes(succeededIndexes, completions);
    if (typeof counted === 'number') total = counted;
    else yield fieldInvalid(field, succeededIndexes, `error parsing succeededIndexes: ${counted}`);
  }
  if (succeededCount === undefined) return;
  const field = `${path}.succeededCount`;
  yield* validateNonNegative(succeededCount, field);
  const most = 'must be less than or equal to';
  if (succeededCount > completions) {
    yield fieldInvalid(field, succeededCount, `${most} ${completions} (the number of specified completions)`);
  }
  if (succeededIndexes !== undefined && succeededCount > total) {
    const detail = `${most} ${total} (the number of indexes in the specified succeededIndexes field)`;
    yield fieldInvalid(field, succeededCount, detail);
  }
}
