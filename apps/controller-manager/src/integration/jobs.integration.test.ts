import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  cronJobs,
  events,
  jobs,
  pods,
  type CronJob,
  type Job,
  type Pod,
  type PodStatus,
  type PodTemplateSpec,
} from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { cronJobController } from '../cron-job/controller.ts';
import { jobController } from '../job/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';
import { ttlAfterFinishedController } from '../ttl-after-finished/controller.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const controllers = () => [jobController(5), cronJobController(5), ttlAfterFinishedController(5)];
const namespace = 'default';
const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'one' }] } } as PodTemplateSpec;

const create = (spec: Partial<Job['spec']>): Promise<Job> =>
  cluster.client.resource(jobs).create({ metadata: { name: 'work', namespace }, spec: { template, ...spec } });
const getJob = () => cluster.client.resource(jobs).get('work', { namespace });
const conditions = ({ status }: Job) => status?.conditions?.map(({ type, status: holds }) => `${type}=${holds}`);
const saysOf = async (kind: string): Promise<(string | undefined)[]> =>
  (await listItems(cluster, events, namespace))
    .filter(({ involvedObject }) => involvedObject.kind === kind)
    .map(({ reason }) => reason);

/** Sets the status of a pod, as a kubelet would. */
async function report({ metadata: { name } }: Pod, status: PodStatus): Promise<void> {
  await cluster.client.resource(pods).patch(name, { status }, { type: 'merge', subresource: 'status', namespace });
}

test('each finished pod is counted once although the controller restarts', async () => {
  await create({ completions: 24, parallelism: 6 });
  let stop = await cluster.start(controllers());
  const ended = new Set<string>();
  for (let deaths = 0; ended.size < 24; ) {
    const running = (await listItems(cluster, pods, namespace)).filter(({ metadata }) => !ended.has(metadata.name));
    for (const pod of running) {
      await report(pod, { phase: 'Succeeded' });
      ended.add(pod.metadata.name);
    }
    if (running.length === 0 || deaths >= 5) continue;
    deaths++;
    await stop();
    stop = await cluster.start(controllers());
  }
  const job = await eventually(async () => (await getJob()).status?.completionTime !== undefined && getJob());
  expect(job.status).toMatchObject({ succeeded: 24, ready: 0, terminating: 0, uncountedTerminatedPods: {} });
  expect(conditions(job)).toEqual(['SuccessCriteriaMet=True', 'Complete=True']);
  const made = await listItems(cluster, pods, namespace);
  expect(made).toHaveLength(24);
  expect(made.flatMap(({ metadata }) => metadata.finalizers ?? [])).toEqual([]);
});

test('a Job fails with BackoffLimitExceeded when its pods fail too often', async () => {
  await cluster.start(controllers());
  await create({ backoffLimit: 0, completions: 2, parallelism: 2 });
  const [first] = await eventually(async () => {
    const made = await listItems(cluster, pods, namespace);
    return made.length === 2 && made;
  });
  await report(first as Pod, { phase: 'Failed' });
  const job = await eventually(async () => {
    const found = await getJob();
    return conditions(found)?.includes('Failed=True') === true && found;
  });
  expect(conditions(job)).toEqual(['FailureTarget=True', 'Failed=True']);
  expect(job.status?.conditions?.[1]).toMatchObject({ reason: 'BackoffLimitExceeded' });
  expect(job.status).toMatchObject({ failed: 2 });
  await eventually(async () => (await saysOf('Job')).includes('BackoffLimitExceeded'));
});

test('a suspended job has no pods until it is resumed', async () => {
  await cluster.start(controllers());
  await create({ suspend: true });
  await eventually(async () => conditions(await getJob())?.includes('Suspended=True') ?? false);
  expect(await listItems(cluster, pods, namespace)).toEqual([]);
  const suspend = (value: boolean) =>
    cluster.client.resource(jobs).patch('work', { spec: { suspend: value } }, { type: 'merge', namespace });
  await suspend(false);
  await eventually(async () => (await getJob()).status?.active === 1);
  expect(conditions(await getJob())).toEqual(['Suspended=False']);
  await suspend(true);
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 0);
  const { status } = await eventually(async () => {
    const job = await getJob();
    return job.status?.active === undefined && conditions(job)?.includes('Suspended=True') === true && job;
  });
  expect(status).toMatchObject({ ready: 0 });
  expect(status).not.toHaveProperty('failed');
  expect(status).not.toHaveProperty('startTime');
});

test('the pods of a deleted Job lose their finalizer', async () => {
  await cluster.start(controllers());
  await create({ parallelism: 3, completions: 3 });
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 3);
  await cluster.client.resource(jobs).delete('work', { namespace, propagationPolicy: 'Background' });
  await eventually(async () => {
    const left = await listItems(cluster, pods, namespace);
    return left.every(({ metadata }) => metadata.finalizers === undefined);
  });
});

test('a CronJob creates a Job on schedule and lists it as active until it finishes', async () => {
  await cluster.start(controllers());
  const cronJob: CronJob = {
    metadata: { name: 'tick', namespace },
    spec: { schedule: '@every 1s', jobTemplate: { spec: { template, ttlSecondsAfterFinished: 0 } } },
  };
  await cluster.client.resource(cronJobs).create(cronJob);
  const getCronJob = () => cluster.client.resource(cronJobs).get('tick', { namespace });
  const [reference] = await eventually(async () => {
    const active = (await getCronJob()).status?.active ?? [];
    return active.length > 0 && active;
  });
  expect(reference?.name).toMatch(/^tick-\d{8}$/);
  await eventually(async () => (await listItems(cluster, pods, namespace)).length > 0);
  // Suspending keeps the CronJob from creating another Job in the next minute.
  await cluster.client.resource(cronJobs).patch('tick', { spec: { suspend: true } }, { type: 'merge', namespace });
  const finished = await eventually(async () => {
    for (const pod of await listItems(cluster, pods, namespace)) await report(pod, { phase: 'Succeeded' });
    const { status } = await getCronJob();
    return status?.lastSuccessfulTime !== undefined && (status.active ?? []).length === 0 && status;
  });
  expect(finished.lastScheduleTime).toBeDefined();
  await eventually(async () =>
    (await listItems(cluster, jobs, namespace)).every((job) => job.metadata.deletionTimestamp),
  );
});

test('a job that another controller manages gets no pods and no status', async () => {
  const metadata = { name: 'foreign', namespace };
  await cluster.client.resource(jobs).create({ metadata, spec: { template, managedBy: 'example.com/queue' } });
  // With one worker, the job above is processed before the next one.
  await cluster.start([jobController(1)]);
  await create({ managedBy: 'kubernetes.io/job-controller' });
  await eventually(async () => (await getJob()).status?.active === 1);
  expect(await listItems(cluster, pods, namespace)).toHaveLength(1);
  expect((await cluster.client.resource(jobs).get('foreign', { namespace })).status).toEqual({});
});
