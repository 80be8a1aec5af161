import {
  cronJobs,
  daemonSets,
  jobs,
  nodes,
  pods,
  resources,
  type CronJob,
  type Node,
  type Resource,
} from '@wherry/api';
import { alreadyExists, timeout, type KubeObject } from '@wherry/apimachinery';
import { mustParseCidr } from '@wherry/basics';
import { keyOf, RestClient, type Clock, type ObjectStore, type RestRequest, type Worker } from '@wherry/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { cronJobController } from '../cron-job/controller.ts';
import { daemonSetController } from '../daemon-set/controller.ts';
import { jobController } from '../job/controller.ts';
import { nodeIpamController } from '../node-ipam/controller.ts';
import { nodeLifecycleController } from '../node-lifecycle/controller.ts';
import { objectInput, type Controller } from './controller.ts';
import { Informers } from './informers.ts';
import { createLiveReader } from './live.ts';
import type { Plan } from './plan.ts';
import { resourceName } from './resource-name.ts';
import { ControllerRunner } from './runner.ts';

const unknown = timeout('the outcome is unknown');

/** Runs a controller without an apiserver. The test fills its caches, moves its clock and starts each round. */
function start(controller: Controller, key: string) {
  const client = new RestClient({ servers: ['https://127.0.0.1:1'] });
  const informers = new Informers({ client, onError: () => undefined });
  const workers = new Set<Worker>();
  let nowMs = 0;
  const after = () => ({ cancel: () => undefined });
  const clock: Clock = { epochMs: () => nowMs, monotonicMs: () => nowMs, after, workers };
  const runner = new ControllerRunner(controller, {
    client,
    informers,
    live: createLiveReader(client, new Map()),
    resources: new Map(resources.map((resource) => [resourceName(resource), resource])),
    say: () => undefined,
    observeQueue: undefined,
    onError: () => undefined,
    clock,
  });
  const stop = new AbortController();
  const running = runner.run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return running;
  });
  return {
    advance: (ms: number) => void (nowMs += ms),
    cache: (resource: Resource, ...objects: KubeObject[]) =>
      void (informers.of(resource).store as ObjectStore<KubeObject>).replace(objects),
    reachVersion: (resource: Resource, version: string) =>
      void vi.spyOn(informers.of(resource), 'lastResourceVersion', 'get').mockReturnValue(version),
    /** Reconciles the key once, and returns the requests for a resource. They fail with `error`, if there is one. */
    async round(plural: string, error?: Error, resourceVersion?: string): Promise<RestRequest[]> {
      const sent: RestRequest[] = [];
      vi.spyOn(client, 'request').mockImplementation(async (request) => {
        if (request.method === 'GET' || !request.path.includes(`/${plural}`)) return { metadata: {}, spec: {} };
        sent.push(request);
        if (error !== undefined) throw error;
        return { metadata: { resourceVersion } };
      });
      runner.wake(key);
      await eventually(() => [...workers].every(({ isIdle }) => isIdle));
      return sent;
    },
  };
}

function planning(reconcile: () => Plan): Controller {
  const inputs = [objectInput(pods, (pod) => [keyOf(pod)])];
  return { name: 'test', component: 'test', workers: 1, inputs, outputs: 'everything', view: () => ({}), reconcile };
}

const named = (name: string) => ({ metadata: { namespace: 'ns', name, uid: name }, spec: { containers: [] } });
const node = (name: string): Node => ({ metadata: { name, uid: name }, spec: {} });
const createdNames = (sent: RestRequest[]) => sent.map(({ body }) => (body as KubeObject).metadata.name);
const targets = (sent: RestRequest[]) => sent.map(({ path }) => path.split('/').at(-1));
const onePod = () => ({
  create: [{ resource: 'pods', object: { metadata: { namespace: 'ns', generateName: 'web-' } } as KubeObject }],
});

test('a generated name is used again until the cache shows its object', async () => {
  const { round, cache, advance } = start(planning(onePod), 'key');
  const [name = ''] = createdNames(await round('pods', unknown));
  expect(name).toMatch(/^web-\w{5}$/);
  expect(createdNames(await round('pods', undefined, '7'))).toEqual([name]);
  advance(6 * 60_000);
  expect(createdNames(await round('pods', alreadyExists({ group: '', resource: 'pods' }, name)))).toEqual([name]);
  cache(pods, named(name));
  expect(createdNames(await round('pods'))).toEqual([expect.not.stringContaining(name)]);
});

test('a creation that was aborted at the loss of the Lease is repeated with the same name', async () => {
  const { round } = start(planning(onePod), 'key');
  const names = createdNames(await round('pods', AbortSignal.abort().reason));
  expect(createdNames(await round('pods'))).toEqual(names);
});

test('the name of a pod of a DaemonSet stays with its node', async () => {
  const { round, cache } = start(daemonSetController(1), 'ns/web');
  const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [] } };
  cache(daemonSets, { ...named('web'), spec: { selector: { matchLabels: { a: 'b' } }, template } } as KubeObject);
  cache(nodes, node('b'));
  const [name = ''] = createdNames(await round('pods', unknown));
  cache(nodes);
  cache(nodes, node('a'), node('b'));
  expect(createdNames(await round('pods'))).toEqual([expect.not.stringContaining(name), name]);
});

