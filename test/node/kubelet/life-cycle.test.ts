import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { events, pods, type Container, type ContainerStatus, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { netns, startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode();
  await node.startKubelet();
});
afterAll(() => node?.close());

const shell = (name: string, script: string, more: Partial<Container> = {}): Container => ({
  name,
  image: node.image,
  command: ['sh', '-c', script],
  ...more,
});
const statusOf = ({ status }: Pod, name = 'app'): ContainerStatus | undefined =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find((one) => one.name === name);
const isRunning = (pod: Pod): boolean => statusOf(pod)?.state?.running !== undefined;
const conditionOf = ({ status }: Pod, type: string) => status?.conditions?.find((one) => one.type === type)?.status;
const idsOf = (pod: string, container?: string): Promise<string[]> =>
  node.runtime.ids({ pod, all: true, ...(container && { container }) });

test('pods that are deleted while they wait for the runtime start no container, and leave none', async () => {
  const names = Array.from({ length: 12 }, (_, index) => `unwanted-${index}`);
  const api = node.client.resource(pods);
  node.runtime.signal('SIGSTOP');
  try {
    for (const name of names) await node.create(name, { dnsPolicy: 'Default' });
    for (const name of names) await node.pod(name, ({ status }) => status?.startTime !== undefined);
    for (const name of names) await api.delete(name, { namespace });
    // The kubelet receives this pod after the deletions.
    await node.create('wanted', {});
    await node.pod('wanted', ({ status }) => status?.startTime !== undefined);
  } finally {
    node.runtime.signal('SIGCONT');
  }
  await node.pod('wanted', isRunning);
  for (const name of names) {
    await eventually(() => expect(api.get(name, { namespace })).rejects.toThrow('not found'));
    expect(await idsOf(name)).toEqual([]);
  }
  const { items } = await node.client.resource(events).list({ namespace });
  const unwanted = items.filter(({ involvedObject }) => names.includes(involvedObject.name ?? ''));
  expect(unwanted.filter(({ type, reason }) => type === 'Warning' || reason === 'Started')).toEqual([]);
});

test.skipIf(runtimeUnderTest === 'containerd-1.7')(
  'a pod waits for the slow pull of its image volume, and the kubelet serves other pods meanwhile',
  async () => {
    const program = new URL('../../harness/node/registry.ts', import.meta.url).pathname;
    const command = [`--net=/run/netns/${netns}`, process.execPath, program, join(node.rootDir, 'image.tar'), '5000'];
    const registry = spawn('setpriv', ['--pdeathsig=KILL', 'nsenter', ...command], { stdio: 'inherit' });
    onTestFinished(() => void registry.kill('SIGKILL'));
    await eventually('the registry answers', () => node.runtime.pull('127.0.0.1:5000/fast:1'));
    registry.kill('SIGSTOP');
    await node.create('waiting', {
      containers: [shell('app', 'sleep 1000', { volumeMounts: [{ name: 'v', mountPath: '/v' }] })],
      volumes: [{ name: 'v', image: { reference: '127.0.0.1:5000/slow:1' } }],
    });
    await node.pod('waiting', (pod) => conditionOf(pod, 'PodReadyToStartContainers') === 'True');
    await node.create('beside', {});
    await node.pod('beside', isRunning);
    expect((await node.pod('waiting', () => true)).status?.phase).toBe('Pending');
    registry.kill('SIGCONT');
    await node.pod('waiting', isRunning);
  },
);

