import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { nodes, pods, runtimeClasses, type Pod, type PodSpec } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode(['--allowed-unsafe-sysctls=kernel.msg*']);
  await node.startKubelet();
  await makeUserImage();
});
afterAll(() => node?.close());

/** An image with a user `app` (1000) who is in the group `extra` (2000). */
function makeUserImage(): Promise<void> {
  const files = { 'etc/passwd': 'app:x:1000:1000::/:\n', 'etc/group': 'extra:x:2000:app\n' };
  return node.buildImage('kubelet-test:app', { user: 'app', files });
}

const readText = (path: string): Promise<string> => readFile(path, 'utf8');
const ended = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';
const waiting = ({ status }: Pod) => status?.containerStatuses?.[0]?.state?.waiting;

/** Returns the output of a pod that prints files and ends. */
async function output(name: string, files: string[], spec: Partial<PodSpec>, image = node.image): Promise<string> {
  const container = { name: 'app', image, command: ['cat', ...files], ...spec.containers?.[0] };
  await node.create(name, { restartPolicy: 'Never', ...spec, containers: [container] });
  await node.pod(name, ended);
  return node.logs(name);
}

test('a pod also has the groups of its image, unless supplementalGroupsPolicy is Strict', async () => {
  const groups = async (name: string, securityContext: PodSpec['securityContext']) => {
    const text = await output(name, ['/proc/self/status'], { securityContext }, 'kubelet-test:app');
    return [/^Gid:\t(\d+)/m.exec(text)?.[1], /^Groups:\t(.*?) *$/m.exec(text)?.[1]?.split(' ').sort().join(' ')];
  };
  expect(await groups('merge', { runAsGroup: 3000, supplementalGroups: [5000] })).toEqual(['3000', '2000 3000 5000']);
  const strict = { supplementalGroupsPolicy: 'Strict', supplementalGroups: [5000] };
  if (runtimeUnderTest === 'containerd-1.7') {
    await node.create('strict', { securityContext: strict });
    expect((await node.pod('strict', ended)).status?.reason).toBe('SupplementalGroupsPolicyNotSupported');
  } else expect(await groups('strict', strict)).toEqual(['1000', '1000 5000']);
  if (isDocker) expect(await node.docker('ps', '-aq', '--filter', 'status=created')).toBe('');
});

test('the status of a container has its user and its groups', async () => {
  const securityContext = { runAsUser: 1234, runAsGroup: 3000, supplementalGroups: [5000] };
  await node.create('identified', { securityContext });
  const { status } = await node.pod('identified', (pod) => pod.status?.phase === 'Running');
  const { uid, gid, supplementalGroups } = status?.containerStatuses?.[0]?.user?.linux ?? {};
  expect([uid, gid]).toEqual([1234, 3000]);
  expect(supplementalGroups).toContain(5000);
});

test('a seccomp profile of the node is applied, and a missing one is reported in the status of the container', async () => {
  const profile = { defaultAction: 'SCMP_ACT_ALLOW', syscalls: [{ names: ['mkdir'], action: 'SCMP_ACT_ERRNO' }] };
  await mkdir(`${node.rootDir}/root/seccomp/profiles`, { recursive: true });
  await writeFile(`${node.rootDir}/root/seccomp/profiles/a.json`, JSON.stringify(profile));
  const local = (localhostProfile: string) => ({ seccompProfile: { type: 'Localhost', localhostProfile } });
  const text = await output('seccomp', ['/proc/self/status'], { securityContext: local('profiles/a.json') });
  expect(text).toMatch(/^Seccomp:\t2$/m);
  await node.create('unprofiled', { securityContext: local('profiles/none.json') });
  const { message } =
    waiting(await node.pod('unprofiled', (pod) => waiting(pod)?.reason === 'CreateContainerError')) ?? {};
  const path = `${node.rootDir}/root/seccomp/profiles/none.json`;
  expect(message).toContain(`cannot load seccomp profile "${path}": open ${path}: no such file or directory`);
});

