// Run this file as a whole: tests need the objects that earlier tests create.
import { mkdtempDisposableSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  clusterRoleBindings,
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  nodes,
  pods,
  services,
  statefulSets,
  type Deployment,
  type PodTemplateSpec,
  type Resource,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { runCommand, type CommandResult } from '../testing/run-command.ts';

let cluster: Cluster;
const { path: folder, remove: removeFolder } = mkdtempDisposableSync(join(tmpdir(), 'wherry-'));
afterAll(() => removeFolder());
let kubeconfig = '';
beforeAll(async () => {
  cluster = await startCluster();
  kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
});
afterAll(() => cluster.stop());

const trace = (...args: string[]): Promise<CommandResult> =>
  runCommand(['trace', `--kubeconfig=${kubeconfig}`, ...args], { folder });

const template = (app: string, more: Partial<PodTemplateSpec['spec']> = {}): PodTemplateSpec => ({
  metadata: { name: '', labels: { app } },
  spec: { containers: [{ name: 'app', image: 'app:1' }], ...more },
});

function deployment(name: string): Deployment {
  const selector = { matchLabels: { app: name } };
  return { metadata: { name, namespace: 'default' }, spec: { replicas: 1, selector, template: template(name) } };
}

/** Starts a command. Resolves when it observes the cluster, with its later result. */
async function startTrace(...args: Parameters<typeof trace>): Promise<{ result: Promise<CommandResult> }> {
  const { body } = await cluster.client.stream({
    method: 'GET',
    path: '/debug/wherry/trace',
    query: { kind: 'Event' },
  });
  const result = trace(...args);
  let text = '';
  for await (const chunk of body) {
    text += String(chunk);
    if (/"userAgent":"wherry[^\n]*"verb":"list"/.test(text)) break;
  }
  return { result };
}

async function traceNew<T extends KubeObject>(resource: Resource<T>, object: T, ...args: string[]) {
  const { result } = await startTrace(`${resource.plural}/${object.metadata.name}`, '--wait', ...args);
  await cluster.client.resource(resource).create(object);
  return await result;
}

test('the story of a new Deployment has exact times, and ends when the Deployment is available', async () => {
  const { code, out, err } = await traceNew(deployments, deployment('web'));
  expect({ code, err }).toEqual({ code: 0, err: 'Waiting until deployment web is created. Press Ctrl+C to stop.\n' });
  const [header, ...lines] = out.trimEnd().split('\n');
  expect(header).toBe('TIME (UTC)    TOOK     STEP');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(120);
  const time = /^\d\d:\d\d:\d\d\.\d{3}  /;
  expect(lines.filter((line) => !time.test(line))).toEqual([]);
  expect(
    lines.map((line) =>
      line
        .slice(23)
        .replace(/web-[\w-]+/, 'web-...')
        .replace(/\d+ms/, 'N ms'),
    ),
  ).toEqual([
    'admin created Deployment web.',
    'The Deployment controller created ReplicaSet web-... (reacted in N ms).',
    'The ReplicaSet controller created Pod web-... (reacted in N ms).',
    'default-scheduler assigned Pod web-... to node-0 (reacted in N ms).',
    'Container app of Pod web-... started.',
    'Pod web-... is ready.',
    'Deployment web is available.',
  ]);
});

test('the story is the same after the fact, as text and as JSON', async () => {
  await traceNew(deployments, deployment('past'));
  const { out } = await trace('deployment', 'past');
  expect(out).toMatch(/^.*\n\d\d:\d\d:\d\d +admin created Deployment past\.\n/);
  const json = await trace('deploy/past', '-o', 'json');
  const steps = json.out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  expect(steps.map(({ phase }) => phase)).toEqual([
    'created',
    'created',
    'created',
    'scheduled',
    'started',
    'ready',
    'available',
  ]);
  expect(steps[0]).toMatchObject({ object: { kind: 'Deployment', namespace: 'default', name: 'past' } });
});

const inDefault = (name: string): KubeObject['metadata'] => ({ name, namespace: 'default' });
const oneRun = { template: template('run', { restartPolicy: 'Never' }) };

test.each<[string, () => Promise<CommandResult>, string]>([
  [
    'a StatefulSet',
    () => {
      const spec = { serviceName: 'db', selector: { matchLabels: { app: 'db' } }, template: template('db') };
      return traceNew(statefulSets, { metadata: inDefault('db'), spec });
    },
    'Pod db-0 is ready.',
  ],
  [
    'a DaemonSet',
    () => {
      const spec = { selector: { matchLabels: { app: 'agent' } }, template: template('agent') };
      return traceNew(daemonSets, { metadata: inDefault('agent'), spec });
    },
    'The DaemonSet controller created Pod agent-',
  ],
  [
    'a Service',
    () => {
      const spec = { selector: { app: 'web' }, ports: [{ port: 80 }] };
      return traceNew(services, { metadata: inDefault('web'), spec });
    },
    'The Service controller created EndpointSlice web-',
  ],
])('the story of %s contains its descendants', async (_, run, line) => {
  const { code, out, err } = await run();
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out).toContain(line);
});

test('the story of a Job ends when it is complete', async () => {
  const { out } = await traceNew(jobs, { metadata: inDefault('report'), spec: oneRun });
  expect(out).toMatch(/exited with code 0\.\n.* Job report is complete\.\n$/);
});

test('the story of a pod without a node says why, and goes on when it gets one', async () => {
  const spec = { ...template('lost').spec, nodeSelector: { disk: 'ssd' } };
  await cluster.client.resource(pods).create({ metadata: inDefault('lost'), spec });
  await cluster.waitFor(pods, inDefault('lost'), (pod) => pod?.status?.conditions?.[0]?.status === 'False');
  const { result } = await startTrace('pod/lost');
  expect((await trace('pod/lost', '--watch=false')).out).toContain('Pod lost has no node: 0/1 nodes are available');
  await cluster.client.resource(nodes).patch('node-0', { metadata: { labels: { disk: 'ssd' } } }, { type: 'merge' });
  expect((await result).out).toMatch(/ has no node: [^]* assigned Pod lost to node-0[^]* Pod lost is ready\.\n$/);
});

test('an interrupt ends the story without an error', async () => {
  const interrupt = new AbortController();
  const host = { folder, signal: interrupt.signal };
  const result = runCommand(['trace', 'pod/never', '--wait', `--kubeconfig=${kubeconfig}`], host);
  await startTrace('pod/lost');
  interrupt.abort();
  expect(await result).toEqual({ code: 0, out: '', err: expect.stringMatching(/^Waiting until pod never .*\n$/) });
});

test('without an argument, the error asks for the one form that the command accepts', async () => {
  expect((await runCommand(['trace'], { folder })).err).toMatch(
    /^error: name exactly one object as TYPE\/NAME[^-]*\nSee/,
  );
});

test('--since leaves out earlier steps', async () => {
  const later = (): Date => new Date(Date.now() + 3_600_000);
  const args = ['trace', 'pod/lost', '--watch=false', '--since=30m', `--kubeconfig=${kubeconfig}`];
  expect(await runCommand(args, { folder, now: later })).toEqual({
    code: 0,
    out: '',
    err: 'Nothing happened to pod lost in the last 30m.\n',
  });
});

test('a missing object, an unknown type and several objects are errors', async () => {
  expect(await trace('deployment/missing')).toEqual({
    code: 1,
    out: '',
    err: 'Error from server (NotFound): deployments.apps "missing" not found\n',
  });
  expect((await trace('boat/x')).err).toBe('error: the server doesn\'t have a resource type "boat"\n');
  expect((await trace('pod/a', 'pod/b')).err).toMatch(/^error: name exactly one object/);
  expect((await trace('pods')).code).toBe(1);
  expect((await trace('pod/a', '-o', 'yaml')).err).toMatch(/^error: unable to match a printer/);
});

test('without the trace of the apiserver, the story has no fractions of a second', async () => {
  const config = await cluster.clientConfig('viewer');
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name: 'viewer' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'viewer' }],
  });
  const [certificate, key, own] = ['viewer.crt', 'viewer.key', 'viewer.kubeconfig'].map((name) => join(folder, name));
  await writeFile(certificate!, String(config.cert));
  await writeFile(key!, String(config.key), { mode: 0o600 });
  const user = { 'client-certificate': certificate, 'client-key': key };
  const users = cluster.kubeconfig.users?.map(({ name }) => ({ name, user }));
  await writeFile(own!, JSON.stringify({ ...cluster.kubeconfig, users }));
  const { code, out, err } = await traceNew(deployments, deployment('seconds'), `--kubeconfig=${own}`);
  expect(code).toBe(0);
  expect(err).toMatch(/^Warning: no exact times, because https:.* offers no trace: forbidden: User "viewer"/);
  expect(out).toMatch(/\n\d\d:\d\d:\d\d {6}.*Deployment seconds is available\.\n$/);
});

test('the story of a CronJob contains its Jobs', async () => {
  const jobTemplate = { metadata: { name: '' }, spec: oneRun };
  await cluster.client.resource(cronJobs).create({
    metadata: inDefault('nightly'),
    spec: { schedule: '* * * * *', jobTemplate },
  });
  await cluster.clock.advance('90s');
  const { out } = await trace('cronjob/nightly', '--watch=false');
  expect(out).toMatch(/The CronJob controller created Job nightly-\d+\.\n[^]* Job nightly-\d+ is complete\.\n/);
});
