import { autoscalerFromV1 } from '../conversion.ts';
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../types/apps.ts';
import type {
  AutoscalingV1HorizontalPodAutoscaler,
  HorizontalPodAutoscaler,
  HPAScalingRules,
} from '../types/autoscaling.ts';
import type { CronJob, Job } from '../types/batch.ts';
import type { PodTemplate } from '../types/core/pod.ts';
import type { ReplicationController } from '../types/core/replication-controller.ts';
import type { PriorityClass } from '../types/scheduling.ts';
import { defaultPodSpec } from './pod.ts';
import { defaultPersistentVolumeClaim } from './storage.ts';

export function defaultPodTemplate({ template }: PodTemplate): void {
  defaultPodSpec(template.spec);
}

/**
 * Sets the defaults of a ReplicationController. Unlike in other workloads, the selector and the labels default to the
 * labels of the pod template.
 */
export function defaultReplicationController({ metadata, spec }: ReplicationController): void {
  const labels = spec.template?.metadata?.labels;
  if (labels !== undefined && Object.keys(labels).length > 0) {
    if (isEmptyMap(spec.selector)) spec.selector = { ...labels };
    if (isEmptyMap(metadata.labels)) metadata.labels = { ...labels };
  }
  spec.replicas ??= 1;
  if (spec.template !== undefined) defaultPodSpec(spec.template.spec);
}

function isEmptyMap(map: Readonly<Record<string, string>> | undefined): boolean {
  return map === undefined || Object.keys(map).length === 0;
}

/** Annotation of a DaemonSet in which the apiserver counts the changes of the pod template. */
const templateGeneration = 'deprecated.daemonset.template.generation';

export function defaultDaemonSet({ metadata, spec }: DaemonSet): void {
  metadata.annotations = { [templateGeneration]: '0', ...metadata.annotations };
  const strategy = (spec.updateStrategy ??= {});
  strategy.type ||= 'RollingUpdate';
  if (strategy.type === 'RollingUpdate') {
    const rolling = (strategy.rollingUpdate ??= {});
    rolling.maxUnavailable ??= 1;
    rolling.maxSurge ??= 0;
  }
  spec.revisionHistoryLimit ??= 10;
  defaultPodSpec(spec.template.spec);
}

export function defaultDeployment({ spec }: Deployment): void {
  spec.replicas ??= 1;
  const strategy = (spec.strategy ??= {});
  strategy.type ||= 'RollingUpdate';
  if (strategy.type === 'RollingUpdate') {
    const rolling = (strategy.rollingUpdate ??= {});
    rolling.maxUnavailable ??= '25%';
    rolling.maxSurge ??= '25%';
  }
  spec.revisionHistoryLimit ??= 10;
  spec.progressDeadlineSeconds ??= 600;
  defaultPodSpec(spec.template.spec);
}

export function defaultReplicaSet({ spec }: ReplicaSet): void {
  spec.replicas ??= 1;
  if (spec.template !== undefined) defaultPodSpec(spec.template.spec);
}

export function defaultStatefulSet({ spec }: StatefulSet): void {
  spec.podManagementPolicy ||= 'OrderedReady';
  const strategy = (spec.updateStrategy ??= {});
  if (strategy.type === undefined || strategy.type === '') {
    strategy.type = 'RollingUpdate';
    strategy.rollingUpdate ??= {};
  }
  if (strategy.type === 'RollingUpdate' && strategy.rollingUpdate !== undefined) {
    strategy.rollingUpdate.partition ??= 0;
    strategy.rollingUpdate.maxUnavailable ??= 1;
  }
  const retention = (spec.persistentVolumeClaimRetentionPolicy ??= {});
  retention.whenDeleted ||= 'Retain';
  retention.whenScaled ||= 'Retain';
  spec.replicas ??= 1;
  spec.revisionHistoryLimit ??= 10;
  defaultPodSpec(spec.template.spec);
  for (const claim of spec.volumeClaimTemplates ?? []) {
    claim.apiVersion = 'v1';
    claim.kind = 'PersistentVolumeClaim';
    defaultPersistentVolumeClaim(claim);
  }
}

const maxInt32 = 2 ** 31 - 1;

export function defaultJob({ metadata, spec }: Job): void {
  // A Job with neither completions nor parallelism completes after one successful pod. With parallelism alone, it is a
  // work queue.
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? 6 : maxInt32;
  const labels = spec.template.metadata?.labels;
  // The labels are shared, as in upstream, so that a new Job also gets the generated labels of its template.
  if (!isEmptyMap(labels) && isEmptyMap(metadata.labels)) metadata.labels = labels;
  spec.completionMode ??= 'NonIndexed';
  spec.suspend ??= false;
  spec.manualSelector ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy === undefined ? 'TerminatingOrFailed' : 'Failed';
  defaultJobTemplate(spec);
}

function defaultJobTemplate({ podFailurePolicy, template }: Job['spec']): void {
  for (const rule of podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= 'True';
  }
  defaultPodSpec(template.spec);
}

/**
 * Sets the defaults of a CronJob and its pod template. The other fields of the Job template get their defaults when a
 * Job is created.
 */
export function defaultCronJob({ spec }: CronJob): void {
  spec.concurrencyPolicy ||= 'Allow';
  spec.suspend ??= false;
  spec.successfulJobsHistoryLimit ??= 3;
  spec.failedJobsHistoryLimit ??= 1;
  defaultJobTemplate(spec.jobTemplate.spec);
}

/** The CPU utilization in percent that an autoscaler without metrics aims for. */
const defaultCpuUtilization = 80;

export function defaultAutoscalerV1(autoscaler: AutoscalingV1HorizontalPodAutoscaler): void {
  const { spec } = autoscaler;
  spec.minReplicas ??= 1;
  // Metrics other than the CPU utilization are in an annotation, which the conversion reads.
  if (autoscalerFromV1(autoscaler).spec.metrics === undefined)
    spec.targetCPUUtilizationPercentage = defaultCpuUtilization;
}

export function defaultAutoscaler({ spec }: HorizontalPodAutoscaler): void {
  spec.minReplicas ??= 1;
  if ((spec.metrics ?? []).length === 0) {
    const target = { type: 'Utilization', averageUtilization: defaultCpuUtilization };
    spec.metrics = [{ type: 'Resource', resource: { name: 'cpu', target } }];
  }
  if (spec.behavior === undefined) return;
  const { scaleUp, scaleDown } = spec.behavior;
  spec.behavior.scaleUp = { ...defaultScaleUpRules(), ...withoutUndefined(scaleUp) };
  spec.behavior.scaleDown = { ...defaultScaleDownRules(), ...withoutUndefined(scaleDown) };
}

/**
 * Removes undefined fields, because a spread of the rules over the defaults would replace the defaults with undefined.
 */
function withoutUndefined(rules: HPAScalingRules | undefined): HPAScalingRules {
  return Object.fromEntries(Object.entries(rules ?? {}).filter(([, value]) => value !== undefined));
}

function defaultScaleUpRules(): HPAScalingRules {
  return {
    stabilizationWindowSeconds: 0,
    selectPolicy: 'Max',
    policies: [
      { type: 'Pods', value: 4, periodSeconds: 15 },
      { type: 'Percent', value: 100, periodSeconds: 15 },
    ],
  };
}

function defaultScaleDownRules(): HPAScalingRules {
  return { selectPolicy: 'Max', policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] };
}

export function defaultPriorityClass(object: PriorityClass): void {
  object.preemptionPolicy ??= 'PreemptLowerPriority';
}
