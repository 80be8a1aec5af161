// Each test restores the cluster, so -t can select any of them. The objects and results go to .reports/rehearse-real.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pods } from '@wherry/api';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { readSource } from '@wherry/rehearsal/read-source';
import type { RehearsalReport, Scenario } from '@wherry/rehearsal/report';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { checkoutRoot, kubectl, wherry } from '../../../harness/programs.ts';
import { ok, run, start } from '../../../harness/run.ts';
import { eventually, until } from '../../../harness/wait.ts';
import { compare, type Comparison, summarize } from '../truth/comparison.ts';
import { namespace } from '../truth/manifests.ts';
import { isServing, Observer, type Truth } from '../truth/observer.ts';
import { placeWorkloads } from '../truth/placement.ts';
import { workloadsOn } from '../truth/workloads.ts';
import { isSoak } from '../../../harness/soak.ts';
import {
  auditedKubeconfig,
  auditedRequests,
  containersOfWorkers,
  controlPlane,
  createCluster,
  nodeNames,
  powerOff,
  removeCluster,
  timeoutMs,
  wherryOk,
  workers,
} from './named-cluster.ts';

const reports = join(checkoutRoot, '.reports/rehearse-real');
const comparisons: Comparison[] = [];
// The drain of real-3 meets a budget and a local volume. Its loss waits for a toleration of five minutes.
const drainedNodes = isSoak ? nodeNames : ['real-3'];
const lostWorkers = isSoak ? workers : ['real-2'];
let client: RestClient;

beforeAll(async () => {
  mkdirSync(reports, { recursive: true });
  await createCluster();
  client = new RestClient(loadKubeconfig().config);
});

beforeEach(async () => {
  await placeWorkloads(client, 'wherry/demo:1', workloadsOn(nodeNames));
  await eventually(
    'the add-ons serve',
    async () => (await client.resource(pods).list()).items.every(isServing),
    timeoutMs,
  );
});

afterAll(async () => {
  console.log(summarize(comparisons));
  client?.close();
  await removeCluster();
});

test.for(drainedNodes)('the drain of %s goes as forecast', async (node) => {
  const scenario = await forecast('drain', node);
  await using observer = await Observer.start(client, Date.now);
  const drain = start(kubectl, ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--force']);
  observer.begin('drain', node);
  onTestFinished(async () => {
    drain.child.kill();
    await drain.exited;
    await ok(kubectl, ['uncordon', node]);
  });
  await eventually(() => expect(drain.output()).toContain('evicted'));
  await eventually(() => expect(observer.unsettled()).toEqual([]), timeoutMs);
  const truth = await observer.finish();
  expectAgreement(scenario, truth);
  expect(drain.child.exitCode, drain.output()).toBe(truth.blockers.length === 0 ? 0 : null);
});

test.for(lostWorkers)('the loss of the worker %s goes as forecast', async (node) => {
  const scenario = await forecast('lose', node);
  await using observer = await Observer.start(client, Date.now);
  await lose(node, observer);
  await eventually(() => expect(observer.unsettled()).toEqual([]), timeoutMs);
  expectAgreement(scenario, await observer.finish());
  expect(scenario.store).toBeUndefined();
});

test('the audit log has only reads from the command', async () => {
  const manifest = await ok(kubectl, ['create', 'deployment', 'new', '--image=new', '--dry-run=client', '-o=yaml']);
  for (const args of [[], ['drain', workers[0]], ['apply', '-f', '-']]) await rehearse(args, manifest);
  // This write shows that writes are recorded, and that the log has all earlier requests.
  await ok(kubectl, [`--kubeconfig=${auditedKubeconfig}`, 'delete', 'configmap', 'last', '--ignore-not-found']);
  const last = '/api/v1/namespaces/default/configmaps/last';
  const requests = await until(auditedRequests, (all) => all.some(({ requestURI }) => requestURI === last));
  console.log(`The audit log has ${requests.length} requests of the command's user.`);
  expect(requests).toContainEqual(
    expect.objectContaining({ verb: 'list', requestURI: expect.stringContaining('/pods') }),
  );
  expect(requests.filter(({ verb }) => verb !== 'get' && verb !== 'list')).toMatchObject([{ requestURI: last }]);
});

test('the loss of the control plane goes as forecast', async () => {
  const scenario = await forecast('lose', controlPlane);
  const before = await containersOfWorkers();
  await using observer = await Observer.start(client, Date.now);
  await lose(controlPlane, observer);
  expect((await run(kubectl, ['get', '--raw=/livez', '--request-timeout=5s'])).code).toBe(1);
  // A container that has stopped or restarted meanwhile would have another ID.
  const after = await containersOfWorkers();
  expectAgreement(scenario, observer.finishWithoutApi(new Set(after.values())));
  expect.soft(after).toEqual(before);
  expect.soft(scenario.store).toEqual({ members: 1, left: 0, hasMajority: false });
});

async function lose(node: string, observer: Observer): Promise<void> {
  onTestFinished(async () => void (await wherryOk('node', 'start', node)));
  observer.begin('lose', node);
  await powerOff(node);
}

async function rehearse(args: readonly string[], input = ''): Promise<RehearsalReport> {
  const env = { KUBECONFIG: auditedKubeconfig };
  const { code, stdout, stderr } = await run(wherry, ['rehearse', ...args, '-o', 'json'], { env, input, timeoutMs });
  expect(code, stderr).not.toBe(1);
  return JSON.parse(stdout) as RehearsalReport;
}

async function forecast(action: 'lose' | 'drain', node: string): Promise<Scenario> {
  const get = (path: string, accept?: string): Promise<unknown> => client.request({ method: 'GET', path, accept });
  save(`${action}-${node}-source`, await readSource(get, { namespace, nowMs: Date.now() }));
  const report = await rehearse([action, node]);
  save(`${action}-${node}-report`, report);
  return report.scenarios[0]!;
}

function expectAgreement(scenario: Scenario, truth: Truth): void {
  save(`${scenario.action}-${scenario.nodes[0]}-truth`, {
    ...truth,
    fates: Object.fromEntries(truth.fates),
    assumed: Object.fromEntries(truth.assumed ?? []),
  });
  const comparison = compare(scenario, truth);
  comparisons.push(comparison);
  expect.soft(comparison.disagreements).toEqual([]);
}

function save(name: string, value: object): void {
  writeFileSync(join(reports, `${name}.json`), JSON.stringify(value, undefined, 2));
}