test('containers that vanish while the kubelet is down run again only if their restart policy allows it', async () => {
  await node.create('once', { restartPolicy: 'Never' });
  await node.create('again', { restartPolicy: 'Always', initContainers: [shell('init', 'exit 0')] });
  await Promise.all([node.pod('once', isRunning), node.pod('again', isRunning)]);
  await node.killKubelet();
  await node.runtime.remove(...(await idsOf('once')), ...(await idsOf('again')));
  await node.startKubelet();
  const unknown = { terminated: { reason: 'ContainerStatusUnknown', exitCode: 137 } };
  const failed = await node.pod('once', (pod) => pod.status?.phase === 'Failed');
  expect(statusOf(failed)).toMatchObject({ state: unknown, restartCount: 0 });
  expect(await idsOf('once')).toEqual([]);
  const restarted = await node.pod('again', (pod) => isRunning(pod) && statusOf(pod)?.restartCount === 1);
  expect(statusOf(restarted)?.lastState).toMatchObject(unknown);
  expect(statusOf(restarted, 'init')?.restartCount).toBe(1);
});

test('a sandbox that is removed from the runtime leaves neither its address nor its host port behind', async () => {
  const ports = [{ containerPort: 80, hostPort: 8080 }];
  await node.create('removed', { restartPolicy: 'Never', containers: [shell('app', 'sleep 1000', { ports })] });
  const { status } = await node.pod('removed', isRunning);
  const leftovers = async (): Promise<boolean[]> => [
    (await node.traces()).includes(status?.podIP ?? ''),
    (await node.run('iptables-save', '-t', 'nat')).includes(`${status?.podIP}:80`),
  ];
  await eventually(async () => expect(await leftovers()).toEqual([true, true]));
  await node.runtime.remove(...(await idsOf('removed', 'POD')));
  await node.pod('removed', (pod) => pod.status?.phase === 'Failed');
  await eventually(async () => expect(await leftovers()).toEqual([false, false]));
});

test('a rule restarts all containers in the same sandbox, and the previous logs stay', async () => {
  const volumeMounts = [{ name: 'd', mountPath: '/d' }];
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } }];
  const watch = 'until [ -s /d/app ]; do sleep 0.1; done; [ -e /d/once ] && sleep 1000; : > /d/once; exit 42';
  await node.create('all', {
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 600,
    volumes: [{ name: 'd', emptyDir: {} }],
    initContainers: [
      shell('init', 'echo init >> /d/log', { volumeMounts }),
      shell('watcher', watch, { volumeMounts, restartPolicy: 'Always', restartPolicyRules }),
    ],
    containers: [shell('app', 'cat /d/log; echo up > /d/app; sleep 1000', { volumeMounts })],
  });
  const [sandbox] = await eventually('the pod has a sandbox', async () => {
    const ids = await idsOf('all', 'POD');
    expect(ids).toHaveLength(1);
    return ids;
  });
  const pod = await node.pod('all', (found) => isRunning(found) && statusOf(found)?.restartCount === 1);
  expect(['init', 'watcher'].map((name) => statusOf(pod, name)?.restartCount)).toEqual([1, 1]);
  expect(conditionOf(pod, 'AllContainersRestarting')).toBe('False');
  expect(await node.logs('all', 'container=app&previous=true')).toBe('init\n');
  expect((await node.exec('all', ['cat', '/d/log'])).output).toBe('init\ninit\n');
  expect(await idsOf('all', 'POD')).toEqual([sandbox]);
});

test('a terminating pod stops being ready when its probe fails, also with the longest grace period', async () => {
  const probe = { exec: { command: ['sh', '-c', '[ ! -e /draining ]'] }, periodSeconds: 1, timeoutSeconds: 30 };
  const probes = { readinessProbe: { ...probe, failureThreshold: 1 }, livenessProbe: probe };
  await node.create('draining', {
    terminationGracePeriodSeconds: Number.MAX_SAFE_INTEGER,
    containers: [shell('app', "trap ': > /draining' TERM; while :; do sleep 0.1; done", probes)],
  });
  await node.pod('draining', (pod) => conditionOf(pod, 'Ready') === 'True');
  await node.client.resource(pods).delete('draining', { namespace });
  expect(isRunning(await node.pod('draining', (pod) => conditionOf(pod, 'Ready') === 'False'))).toBe(true);
  await node.client.resource(pods).delete('draining', { namespace, gracePeriodSeconds: 1 });
  await node.gone('draining');
});

