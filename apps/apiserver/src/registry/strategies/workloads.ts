import type { CronJob, DaemonSet, Job } from '@wherry/api';
import { deepEqual, type ObjectMeta } from '@wherry/apimachinery';
import { withInitialStatus, type Strategy } from '../strategy.ts';
import { autoscalerStrategy } from './autoscaler.ts';

const counted: Strategy = { hasStatus: true, countsGeneration: true, allowsUnconditionalUpdate: true };

const templateGeneration = 'deprecated.daemonset.template.generation';

/** Stores the generation of the pod template as an annotation, which users cannot change. */
function setTemplateGeneration(set: DaemonSet, generation: number): void {
  set.metadata.annotations = { ...set.metadata.annotations, [templateGeneration]: String(generation) };
}

function templateGenerationOf(set: DaemonSet): number {
  return Number(set.metadata.annotations?.[templateGeneration] ?? 0) || 0;
}

const deployments: Strategy = {
  ...counted,
  ...withInitialStatus({}),
  prepareForStatusUpdate(object, old) {
    object.metadata.labels = old.metadata.labels;
  },
};

const daemonSets: Strategy = {
  ...counted,
  prepareForCreate(object) {
    const set = object as DaemonSet;
    set.status = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 };
    setTemplateGeneration(set, Math.max(1, templateGenerationOf(set)));
  },
  prepareForUpdate(object, old) {
    const set = object as DaemonSet;
    const before = old as DaemonSet;
    const changed = !deepEqual(set.spec.template, before.spec.template);
    setTemplateGeneration(set, templateGenerationOf(before) + (changed ? 1 : 0));
  },
};

const jobs: Strategy = {
  ...counted,
  orphansByDefault: true,
  prepareForCreate(object) {
    const job = object as Job;
    job.status = {};
    if (job.spec.manualSelector !== true) generateSelector(job);
  },
};

/** Sets the selector and labels of a Job. Values of the user are kept, and validation rejects wrong ones. */
function generateSelector(job: Job): void {
  const { name, uid = '' } = job.metadata;
  const template = job.spec.template;
  const generated = {
    'batch.kubernetes.io/job-name': name,
    'job-name': name,
    'batch.kubernetes.io/controller-uid': uid,
    'controller-uid': uid,
  };
  const metadata = (template.metadata ??= {} as ObjectMeta);
  const { labels = {} } = job.metadata;
  // The labels of a Job default to those of its template, including the generated ones.
  const areDefault = Object.keys(labels).length === 0 || labels === metadata.labels;
  metadata.labels = { ...generated, ...metadata.labels };
  if (areDefault) job.metadata.labels = { ...metadata.labels };
  const selector = (job.spec.selector ??= {});
  selector.matchLabels = { 'batch.kubernetes.io/controller-uid': uid, ...selector.matchLabels };
}

const cronJobs: Strategy = {
  ...counted,
  prepareForCreate(object) {
    (object as CronJob).status = {};
  },
};

const podTemplates: Strategy = {
  countsGeneration: true,
  generationFields: ['template'],
  allowsUnconditionalUpdate: true,
};

const noReplicas = withInitialStatus({ replicas: 0 });

export const workloadStrategies: readonly (readonly [string, Strategy])[] = [
  ['/podtemplates', podTemplates],
  ['/replicationcontrollers', { ...counted, ...noReplicas, orphansByDefault: true }],
  ['apps/deployments', deployments],
  ['apps/replicasets', { ...counted, ...noReplicas }],
  ['apps/daemonsets', daemonSets],
  ['apps/statefulsets', { ...counted, ...withInitialStatus({ replicas: 0, availableReplicas: 0 }) }],
  ['apps/controllerrevisions', { allowsUnconditionalUpdate: true }],
  ['batch/jobs', jobs],
  ['batch/cronjobs', cronJobs],
  // Both the eviction API and the controller write the status, so updates need a resourceVersion.
  [
    'policy/poddisruptionbudgets',
    {
      hasStatus: true,
      countsGeneration: true,
      ...withInitialStatus({ currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 }),
    },
  ],
  ['autoscaling/horizontalpodautoscalers', autoscalerStrategy],
];
