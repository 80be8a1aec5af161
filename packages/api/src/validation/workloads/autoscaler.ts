import { fieldForbidden, fieldInvalid, fieldNotSupported, fieldRequired } from '@wherry/apimachinery';
import { autoscalerFromV1 } from '../../conversion.ts';
import type {
  AutoscalingV1HorizontalPodAutoscaler,
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  HPAScalingRules,
} from '../../types/autoscaling.ts';
import { validateNonNegative, type FieldErrors } from '../rules.ts';
import { validateCrossVersionObjectReference, validateMetricSpec } from './autoscaler-metrics.ts';

const maxStabilizationWindowSeconds = 3600;
const maxPeriodSeconds = 1800;

/**
 * Validates an autoscaler of autoscaling/v1 after its conversion to autoscaling/v2, so errors have the field paths of
 * autoscaling/v2.
 */
export function validateHorizontalPodAutoscalerV1(
  object: AutoscalingV1HorizontalPodAutoscaler,
  old?: AutoscalingV1HorizontalPodAutoscaler,
): FieldErrors {
  return validateHorizontalPodAutoscaler(autoscalerFromV1(object), old && autoscalerFromV1(old));
}

export function validateHorizontalPodAutoscalerStatusV1(object: AutoscalingV1HorizontalPodAutoscaler): FieldErrors {
  return validateHorizontalPodAutoscalerStatus(autoscalerFromV1(object));
}

export function* validateHorizontalPodAutoscaler(
  { spec }: HorizontalPodAutoscaler,
  old?: HorizontalPodAutoscaler,
): FieldErrors {
  const { minReplicas, maxReplicas, behavior } = spec;
  yield* validateNonNegative(minReplicas, 'spec.minReplicas');
  if (maxReplicas < 1) yield fieldInvalid('spec.maxReplicas', maxReplicas, 'must be greater than 0');
  if (minReplicas !== undefined && maxReplicas < minReplicas) {
    yield fieldInvalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`');
  }
  yield* validateCrossVersionObjectReference(spec.scaleTargetRef, 'spec.scaleTargetRef');
  yield* validateTargetVersion(spec.scaleTargetRef, old?.spec.scaleTargetRef);
  const metrics = spec.metrics ?? [];
  for (const [index, metric] of metrics.entries()) yield* validateMetricSpec(metric, `spec.metrics[${index}]`);
  if (minReplicas === 0 && !metrics.some(({ type }) => type === 'Object' || type === 'External')) {
    const detail = 'must specify at least one Object or External metric to support scaling to zero replicas';
    yield fieldForbidden('spec.metrics', detail);
  }
  yield* validateScalingRules(behavior?.scaleUp, 'spec.behavior.scaleUp');
  yield* validateScalingRules(behavior?.scaleDown, 'spec.behavior.scaleDown');
}

export function* validateHorizontalPodAutoscalerStatus({ status }: HorizontalPodAutoscaler): FieldErrors {
  yield* validateNonNegative(status?.currentReplicas, 'status.currentReplicas');
  yield* validateNonNegative(status?.desiredReplicas, 'status.desiredReplicas');
}

/**
 * Validates the apiVersion of the scaled object. An unchanged reference is always valid, so that autoscalers that were
 * stored without an API group can still be updated.
 */
function* validateTargetVersion(
  { apiVersion = '', kind }: CrossVersionObjectReference,
  old: CrossVersionObjectReference | undefined,
): FieldErrors {
  if (old !== undefined && (old.apiVersion ?? '') === apiVersion && old.kind === kind) return;
  const field = 'spec.scaleTargetRef.apiVersion';
  const parts = apiVersion.split('/');
  if (parts.length > 2) yield fieldInvalid(field, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  // ReplicationController is the only kind of the core group that can be scaled.
  else if ((parts.length < 2 || parts[0] === '') && kind !== 'ReplicationController')
    yield fieldInvalid(field, apiVersion, 'apiVersion must specify API group');
}

function* validateScalingRules(rules: HPAScalingRules | undefined, field: string): FieldErrors {
  if (rules === undefined) return;
  const { stabilizationWindowSeconds: window, selectPolicy, policies = [], tolerance } = rules;
  const path = `${field}.stabilizationWindowSeconds`;
  if (window !== undefined && window < 0) yield fieldInvalid(path, window, 'must be greater than or equal to zero');
  if (window !== undefined && window > maxStabilizationWindowSeconds) {
    yield fieldInvalid(path, window, `must be less than or equal to ${maxStabilizationWindowSeconds}`);
  }
  if (tolerance !== undefined && tolerance.startsWith('-')) {
    yield fieldInvalid(`${field}.tolerance`, tolerance, 'must be greater or equal to zero');
  }
  if (selectPolicy !== undefined && !['Disabled', 'Max', 'Min'].includes(selectPolicy)) {
    yield fieldNotSupported(`${field}.selectPolicy`, selectPolicy, ['Disabled', 'Max', 'Min']);
  }
  if (policies.length === 0) yield fieldRequired(`${field}.policies`, 'must specify at least one Policy');
  for (const [index, { type, value, periodSeconds }] of policies.entries()) {
    const policy = `${field}.policies[${index}]`;
    if (type !== 'Pods' && type !== 'Percent') yield fieldNotSupported(`${policy}.type`, type, ['Percent', 'Pods']);
    if (value <= 0) yield fieldInvalid(`${policy}.value`, value, 'must be greater than zero');
    if (periodSeconds <= 0) yield fieldInvalid(`${policy}.periodSeconds`, periodSeconds, 'must be greater than zero');
    if (periodSeconds > maxPeriodSeconds) {
      const detail = `must be less than or equal to ${maxPeriodSeconds}`;
      yield fieldInvalid(`${policy}.periodSeconds`, periodSeconds, detail);
    }
  }
}
