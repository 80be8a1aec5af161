import { fieldInvalid, fieldNotSupported, fieldRequired, matchesLabelSelector } from '@wherry/apimachinery';
import type { DaemonSet, DaemonSetUpdateStrategy } from '../../types/apps.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { validatePodTemplateSpec } from '../pod/pod-spec.ts';
import { validateNonNegative, type FieldErrors } from '../rules.ts';
import {
  intOrPercentNumber,
  isEmptySelector,
  validateAtMost100Percent,
  validateCollisionCount,
  validateIntOrPercent,
  validateRestartPolicyAlways,
} from './deployment.ts';

export function* validateDaemonSet({ spec }: DaemonSet): FieldErrors {
  const { selector, template } = spec;
  const labels = template.metadata?.labels;
  yield* validateLabelSelector(selector, 'spec.selector');
  if ([...validateLabelSelector(selector, '')].length === 0 && !matchesLabelSelector(selector, labels)) {
    yield fieldInvalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`');
  }
  if (selector !== undefined && isEmptySelector(selector)) {
    yield fieldInvalid('spec.selector', selector, 'empty selector is invalid for daemonset');
  }
  yield* validatePodTemplateSpec(template, 'spec.template');
  yield* validateRestartPolicyAlways(template.spec, 'spec.template.spec', 'DaemonSet');
  yield* validateNonNegative(spec.minReadySeconds, 'spec.minReadySeconds');
  yield* validateDaemonSetUpdateStrategy(spec.updateStrategy, 'spec.updateStrategy');
  yield* validateNonNegative(spec.revisionHistoryLimit, 'spec.revisionHistoryLimit');
}

export function* validateDaemonSetUpdate(next: DaemonSet, old: DaemonSet): FieldErrors {
  yield* validateDaemonSet(next);
  yield* validateImmutable(next.spec.selector, old.spec.selector, 'spec.selector');
}

const daemonSetStatusCounts = [
  'currentNumberScheduled',
  'numberMisscheduled',
  'desiredNumberScheduled',
  'numberReady',
  'observedGeneration',
  'updatedNumberScheduled',
  'numberAvailable',
  'numberUnavailable',
  'collisionCount',
] as const;

export function* validateDaemonSetStatus({ status }: DaemonSet, old: DaemonSet): FieldErrors {
  for (const name of daemonSetStatusCounts) yield* validateNonNegative(status?.[name], `status.${name}`);
  yield* validateCollisionCount(status?.collisionCount, old.status?.collisionCount);
}

function* validateDaemonSetUpdateStrategy(strategy: DaemonSetUpdateStrategy | undefined, field: string): FieldErrors {
  if (strategy?.type === 'OnDelete') return;
  if (strategy?.type !== 'RollingUpdate') {
    yield fieldNotSupported(field, strategy, ['RollingUpdate', 'OnDelete']);
    return;
  }
  const rolling = strategy.rollingUpdate;
  const path = `${field}.rollingUpdate`;
  if (rolling === undefined) {
    yield fieldRequired(path);
    return;
  }
  const { maxUnavailable, maxSurge } = rolling;
  yield* validateIntOrPercent(maxUnavailable, `${path}.maxUnavailable`);
  yield* validateIntOrPercent(maxSurge, `${path}.maxSurge`);
  yield* validateAtMost100Percent(maxUnavailable, `${path}.maxUnavailable`);
  yield* validateAtMost100Percent(maxSurge, `${path}.maxSurge`);
  const unavailable = intOrPercentNumber(maxUnavailable) !== 0;
  const surge = intOrPercentNumber(maxSurge) !== 0;
  if (unavailable && surge) {
    yield fieldInvalid(`${path}.maxSurge`, maxSurge, 'may not be set when maxUnavailable is non-zero');
  } else if (!unavailable && !surge) {
    yield fieldRequired(`${path}.maxUnavailable`, 'cannot be 0 when maxSurge is 0');
  }
}