test('safe and allowed sysctls are set, and others make the pod fail', async () => {
  const sysctls = (name: string, value: string) => ({ securityContext: { sysctls: [{ name, value }] } });
  expect(await output('msgmax', ['/proc/sys/kernel/msgmax'], sysctls('kernel.msgmax', '65536'))).toBe('65536\n');
  await node.create('unsafe', sysctls('net.core.somaxconn', '1234'));
  const { status } = await node.pod('unsafe', ended);
  const message = 'forbidden sysctl: "net.core.somaxconn" not allowlisted';
  expect(status).toMatchObject({ phase: 'Failed', reason: 'SysctlForbidden', message: `Pod was rejected: ${message}` });
  expect(await node.event('unsafe', 'SysctlForbidden')).toBe(message);
});

test("a pod has the same network settings with and without Docker's set-up, which only pods with sysctls need", async () => {
  const ipv6 = existsSync('/proc/sys/net/ipv6') ? ['lo', 'eth0'].map((name) => `ipv6/conf/${name}/disable_ipv6`) : [];
  const settings = ['ipv4/ip_unprivileged_port_start', 'ipv4/ping_group_range', ...ipv6];
  const files = ['/etc/hostname', ...settings.map((name) => `/proc/sys/net/${name}`)];
  const sysctls = [{ name: 'kernel.msgmax', value: '65536' }];
  const plain = await output('plain-network', files, { hostname: 'same' });
  expect(plain).toMatch(/^same\n\d/);
  expect(plain).toBe(await output('docker-network', files, { hostname: 'same', securityContext: { sysctls } }));
});

test('a pod with its own user namespace is not started if the engine does not support it', async () => {
  await node.create('userns', { hostUsers: false });
  const reason = "can't set `spec.hostUsers: false`, runtime does not support user namespaces";
  expect(await node.event('userns', 'FailedCreatePodSandBox')).toBe(`Failed to create pod sandbox: ${reason}`);
});

test('a pod with a claim for devices waits, because the node has no driver for them', async () => {
  const resourceClaims = [{ name: 'gpu', resourceClaimName: 'none' }];
  await node.create('claimant', { resourceClaims });
  expect(await node.event('claimant', 'FailedPrepareDynamicResources')).toBe(
    'Failed to prepare dynamic resources: prepare dynamic resources: fetch ResourceClaim none: resourceclaims.resource.k8s.io "none" not found',
  );
});

test('a RuntimeClass selects a handler of the runtime', async () => {
  const classes = node.client.resource(runtimeClasses);
  await classes.create({ metadata: { name: 'plain' }, handler: 'other' });
  await classes.create({ metadata: { name: 'gvisor' }, handler: 'runsc' });
  await output('plain', ['/proc/version'], { runtimeClassName: 'plain' });
  const [id = ''] = await node.runtime.ids({ pod: 'plain', container: 'app', all: true });
  if (isDocker) expect(await node.docker('inspect', '-f', '{{.HostConfig.Runtime}}', id)).toBe('other');
  await node.create('sandboxed', { runtimeClassName: 'gvisor' });
  expect(await node.event('sandboxed', 'FailedCreatePodSandBox')).toMatch(
    /^Failed to create pod sandbox: .*: no runtime for "runsc" is configured$/,
  );
});

test('the limits of a pod apply to all its containers together', async () => {
  const memory = '/sys/fs/cgroup/memory/memory.limit_in_bytes';
  const { image } = node;
  await node.create('limited', {
    resources: { limits: { memory: '64Mi', cpu: '500m' } },
    containers: [{ name: 'app', image, command: ['sh', '-c', `cat ${memory} /proc/self/cgroup; sleep 1000`] }],
  });
  await node.pod('limited', (pod) => pod.status?.phase === 'Running');
  const text = await eventually('the log is complete', async () => {
    const log = await node.logs('limited');
    if (!log.includes(':memory:')) throw new Error(log);
    return log;
  });
  expect(text.split('\n')[0]).toBe(String(64 * 2 ** 20));
  const parent = /:memory:(.*)\/[^/]*$/m.exec(text)?.[1];
  expect(parent).toMatch(/^\/kubepods\/pod/);
  expect(await readText(`/sys/fs/cgroup/memory${parent}/memory.limit_in_bytes`)).toBe(`${64 * 2 ** 20}\n`);
  expect(await readText(`/sys/fs/cgroup/cpu${parent}/cpu.cfs_quota_us`)).toBe('50000\n');
  const larger = { memory: '96Mi', cpu: '500m' };
  const options = { type: 'strategic', namespace, subresource: 'resize' } as const;
  await node.client
    .resource(pods)
    .patch('limited', { spec: { resources: { requests: larger, limits: larger } } }, options);
  await node.pod('limited', ({ status }) => {
    const isResizing = status?.conditions?.some(({ type }) => type.startsWith('PodResize'));
    return status?.resources?.limits?.['memory'] === '96Mi' && !isResizing;
  });
  expect(await readText(`/sys/fs/cgroup/memory${parent}/memory.limit_in_bytes`)).toBe(`${96 * 2 ** 20}\n`);
  await node.client.resource(pods).delete('limited', { namespace, gracePeriodSeconds: 1 });
  await node.gone('limited');
  await expect(readText(`/sys/fs/cgroup/memory${parent}/memory.limit_in_bytes`)).rejects.toThrow('ENOENT');
});

