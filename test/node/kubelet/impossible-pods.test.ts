import { mkdir, readFile, symlink } from 'node:fs/promises';
import { events, pods, runtimeClasses, secrets, type Container, type PodSpec } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const hostPort = 31_999;
const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode(['--cgroup-root=/impossible']);
  await node.startKubelet();
  // A hostIP that is no address must not keep the node from writing its rules.
  const ports = [
    { containerPort: 80, hostPort },
    { containerPort: 81, hostPort: hostPort - 1, hostIP: 'no address' },
  ];
  await node.create('neighbor', withContainer({ ports }));
  await node.pod('neighbor', (pod) => pod.status?.phase === 'Running');
  await node.client.resource(runtimeClasses).create({ metadata: { name: 'gvisor' }, handler: 'runsc' });
  const stringData = { text: 'hunter2', bytes: 'hunter2\0' };
  await node.client.resource(secrets).create({ metadata: { name: 'password', namespace }, stringData });
  await mkdir(`${node.rootDir}/shared`);
  await symlink('/etc', `${node.rootDir}/shared/outside`);
});
afterAll(() => node?.close());

function withContainer(fields: Partial<Container>, spec: Partial<PodSpec> = {}): Partial<PodSpec> {
  return { ...spec, containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'], ...fields }] };
}

function fromSecret(key: string): NonNullable<Container['env']>[number] {
  return { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'password', key } } };
}

function withVolume(volume: object, mount: object = {}): Partial<PodSpec> {
  const volumeMounts = [{ name: 'data', mountPath: '/data', ...mount }];
  return withContainer({ volumeMounts }, { volumes: [{ name: 'data', ...volume }] });
}

/** Returns pods that cannot run, by name, each with the beginning of the expected event: its reason and message. */
function impossiblePods(): Record<string, [spec: Partial<PodSpec>, event: string]> {
  const { rootDir } = node;
  const setUpFailed = 'FailedMount MountVolume.SetUp failed for volume "data" : ';
  const sandboxFailed = 'FailedCreatePodSandBox Failed to create pod sandbox: ';
  const seccompProfile = { type: 'Localhost', localhostProfile: 'none.json' };
  const sysctls = (name: string) => ({ securityContext: { sysctls: [{ name, value: 'nonsense' }] } });
  const limits = { cpu: '500m', memory: '64Mi' };
  return {
    image: [withContainer({ image: 'BAD//x' }), 'InspectFailed Failed to apply default image tag "BAD//x": '],
    command: [withContainer({ command: ['none'] }), 'exec: "none": executable file not found in $PATH'],
    'config-map': [withVolume({ configMap: { name: 'none' } }), `${setUpFailed}configmap "none" not found`],
    claim: [
      withVolume({ persistentVolumeClaim: { claimName: 'none' } }),
      'error processing PVC default/none: failed to fetch PVC from API server: persistentvolumeclaims "none" not found',
    ],
    device: [
      withVolume({ hostPath: { path: '/dev/none', type: 'CharDevice' } }),
      `${setUpFailed}hostPath type check failed: /dev/none is not a character device`,
    ],
    'nfs-option': [
      withVolume({ nfs: { server: '-V', path: '/export' } }),
      `${setUpFailed}the NFS server must be a host name or an IP address: "-V"`,
    ],
    'secret-command': [
      withContainer({ command: ['$(PASSWORD)'], env: [fromSecret('text')] }),
      'exec: "$(PASSWORD)": executable file not found in $PATH',
    ],
    'secret-bytes': [withContainer({ env: [fromSecret('bytes')] }), 'invalid environment variable "PASSWORD"'],
    'sub-path': [
      withVolume({ hostPath: { path: `${rootDir}/shared` } }, { subPath: 'outside/x' }),
      'Failed Error: failed to prepare subPath for volumeMount "data" of container "app"',
    ],
    'mount-path': [withVolume({ emptyDir: {} }, { mountPath: '/usr/bin/cat' }), 'not a directory'],
    seccomp: [{ securityContext: { seccompProfile } }, `cannot load seccomp profile "${rootDir}/root/`],
    root: [
      { securityContext: { runAsNonRoot: true } },
      'Failed Error: container has runAsNonRoot and image will run as root',
    ],
    'little-memory': [
      withContainer({ resources: { limits: { memory: '1Mi' } } }),
      isDocker ? 'Failed Error: Minimum memory limit' : 'Failed Error: ',
    ],
    'much-memory': [
      withContainer({ resources: { requests: { memory: '1Pi' } } }),
      "OutOfmemory Node didn't have enough resource: memory, requested: 1125899906842624, ",
    ],
    sysctl: [sysctls('net.core.somaxconn'), 'SysctlForbidden forbidden sysctl: "net.core.somaxconn" not allowlisted'],
    // The sandbox fails after the runtime has created the cgroup of the pod.
    'sysctl-value': [{ ...sysctls('kernel.shm_rmid_forced'), resources: { limits } }, sandboxFailed],
    'user-namespace': [{ hostUsers: false }, `${sandboxFailed}can't set \`spec.hostUsers: false\``],
    'runtime-class': [{ runtimeClassName: 'gvisor' }, 'no runtime for "runsc" is configured'],
    'host-port': [
      withContainer({ ports: [{ containerPort: 80, hostPort }] }),
      "NodePorts Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    ],
  };
}

function eventOf(name: string, part: string): Promise<void> {
  return eventually(`the event "${part}" of ${name}`, async () => {
    const { items } = await node.client.resource(events).list({ namespace });
    const found = items.filter(({ involvedObject }) => involvedObject.name === name);
    const texts = found.map(({ reason, message }) => `${reason} ${message}`);
    if (!texts.some((text) => text.includes(part))) throw new Error(texts.join('\n'));
  });
}

/** Containers, mounts, network interfaces, rules and cgroups of the node. */
async function stateOfNode(): Promise<Record<string, string[]>> {
  const lines = async (text: string | Promise<string>): Promise<string[]> => (await text).split('\n').sort();
  const cgroups = await lines(node.run('find', '/sys/fs/cgroup', '-ignore_readdir_race', '-type', 'd'));
  const rules = await lines(node.run('iptables-save'));
  return {
    containers: await node.runtime.ids({ all: true }),
    mounts: (await lines(readFile('/proc/self/mounts', 'utf8'))).filter((line) => line.includes(node.rootDir)),
    links: (await lines(node.run('ip', '-o', 'link'))).map((line) => line.split(': ')[1] ?? ''),
    rules: rules.filter((line) => !line.startsWith('#')).map((line) => line.replace(/ \[\d+:\d+\]$/, '')),
    cgroups: cgroups.filter((path) => /\/impossible\/.*\/pod|[0-9a-f]{64}/.test(path)),
  };
}

test('pods that cannot run get an event with the reason, and leave nothing behind', async () => {
  const before = await stateOfNode();
  expect(before['cgroups']).not.toEqual([]);
  expect(before['rules']?.join()).toContain(`--dport ${hostPort} `);
  const impossible = Object.entries(impossiblePods());
  await Promise.all(impossible.map(([name, [spec]]) => node.create(name, spec)));
  for (const [name, [, event]] of impossible) await eventOf(name, event);
  const shown = await Promise.all(
    ['events', 'pods'].map((kind) => node.client.raw({ method: 'GET', path: `/api/v1/${kind}` })),
  );
  expect(shown.map(({ body }) => body.toString()).join()).not.toContain('hunter2');
  for (const [name] of impossible) await node.client.resource(pods).delete(name, { namespace });
  for (const [name] of impossible) await node.gone(name);
  expect(await stateOfNode()).toEqual(before);
}, 180_000);