test('a new image begins a new back-off', async () => {
  await node.runtime.tag(node.image, 'kubelet-test:2');
  await node.create('crashing', { containers: [shell('app', 'exit 1')] });
  const isBackingOff = (pod: Pod): boolean => statusOf(pod)?.state?.waiting?.reason === 'CrashLoopBackOff';
  await node.pod('crashing', isBackingOff);
  const spec = { containers: [{ name: 'app', image: 'kubelet-test:2' }] };
  await node.client.resource(pods).patch('crashing', { spec }, { type: 'strategic', namespace });
  const pod = await node.pod('crashing', (found) => isBackingOff(found) && statusOf(found)?.image === 'kubelet-test:2');
  expect(statusOf(pod)?.state?.waiting?.message).toContain('back-off 10s');
});

test('a probe that is redirected to another host succeeds with a warning', async () => {
  const [host] = node.outside;
  const server = createServer((_, response) =>
    response.writeHead(302, { location: 'http://other.invalid/' }).end('moved'),
  );
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  const livenessProbe = { httpGet: { host, port: (server.address() as AddressInfo).port }, timeoutSeconds: 30 };
  await node.create('redirected', { containers: [shell('app', 'sleep 1000', { livenessProbe })] });
  expect(await node.event('redirected', 'ProbeWarning')).toBe(
    'Liveness probe warning: Probe terminated redirects, Response body: moved',
  );
});

test('a resize changes the limits of a running init container', async () => {
  const sized = (memory: string) => ({ resources: { requests: { memory }, limits: { memory } } });
  await node.create('growing', { initContainers: [shell('init', 'sleep 1000', sized('64Mi'))] });
  await node.pod('growing', (pod) => statusOf(pod, 'init')?.state?.running !== undefined);
  const spec = { initContainers: [{ name: 'init', ...sized('96Mi') }] };
  await node.client.resource(pods).patch('growing', { spec }, { type: 'strategic', namespace, subresource: 'resize' });
  const pod = await node.pod('growing', (found) => statusOf(found, 'init')?.resources?.limits?.['memory'] === '96Mi');
  const { containerID = '', restartCount } = statusOf(pod, 'init') ?? {};
  const limit = await node.cgroupValue(containerID.split('//')[1] ?? '', 'memory.limit_in_bytes', 'memory.max');
  expect([limit, restartCount]).toEqual([96 * 2 ** 20, 0]);
});

test('pods that are too large for a kubelet show the reason and can be deleted', async () => {
  const env = [{ name: 'A', value: 'x' }, ...Array.from({ length: 64 }, () => ({ name: 'A', value: '$(A)$(A)' }))];
  await node.create('doubling', { containers: [shell('app', 'sleep 1000', { env })] });
  await node.create('crowded', { containers: Array.from({ length: 501 }, (_, index) => shell(`c${index}`, 'exit 0')) });
  expect(await node.event('doubling', 'Failed')).toBe('Error: the environment variables of the container exceed 6 MiB');
  const { status } = await node.pod('crowded', (pod) => pod.status?.phase === 'Failed');
  expect(status?.reason).toBe('TooManyContainers');
  for (const name of ['doubling', 'crowded']) {
    await node.client.resource(pods).delete(name, { namespace });
    await node.gone(name);
  }
});

test('the configuration file limits the back-off of restarts', async () => {
  const file = join(node.rootDir, 'config.yaml');
  const type = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' };
  await writeFile(file, JSON.stringify({ ...type, crashLoopBackOff: { maxContainerRestartPeriod: '1s' } }));
  await node.killKubelet();
  await node.startKubelet([`--config=${file}`]);
  await node.create('eager', { containers: [{ name: 'app', image: node.image, command: ['sh', '-c', 'exit 1'] }] });
  // With the default, the delays before six restarts add up to five minutes.
  await node.pod('eager', ({ status }) => (status?.containerStatuses?.[0]?.restartCount ?? 0) >= 6);
});