test('the exit code rules of a container can restart it although its pod has restartPolicy Never', async () => {
  const restartPolicyRules = [{ action: 'Restart', exitCodes: { operator: 'In', values: [42] } }];
  const command = ['sh', '-c', 'if [ -e /d/once ]; then exit 0; fi; cat /dev/null > /d/once; exit 42'];
  const { image } = node;
  const volumeMounts = [{ name: 'd', mountPath: '/d' }];
  await node.create('ruled', {
    restartPolicy: 'Never',
    volumes: [{ name: 'd', emptyDir: {} }],
    containers: [{ name: 'app', image, command, volumeMounts, restartPolicy: 'Never', restartPolicyRules }],
  });
  const { status } = await node.pod('ruled', ended);
  expect(status?.phase).toBe('Succeeded');
  expect(status?.containerStatuses?.[0]?.restartCount).toBe(1);
});

test('a recursive read-only mount is rejected if the engine does not support it', async () => {
  const mount = { name: 'd', mountPath: '/d', readOnly: true, recursiveReadOnly: 'Enabled' };
  const { image } = node;
  await node.create('recursive', {
    volumes: [{ name: 'd', emptyDir: {} }],
    containers: [{ name: 'app', image, command: ['sleep', '1000'], volumeMounts: [mount] }],
  });
  const { status } = await node.client.resource(nodes).get('node');
  if (status?.runtimeHandlers?.[0]?.features?.recursiveReadOnlyMounts === true) {
    const running = await node.pod('recursive', (pod) => pod.status?.phase === 'Running');
    expect(running.status?.containerStatuses?.[0]?.volumeMounts?.[0]?.recursiveReadOnly).toBe('Enabled');
    return;
  }
  const pod = await node.pod('recursive', (found) => waiting(found)?.reason === 'CreateContainerConfigError');
  expect(waiting(pod)?.message).toBe(
    'failed to resolve recursive read-only mode: volume "d" requested recursive read-only mode, but it is not supported by the runtime',
  );
});

test('a pod that selects missing node labels is rejected until the node has them', async () => {
  const spec = { nodeSelector: { disk: 'ssd' } };
  await node.create('elsewhere', spec);
  const { status } = await node.pod('elsewhere', ended);
  expect(status).toMatchObject({ phase: 'Failed', reason: 'NodeAffinity' });
  await node.client.resource(nodes).patch('node', { metadata: { labels: { disk: 'ssd' } } }, { type: 'merge' });
  await node.create('here', spec);
  await node.pod('here', (pod) => pod.status?.phase === 'Running');
});

