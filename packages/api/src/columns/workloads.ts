import { formatLabels, formatLabelSelector, type LabelSelector } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import { splitApiVersion, type Column } from '../resource.ts';
import type { ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../types/apps.ts';
import type { CronJob, Job } from '../types/batch.ts';
import type { PodTemplate, PodTemplateSpec } from '../types/core/pod.ts';
import type { ReplicationController } from '../types/core/replication-controller.ts';
import type { RuntimeClass } from '../types/node.ts';
import type { PodDisruptionBudget } from '../types/policy.ts';
import type { PriorityClass } from '../types/scheduling.ts';
import { ageColumn, ageSince, column, nameColumn, wideColumn } from './column.ts';

/** The columns that `kubectl get -o wide` adds for workloads with a pod template. */
function workloadColumns<
  T extends { spec: { selector: LabelSelector; template?: PodTemplateSpec | undefined } },
>(): Column<T>[] {
  return [
    wideColumn('Containers', 'Names of the containers.', (object) => formatContainers(object.spec.template, 'name')),
    wideColumn('Images', 'Images of the containers.', (object) => formatContainers(object.spec.template, 'image')),
    wideColumn('Selector', 'Labels of the selected pods.', (object) => formatLabelSelector(object.spec.selector)),
  ];
}

/** The names or images of a pod template's containers, separated by commas. */
function formatContainers(template: PodTemplateSpec | undefined, field: 'name' | 'image'): string {
  return (template?.spec.containers ?? []).map((container) => container[field] ?? '').join(',');
}

export const deploymentColumns: readonly Column<Deployment>[] = [
  nameColumn,
  column(
    'Ready',
    'Number of ready pods and of desired pods.',
    (deployment) => `${deployment.status?.readyReplicas ?? 0}/${deployment.spec.replicas ?? 0}`,
  ),
  column(
    'Up-to-date',
    'Number of pods with the current pod template.',
    (deployment) => deployment.status?.updatedReplicas ?? 0,
  ),
  column(
    'Available',
    'Number of pods that have been ready for minReadySeconds.',
    (deployment) => deployment.status?.availableReplicas ?? 0,
  ),
  ageColumn,
  ...workloadColumns<Deployment>(),
];

export const replicaSetColumns: readonly Column<ReplicaSet>[] = [
  nameColumn,
  column('Desired', 'Number of desired pods.', (set) => set.spec.replicas ?? 0, 'integer'),
  column('Current', 'Number of pods.', (set) => set.status?.replicas ?? 0, 'integer'),
  column('Ready', 'Number of ready pods.', (set) => set.status?.readyReplicas ?? 0, 'integer'),
  ageColumn,
  ...workloadColumns<ReplicaSet>(),
];

export const podTemplateColumns: readonly Column<PodTemplate>[] = [
  nameColumn,
  column('Containers', 'Names of the containers.', ({ template }) => formatContainers(template, 'name')),
  column('Images', 'Images of the containers.', ({ template }) => formatContainers(template, 'image')),
  column('Pod Labels', 'Labels of the pods.', ({ template }) => formatLabels(template.metadata?.labels)),
];

export const replicationControllerColumns: readonly Column<ReplicationController>[] = [
  nameColumn,
  column('Desired', 'Number of desired pods.', ({ spec }) => spec.replicas ?? 0, 'integer'),
  column('Current', 'Number of pods.', ({ status }) => status?.replicas ?? 0, 'integer'),
  column('Ready', 'Number of ready pods.', ({ status }) => status?.readyReplicas ?? 0, 'integer'),
  ageColumn,
  wideColumn('Containers', 'Names of the containers.', ({ spec }) => formatContainers(spec.template, 'name')),
  wideColumn('Images', 'Images of the containers.', ({ spec }) => formatContainers(spec.template, 'image')),
  wideColumn('Selector', 'Labels of the selected pods.', ({ spec }) => formatLabels(spec.selector)),
];

export const daemonSetColumns: readonly Column<DaemonSet>[] = [
  nameColumn,
  column(
    'Desired',
    'Number of nodes that should run the pod.',
    ({ status }) => status?.desiredNumberScheduled ?? 0,
    'integer',
  ),
  column(
    'Current',
    'Number of nodes that run the pod.',
    ({ status }) => status?.currentNumberScheduled ?? 0,
    'integer',
  ),
  column('Ready', 'Number of nodes with a ready pod.', ({ status }) => status?.numberReady ?? 0, 'integer'),
  column(
    'Up-to-date',
    'Number of pods with the current pod template.',
    ({ status }) => status?.updatedNumberScheduled ?? 0,
    'integer',
  ),
  column(
    'Available',
    'Number of pods that have been ready for minReadySeconds.',
    ({ status }) => status?.numberAvailable ?? 0,
    'integer',
  ),
  column('Node Selector', 'Labels of the nodes that should run the pod.', ({ spec }) =>
    formatLabels(spec.template.spec.nodeSelector),
  ),
  ageColumn,
  ...workloadColumns<DaemonSet>(),
];

export const statefulSetColumns: readonly Column<StatefulSet>[] = [
  nameColumn,
  column(
    'Ready',
    'Number of ready pods and of desired pods.',
    ({ spec, status }) => `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
  ),
  ageColumn,
  ...workloadColumns<StatefulSet>().slice(0, 2),
];

export const controllerRevisionColumns: readonly Column<ControllerRevision>[] = [
  nameColumn,
  column('Controller', 'Owner of the revision.', formatController),
  column('Revision', 'Number of the revision.', ({ revision }) => revision, 'integer'),
  ageColumn,
];

/** Formats the owner of a revision as kind, group and name, such as `statefulset.apps/web`. */
function formatController({ metadata }: ControllerRevision): string {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner === undefined) return '<none>';
  const { group } = splitApiVersion(owner.apiVersion);
  return `${`${owner.kind}${group ? `.${group}` : ''}`.toLowerCase()}/${owner.name}`;
}

export const jobColumns: readonly Column<Job>[] = [
  nameColumn,
  column('Status', 'Status of the job.', formatJobStatus),
  column('Completions', 'Number of successful pods and of required ones.', formatCompletions),
  column('Duration', 'Time from the start to the completion.', formatJobDuration),
  ageColumn,
  wideColumn('Containers', 'Names of the containers.', ({ spec }) => formatContainers(spec.template, 'name')),
  wideColumn('Images', 'Images of the containers.', ({ spec }) => formatContainers(spec.template, 'image')),
  wideColumn('Selector', 'Labels of the selected pods.', ({ spec }) => formatLabelSelector(spec.selector)),
];

function formatJobStatus({ metadata, status }: Job): string {
  const holds = (type: string): boolean =>
    status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;
  if (holds('Complete')) return 'Complete';
  if (holds('Failed')) return 'Failed';
  if (metadata.deletionTimestamp !== undefined) return 'Terminating';
  return ['Suspended', 'FailureTarget', 'SuccessCriteriaMet'].find(holds) ?? 'Running';
}

function formatCompletions({ spec, status }: Job): string {
  const succeeded = status?.succeeded ?? 0;
  if (spec.completions !== undefined) return `${succeeded}/${spec.completions}`;
  const parallelism = spec.parallelism ?? 0;
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`;
}

function formatJobDuration({ status }: Job, now: Date): string {
  if (status?.startTime === undefined) return '';
  const end = status.completionTime === undefined ? now.getTime() : Date.parse(status.completionTime);
  return humanDuration(end - Date.parse(status.startTime));
}

export const cronJobColumns: readonly Column<CronJob>[] = [
  nameColumn,
  column('Schedule', 'Schedule in cron format.', ({ spec }) => spec.schedule),
  column('Timezone', 'Time zone of the schedule.', ({ spec }) => spec.timeZone ?? '<none>'),
  column('Suspend', 'Whether the schedule is suspended.', ({ spec }) => formatGoBoolean(spec.suspend), 'boolean'),
  column('Active', 'Number of running jobs.', ({ status }) => status?.active?.length ?? 0, 'integer'),
  column('Last Schedule', 'Time since the last job was created.', ({ status }, now) =>
    status?.lastScheduleTime === undefined ? '<none>' : ageSince(status.lastScheduleTime, now),
  ),
  ageColumn,
  wideColumn('Containers', 'Names of the containers.', ({ spec }) => formatContainers(podTemplateOf(spec), 'name')),
  wideColumn('Images', 'Images of the containers.', ({ spec }) => formatContainers(podTemplateOf(spec), 'image')),
  wideColumn('Selector', 'Labels of the selected pods.', ({ spec }) =>
    formatLabelSelector(spec.jobTemplate.spec.selector),
  ),
];

function podTemplateOf({ jobTemplate }: CronJob['spec']): Job['spec']['template'] {
  return jobTemplate.spec.template;
}

/** Formats a boolean for a printer column as `True`, `False` or `<unset>`, like upstream. */
function formatGoBoolean(value: boolean | undefined): string {
  if (value === undefined) return '<unset>';
  return value ? 'True' : 'False';
}

export const disruptionBudgetColumns: readonly Column<PodDisruptionBudget>[] = [
  nameColumn,
  column('Min Available', 'Minimum number of available pods.', ({ spec }) => String(spec.minAvailable ?? 'N/A')),
  column('Max Unavailable', 'Maximum number of unavailable pods.', ({ spec }) => String(spec.maxUnavailable ?? 'N/A')),
  column(
    'Allowed Disruptions',
    'Number of pods that can be evicted now.',
    ({ status }) => status?.disruptionsAllowed ?? 0,
    'integer',
  ),
  ageColumn,
];

export const priorityClassColumns: readonly Column<PriorityClass>[] = [
  nameColumn,
  column('Value', 'Priority of the pods.', ({ value }) => value ?? 0, 'integer'),
  column(
    'Global-Default',
    'Whether this is the class of pods without a priority class.',
    (object) => object.globalDefault === true,
    'boolean',
  ),
  ageColumn,
  column(
    'PreemptionPolicy',
    'Whether pods of this class preempt others.',
    ({ preemptionPolicy }) => preemptionPolicy ?? '',
  ),
];

export const runtimeClassColumns: readonly Column<RuntimeClass>[] = [
  nameColumn,
  column('Handler', 'Runtime handler on the node.', ({ handler }) => handler),
  ageColumn,
];
