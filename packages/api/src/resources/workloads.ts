import { autoscalerColumns, autoscalerV1Columns } from '../columns/autoscaler.ts';
import {
  controllerRevisionColumns,
  cronJobColumns,
  daemonSetColumns,
  deploymentColumns,
  disruptionBudgetColumns,
  jobColumns,
  priorityClassColumns,
  replicaSetColumns,
  runtimeClassColumns,
  statefulSetColumns,
} from '../columns/workloads.ts';
import { ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../types/apps.ts';
import { AutoscalingV1HorizontalPodAutoscaler, HorizontalPodAutoscaler } from '../types/autoscaling.ts';
import { CronJob, Job } from '../types/batch.ts';
import { RuntimeClass } from '../types/node.ts';
import { PodDisruptionBudget } from '../types/policy.ts';
import { PriorityClass } from '../types/scheduling.ts';
import { defineResource, namespacedSelectableFields } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const replicaSets: Resource<ReplicaSet> = defineResource<ReplicaSet>({
  group: 'apps',
  kind: 'ReplicaSet',
  plural: 'replicasets',
  shortNames: ['rs'],
  categories: ['all'],
  schema: ReplicaSet,
  subresources: ['status', 'scale'],
  columns: replicaSetColumns,
  selectableFields: {
    ...namespacedSelectableFields,
    'status.replicas': (set) => String(set.status?.replicas ?? 0),
  },
});

export const deployments: Resource<Deployment> = defineResource<Deployment>({
  group: 'apps',
  kind: 'Deployment',
  plural: 'deployments',
  shortNames: ['deploy'],
  categories: ['all'],
  schema: Deployment,
  subresources: ['status', 'scale'],
  columns: deploymentColumns,
});

export const daemonSets: Resource<DaemonSet> = defineResource<DaemonSet>({
  group: 'apps',
  kind: 'DaemonSet',
  plural: 'daemonsets',
  shortNames: ['ds'],
  categories: ['all'],
  schema: DaemonSet,
  subresources: ['status'],
  columns: daemonSetColumns,
});

export const statefulSets: Resource<StatefulSet> = defineResource<StatefulSet>({
  group: 'apps',
  kind: 'StatefulSet',
  plural: 'statefulsets',
  shortNames: ['sts'],
  categories: ['all'],
  schema: StatefulSet,
  subresources: ['status', 'scale'],
  columns: statefulSetColumns,
});

export const controllerRevisions: Resource<ControllerRevision> = defineResource<ControllerRevision>({
  group: 'apps',
  kind: 'ControllerRevision',
  plural: 'controllerrevisions',
  schema: ControllerRevision,
  columns: controllerRevisionColumns,
});

export const jobs: Resource<Job> = defineResource<Job>({
  group: 'batch',
  kind: 'Job',
  plural: 'jobs',
  categories: ['all'],
  schema: Job,
  subresources: ['status'],
  columns: jobColumns,
  selectableFields: { ...namespacedSelectableFields, 'status.successful': (job) => String(job.status?.succeeded ?? 0) },
});

export const cronJobs: Resource<CronJob> = defineResource<CronJob>({
  group: 'batch',
  kind: 'CronJob',
  plural: 'cronjobs',
  shortNames: ['cj'],
  categories: ['all'],
  schema: CronJob,
  subresources: ['status'],
  columns: cronJobColumns,
});

export const horizontalPodAutoscalers: Resource<HorizontalPodAutoscaler> = defineResource<HorizontalPodAutoscaler>({
  group: 'autoscaling',
  version: 'v2',
  kind: 'HorizontalPodAutoscaler',
  plural: 'horizontalpodautoscalers',
  shortNames: ['hpa'],
  categories: ['all'],
  schema: HorizontalPodAutoscaler,
  subresources: ['status'],
  columns: autoscalerColumns,
});

export const horizontalPodAutoscalersV1: Resource<AutoscalingV1HorizontalPodAutoscaler> =
  defineResource<AutoscalingV1HorizontalPodAutoscaler>({
    group: 'autoscaling',
    kind: 'HorizontalPodAutoscaler',
    plural: 'horizontalpodautoscalers',
    shortNames: ['hpa'],
    categories: ['all'],
    schema: AutoscalingV1HorizontalPodAutoscaler,
    subresources: ['status'],
    columns: autoscalerV1Columns,
  });

export const podDisruptionBudgets: Resource<PodDisruptionBudget> = defineResource<PodDisruptionBudget>({
  group: 'policy',
  kind: 'PodDisruptionBudget',
  plural: 'poddisruptionbudgets',
  shortNames: ['pdb'],
  schema: PodDisruptionBudget,
  subresources: ['status'],
  columns: disruptionBudgetColumns,
});

export const priorityClasses: Resource<PriorityClass> = defineResource<PriorityClass>({
  group: 'scheduling.k8s.io',
  kind: 'PriorityClass',
  plural: 'priorityclasses',
  shortNames: ['pc'],
  namespaced: false,
  schema: PriorityClass,
  columns: priorityClassColumns,
});

export const runtimeClasses: Resource<RuntimeClass> = defineResource<RuntimeClass>({
  group: 'node.k8s.io',
  kind: 'RuntimeClass',
  plural: 'runtimeclasses',
  namespaced: false,
  schema: RuntimeClass,
  columns: runtimeClassColumns,
});