test('a deletion with an unknown outcome is finished before another pod is chosen, for a minute', async () => {
  let name = 'a';
  const plan = () => ({ delete: [{ resource: 'pods', namespace: 'ns', name, uid: name }] });
  const { round, cache, advance } = start(planning(plan), 'key');
  cache(pods, named('a'), named('b'), named('c'));
  await round('pods', unknown);
  name = 'b';
  advance(40_000);
  expect(targets(await round('pods', unknown))).toEqual(['a']);
  advance(40_000);
  expect(targets(await round('pods', unknown))).toEqual(['b']);
  name = 'c';
  cache(pods, named('a'), named('c'));
  expect(targets(await round('pods'))).toEqual(['c']);
});

test('a pod CIDR whose assignment has an unknown outcome is not offered to another node', async () => {
  const ranges = [{ range: mustParseCidr('10.244.0.0/16'), nodePrefix: 24 }];
  const { round, cache } = start(nodeIpamController(ranges), 'nodes');
  cache(nodes, node('b'));
  const [first] = await round('nodes', unknown);
  cache(nodes, node('a'), node('b'));
  const sent = await round('nodes');
  expect(targets(sent)).toEqual(['b', 'a']);
  expect(sent[0]?.body).toEqual(first?.body);
});

function cronJob(uid: string, schedule: string): CronJob {
  const jobTemplate = { spec: { template: { spec: { containers: [] } } } };
  return {
    metadata: { namespace: 'ns', name: 'tick', uid, creationTimestamp: '1970-01-01T00:00:00Z' },
    spec: { schedule, jobTemplate, concurrencyPolicy: 'Forbid' },
  };
}

test('a CronJob that forbids concurrency waits for a Job that may still be created', async () => {
  const { round, cache, advance } = start(cronJobController(1), 'ns/tick');
  cache(cronJobs, cronJob('1', '* * * * *'));
  advance(110_000);
  expect(createdNames(await round('jobs', unknown))).toEqual(['tick-1']);
  expect(createdNames(await round('jobs', unknown))).toEqual(['tick-1']);
  advance(20_000);
  expect(await round('jobs')).toEqual([]);
  advance(41_000);
  expect(createdNames(await round('jobs'))).toEqual(['tick-2']);
});

test('an object does not inherit the memory of an earlier one with its name', async () => {
  const { round, cache, advance } = start(cronJobController(1), 'ns/tick');
  cache(cronJobs, cronJob('1', '@every 1h'));
  await round('jobs');
  cache(cronJobs, cronJob('2', '* * * * *'));
  advance(70_000);
  expect(createdNames(await round('jobs'))).toEqual(['tick-1']);
});

test('a Job does not wait for a pod of an earlier Job with its name, which the cache has never shown', async () => {
  const { round, cache, reachVersion } = start(jobController(1), 'ns/work');
  const job = (uid: string) => {
    const template = { metadata: { labels: { uid } }, spec: { containers: [] } };
    const spec = { parallelism: 1, selector: { matchLabels: { uid } }, template };
    return { metadata: { namespace: 'ns', name: 'work', uid }, spec };
  };
  const podOf = (uid: string) => ({ body: { metadata: { ownerReferences: [{ uid }] } } });
  reachVersion(pods, '6');
  cache(jobs, job('old'));
  expect(await round('pods', undefined, '7')).toMatchObject([podOf('old')]);
  expect(await round('pods')).toEqual([]);
  cache(jobs, job('new'));
  reachVersion(pods, '8');
  expect(await round('pods')).toMatchObject([podOf('new')]);
});

const lifecycle = {
  periodMs: 60_000,
  gracePeriodMs: 50_000,
  startupGracePeriodMs: 60_000,
  rates: { rate: 0.1, secondaryRate: 0.01, unhealthyThreshold: 0.55, largeZone: 50 },
};

test('a taint with an unknown outcome counts for the rate of evictions', async () => {
  const { round, cache } = start({ ...nodeLifecycleController(lifecycle), keys: undefined }, 'nodes');
  const ready = (name: string, status: string, ...effects: string[]): Node => ({
    ...node(name),
    spec: { taints: effects.map((effect) => ({ key: 'node.kubernetes.io/not-ready', effect })) },
    status: { conditions: [{ type: 'Ready', status }] },
  });
  const others = [ready('b', 'False', 'NoSchedule'), ready('c', 'True')];
  cache(nodes, ready('a', 'False', 'NoSchedule'), ...others);
  expect(targets(await round('nodes', unknown))).toEqual(['a']);
  cache(nodes, ready('a', 'False', 'NoSchedule', 'NoExecute'), ...others);
  expect(targets(await round('nodes'))).toEqual([]);
});

test('a Node does not inherit the silence of an earlier one with its name', async () => {
  const { round, cache, advance } = start({ ...nodeLifecycleController(lifecycle), keys: undefined }, 'nodes');
  const watching = vi.spyOn(Informers.prototype, 'isWatching').mockReturnValue(true);
  onTestFinished(() => watching.mockRestore());
  cache(nodes, node('a'));
  await round('nodes');
  advance(61_000);
  cache(nodes, { ...node('a'), metadata: { name: 'a', uid: 'new' } });
  expect(targets(await round('nodes'))).toEqual([]);
  advance(61_000);
  // The first round only asks for the stored Lease.
  await round('nodes');
  expect(targets(await round('nodes'))).toContain('status');
});