test('a resize changes the limits of a running container', async () => {
  const { image, client } = node;
  const resources = { requests: { cpu: '100m', memory: '64Mi' }, limits: { cpu: '100m', memory: '64Mi' } };
  await node.create('resized', { containers: [{ name: 'app', image, command: ['sleep', '1000'], resources }] });
  await node.pod('resized', (pod) => pod.status?.phase === 'Running');
  const resize = async (cpu: string, memory: string) => {
    const amounts = { cpu, memory };
    const containers = [{ name: 'app', resources: { requests: amounts, limits: amounts } }];
    await client
      .resource(pods)
      .patch('resized', { spec: { containers } }, { type: 'strategic', namespace, subresource: 'resize' });
  };
  const limits = async () => {
    const [id = ''] = await node.runtime.ids({ pod: 'resized', container: 'app' });
    const quota = await node.cgroupValue(id, 'cpu.cfs_quota_us', 'cpu.max');
    return `${quota} ${await node.cgroupValue(id, 'memory.limit_in_bytes', 'memory.max')}`;
  };
  await resize('200m', '96Mi');
  const after = await node.pod(
    'resized',
    ({ status }) => status?.containerStatuses?.[0]?.resources?.limits?.['memory'] === '96Mi',
  );
  expect(await limits()).toBe(`20000 ${96 * 2 ** 20}`);
  expect(after.status?.containerStatuses?.[0]).toMatchObject({
    restartCount: 0,
    allocatedResources: { cpu: '200m', memory: '96Mi' },
  });
  expect(await node.event('resized', 'ResizeCompleted')).toMatch(
    /^Pod resize completed: \{"containers":\[\{"name":"app"/,
  );

  await expect(resize('200m', '4Ti')).rejects.toThrow('enough allocatable resources: memory, requested: 4398046511104');
});

test('a resize waits for free resources, and restarts containers if their policy requires it', async () => {
  const { image, client } = node;
  const cpus = Number((await client.resource(nodes).get('node')).status?.allocatable?.['cpu']);
  const sized = (cpu: number) => ({ requests: { cpu: `${cpu}m` } });
  const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }];
  const command = ['sleep', '1000'];
  await node.create('large', { containers: [{ name: 'app', image, command, resources: sized(cpus * 500) }] });
  await node.create('small', { containers: [{ name: 'app', image, command, resizePolicy, resources: sized(10) }] });
  await node.pod('large', (pod) => pod.status?.phase === 'Running');
  await node.pod('small', (pod) => pod.status?.phase === 'Running');
  const options = { type: 'strategic', namespace, subresource: 'resize' } as const;
  const resize = (name: string, cpu: number) =>
    client.resource(pods).patch(name, { spec: { containers: [{ name: 'app', resources: sized(cpu) }] } }, options);
  const isDeferred = ({ status }: Pod): boolean =>
    Boolean(status?.conditions?.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Deferred'));
  await resize('small', cpus * 550);
  const { status } = await node.pod('small', isDeferred);
  expect(status?.containerStatuses?.[0]).toMatchObject({ restartCount: 0, allocatedResources: { cpu: '10m' } });
  await resize('large', cpus * 310);
  await node.pod('small', (pod) => pod.status?.containerStatuses?.[0]?.restartCount === 1);

  await resize('small', cpus * 700);
  await node.pod('small', isDeferred);
  await client.resource(pods).delete('large', { namespace, gracePeriodSeconds: 1 });
  const resized = await node.pod('small', (pod) => pod.status?.containerStatuses?.[0]?.restartCount === 2);
  expect(resized.status?.containerStatuses?.[0]?.allocatedResources).toEqual(sized(cpus * 700).requests);
});

test('a pod gets the resources and the host port of one that was deleted by force and still runs', async () => {
  const { image, client } = node;
  const { status } = await client.resource(nodes).get('node');
  const resources = { requests: { 'ephemeral-storage': status?.allocatable?.['ephemeral-storage'] as string } };
  const ports = [{ containerPort: 80, hostPort: 18_093 }];
  const containers = [{ name: 'app', image, command: ['sleep', '1000'], resources, ports }];
  for (const name of ['predecessor', 'successor']) {
    await node.create(name, { containers });
    const pod = await node.pod(name, (one) => one.status?.phase !== 'Pending');
    expect(pod.status?.phase, pod.status?.message).toBe('Running');
    await client.resource(pods).delete(name, { namespace, gracePeriodSeconds: 0 });
  }
});

test('an extended resource in the capacity of the node can be allocated', async () => {
  const status = { capacity: { 'example.com/dongle': '4' } };
  const api = node.client.resource(nodes);
  await api.patch('node', { status }, { type: 'merge', subresource: 'status' });
  await eventually('the resource is allocatable', async () => {
    const found = (await api.get('node')).status?.allocatable?.['example.com/dongle'];
    if (found !== '4') throw new Error(String(found));
  });
});
