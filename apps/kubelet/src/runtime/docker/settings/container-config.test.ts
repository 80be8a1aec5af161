import type { Container, Pod, PodSpec } from '@wherry/api';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import type { NodeContainerSettings } from '../../container-config.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';
import { parseInspection } from '../inspected-container.ts';
import { createContainerConfig, createSandboxConfig, type ContainerInput } from './container-config.ts';

const owner = { home: '/h', node: 'n' };
const engine: RuntimeInfo = {
  name: 'docker',
  version: '28.1.1',
  sandboxImage: 'pause',
  handlers: [],
  strictGroups: true,
  mapsUsers: false,
  appArmor: true,
  recursiveReadOnly: true,
  cgroupDriver: 'cgroupfs',
  imageFsPath: '/var/lib/docker',
};

const limits: NodeContainerSettings = {
  memoryBytes: 2 ** 30,
  lowestOomScore: -1000,
  logFileBytes: 10 * 2 ** 20,
  logFiles: 5,
  pids: -1,
  seccompDefault: false,
};

function podOf(spec: Partial<PodSpec>): Pod {
  return { metadata: { name: 'p', namespace: 'ns', uid: 'u1' }, spec: { containers: [], ...spec } };
}

function configOf(container: Partial<Container>, spec: Partial<PodSpec> = {}, more: Partial<ContainerInput> = {}) {
  const whole = { name: 'c', image: 'web:1', ...container };
  return createContainerConfig({
    owner,
    pod: podOf({ containers: [whole], ...spec }),
    container: whole,
    attempt: 2,
    sandboxId: 's1',
    imageId: 'sha256:1',
    user: undefined,
    groups: [],
    engine,
    placement: {},
    env: new Map([['X', 'y']]),
    mounts: [],
    messageFile: '/m',
    limits,
    ...more,
  });
}

const hostOf = (...args: Parameters<typeof configOf>) => configOf(...args).HostConfig;

test('the fields of a container become Docker settings', () => {
  const container = {
    command: ['run', '$(X)'],
    workingDir: '/w',
    stdin: true,
    stdinOnce: true,
    tty: true,
    lifecycle: { stopSignal: 'SIGUSR1' },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    resources: { requests: { cpu: '250m', memory: '64Mi' }, limits: { cpu: '1', memory: '128Mi' } },
    securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false },
  };
  const config = configOf(container, { securityContext: { fsGroup: 7 } }, { user: '1:2' });
  expect(config).toMatchObject({
    name: 'k8s_c_p_ns_u1_2',
    Image: 'sha256:1',
    Entrypoint: ['run', 'y'],
    Env: ['X=y'],
    User: '1:2',
    WorkingDir: '/w',
    OpenStdin: true,
    StdinOnce: true,
    Tty: true,
    StopSignal: 'SIGUSR1',
    Labels: {
      'io.wherry': 'true',
      'io.wherry.home': '/h',
      'io.kubernetes.pod.uid': 'u1',
      'annotation.io.kubernetes.container.terminationMessagePolicy': 'FallbackToLogsOnError',
    },
    HostConfig: {
      NetworkMode: 'container:s1',
      CpuShares: 256,
      CpuQuota: 100_000,
      CpuPeriod: 100_000,
      Memory: 128 * 2 ** 20,
      MemorySwap: 128 * 2 ** 20,
      ReadonlyRootfs: true,
      GroupAdd: ['7'],
      SecurityOpt: ['no-new-privileges', 'seccomp=unconfined'],
      OomScoreAdj: 938,
    },
  });
  expect(config).not.toHaveProperty('Cmd');
});

test('seccomp profiles come from the runtime or the node, and privileged containers have none', () => {
  const options = (seccompProfile: object, seccompJson?: string, privileged = false) =>
    hostOf({ securityContext: { seccompProfile: { type: '', ...seccompProfile }, privileged } }, {}, { seccompJson })
      ?.SecurityOpt;
  expect(options({ type: 'Unconfined' })).toEqual(['seccomp=unconfined']);
  expect(options({ type: 'RuntimeDefault' })).toEqual([]);
  expect(options({ type: 'Localhost', localhostProfile: 'a.json' }, '{"x":1}')).toEqual(['seccomp={"x":1}']);
  expect(options({ type: 'Localhost', localhostProfile: 'a.json' }, undefined, true)).toEqual(['seccomp=unconfined']);
});

test('AppArmor profiles and SELinux labels of a container override those of its pod', () => {
  const ofPod = {
    appArmorProfile: { type: 'Localhost', localhostProfile: 'pod' },
    seLinuxOptions: { level: 's0:c1,c2', type: 'pod_t' },
  };
  const rest = 'seccomp=unconfined';
  expect(hostOf({}, { securityContext: ofPod })?.SecurityOpt).toEqual([
    rest,
    'apparmor=pod',
    'label=type:pod_t',
    'label=level:s0:c1,c2',
  ]);
  const securityContext = { appArmorProfile: { type: 'Unconfined' }, seLinuxOptions: { user: 'u', role: 'r' } };
  const own = [rest, 'apparmor=unconfined', 'label=user:u', 'label=role:r'];
  expect(hostOf({ securityContext }, { securityContext: ofPod })?.SecurityOpt).toEqual(own);
});

test('an unmasked /proc has no hidden and no read-only paths', () => {
  const unmasked = { securityContext: { procMount: 'Unmasked' } };
  expect(hostOf(unmasked)).toMatchObject({ MaskedPaths: [], ReadonlyPaths: [] });
  expect(hostOf({ securityContext: { procMount: 'Default' } })).not.toHaveProperty('MaskedPaths');
});

test('with --seccomp-default, containers without a profile get that of the engine', () => {
  const more = { limits: { ...limits, seccompDefault: true } };
  expect(hostOf({}, {}, more)?.SecurityOpt).toEqual([]);
  const unconfined = { securityContext: { seccompProfile: { type: 'Unconfined' } } };
  expect(hostOf(unconfined, {}, more)?.SecurityOpt).toEqual(['seccomp=unconfined']);
});

test('--pod-max-pids limits the processes of each container', () => {
  expect(hostOf({}, {}, { limits: { ...limits, pids: 500 } })?.PidsLimit).toBe(500);
  expect(hostOf({})).not.toHaveProperty('PidsLimit');
});

test('containers get the limit of open files', () => {
  const Ulimits = [{ Name: 'nofile', Soft: 1000, Hard: 1000 }];
  expect(hostOf({}, {}, { limits: { ...limits, openFiles: 1000 } })).toMatchObject({ Ulimits });
  expect(hostOf({})).not.toHaveProperty('Ulimits');
});

test('capabilities and privileged mode are passed on', () => {
  const securityContext = { privileged: true, capabilities: { add: ['SYS_TIME'], drop: ['ALL'] } };
  expect(hostOf({ securityContext })).toMatchObject({ Privileged: true, CapAdd: ['SYS_TIME'], CapDrop: ['ALL'] });
});

test('a container is in the groups of its pod, those of its volumes and those of its image, each once', () => {
  const securityContext = { supplementalGroups: [5, 6], fsGroup: 6 };
  expect(hostOf({}, { securityContext }, { groups: ['6', '8'] })?.GroupAdd).toEqual(['5', '6', '8']);
});

test('mounts below a read-only mount are read-only only if the pod asks for that', () => {
  const mount = { source: '/s', target: '/m', readOnly: true };
  const options = (recursiveReadOnly: string | undefined, supported = true) => {
    const container = { volumeMounts: [{ name: 'v', mountPath: '/m', readOnly: true, recursiveReadOnly }] };
    const facts = { ...engine, recursiveReadOnly: supported };
    return hostOf(container, {}, { mounts: [mount], engine: facts })?.Mounts?.[0]?.BindOptions;
  };
  const recursive = { Propagation: 'rprivate', ReadOnlyForceRecursive: true };
  expect(options(undefined)).toEqual({ ReadOnlyNonRecursive: true });
  expect(options('Disabled', false)).toEqual({});
  expect(options('IfPossible')).toEqual(recursive);
  expect(options('IfPossible', false)).toEqual({});
  expect(options('Enabled')).toEqual(recursive);
  expect(() => options('Enabled', false)).toThrow(
    'failed to resolve recursive read-only mode: volume "v" requested recursive read-only mode, but it is not supported by the runtime',
  );
});

test('the namespaces of the host are used if the pod asks for them', () => {
  expect(hostOf({}, { hostPID: true, hostIPC: true, hostNetwork: true })).toMatchObject({
    PidMode: 'host',
    IpcMode: 'host',
    UTSMode: 'host',
  });
  expect(hostOf({}, { shareProcessNamespace: true })?.PidMode).toBe('container:s1');
  expect(hostOf({}, {}, { targetId: 't1' })?.PidMode).toBe('container:t1');
});

test('sandbox and containers have the runtime and the cgroup of their pod', () => {
  const placement = { handler: 'runsc', cgroupParent: '/kubepods/podu1' };
  const settings = { Runtime: 'runsc', CgroupParent: '/kubepods/podu1' };
  expect(hostOf({}, {}, { placement })).toMatchObject(settings);
  expect(
    createSandboxConfig(owner, 'pause', { pod: podOf({}), attempt: 0, hostname: 'p', placement }, limits).HostConfig,
  ).toMatchObject(settings);
});

test('the sandbox has the OOM score -998, or the lowest one that the host allows', () => {
  const config = { pod: podOf({}), attempt: 0, hostname: 'p', placement: {} };
  const scoreWith = (lowestOomScore: number) =>
    createSandboxConfig(owner, 'pause', config, { ...limits, lowestOomScore }).HostConfig?.OomScoreAdj;
  expect([-999, -500, 0].map(scoreWith)).toEqual([-998, -500, 0]);
});

test('sysctls are set in the sandbox, under names with dots', () => {
  const sysctls = [
    { name: 'net/ipv4/tcp_syncookies', value: '0' },
    { name: 'kernel.shm_rmid_forced', value: '1' },
  ];
  const config = createSandboxConfig(
    owner,
    'pause',
    {
      pod: podOf({ securityContext: { sysctls } }),
      attempt: 0,
      hostname: 'p',
      placement: {},
    },
    limits,
  );
  expect(config.HostConfig?.Sysctls).toEqual({ 'net.ipv4.tcp_syncookies': '0', 'kernel.shm_rmid_forced': '1' });
});

test('an AppArmor profile of the type Localhost cannot turn AppArmor off', () => {
  const securityContext = { appArmorProfile: { type: 'Localhost', localhostProfile: 'unconfined' } };
  expect(() => configOf({ securityContext })).toThrow('apparmor profile not found unconfined');
});

test('a variable with a nul byte is refused without its value', () => {
  expect(() => configOf({}, {}, { env: new Map([['KEY', 'hunter2\0']]) })).toThrow(
    /^invalid environment variable "KEY": the value contains a nul byte$/,
  );
});

test.each([
  ['the command', { command: ['$(X)'] }, undefined, 'exec: "$(X)": no such file or directory'],
  ['the first argument', { args: ['/bin/$(X)'] }, undefined, 'exec: "/bin/$(X)": no such file or directory'],
  ['an argument of an entrypoint', { args: ['$(X)'] }, ['/y'], 'exec: "y": stat y: no such file or directory: unknown'],
])('the start error names a program without values of variables, if a variable is in %s', (_, fields, ofImage, end) => {
  const { Labels, Entrypoint = ofImage } = configOf(fields);
  const State = { Error: 'runc create failed: exec: "y": stat y: no such file or directory: unknown' };
  const info = { Name: '/c', State, Config: { Labels, Entrypoint }, HostConfig: {} } as ContainerInspectInfo;
  expect(parseInspection(info, '', undefined)).toMatchObject({
    container: { startError: `runc create failed: ${end}` },
  });
});

test('a device of the host gets its path and permissions in the container', () => {
  const devices = [{ hostPath: '/dev/loop3', containerPath: '/dev/data', permissions: 'r' }];
  expect(configOf({}, {}, { devices }).HostConfig?.Devices).toEqual([
    { PathOnHost: '/dev/loop3', PathInContainer: '/dev/data', CgroupPermissions: 'r' },
  ]);
});

test('an engine with CDI receives the CDI devices, also those in annotations', () => {
  const annotations = { 'cdi.k8s.io/a': 'example.com/card=0,example.com/card=1', other: 'x' };
  const more = { cdiDevices: ['example.com/card=0'], annotations };
  const { HostConfig, Labels } = configOf({}, {}, { ...more, engine: { ...engine, cdi: true } });
  expect(HostConfig).toMatchObject({
    DeviceRequests: [{ Driver: 'cdi', DeviceIDs: ['example.com/card=0', 'example.com/card=1'] }],
    Annotations: annotations,
  });
  expect(Labels).toMatchObject({ 'annotation.other': 'x' });
  expect(configOf({}, {}, more).HostConfig?.DeviceRequests).toBeUndefined();
});

test('with SELinux, only the files of the pod get its label, and a colon in a path is no option', () => {
  const own = { source: '/s', readOnly: true, relabel: true };
  const mounts = [
    { ...own, target: '/token' },
    { ...own, target: '/a:rw' },
    { ...own, target: '/host', relabel: false },
  ];
  expect(hostOf({}, {}, { mounts })?.Binds).toBeUndefined();
  expect(hostOf({}, {}, { mounts, engine: { ...engine, seLinux: true } })).toMatchObject({
    Binds: ['/s:/token:ro,rprivate,Z'],
    Mounts: [{ Target: '/a:rw' }, { Target: '/host' }],
  });
});

test('a privileged container does not relabel the files of its pod', () => {
  const mounts = [{ source: '/s', target: '/token', readOnly: true, relabel: true }];
  const host = hostOf({ securityContext: { privileged: true } }, {}, { mounts, engine: { ...engine, seLinux: true } });
  expect(host?.Binds).toBeUndefined();
  expect(host?.Mounts).toMatchObject([{ Target: '/token' }]);
});

test('the sandbox has the SELinux level of its pod', () => {
  const pod = podOf({ securityContext: { seLinuxOptions: { level: 's0:c1,c2' } } });
  const config = createSandboxConfig(owner, 'pause', { pod, attempt: 0, hostname: 'p', placement: {} }, limits);
  expect(config.HostConfig?.SecurityOpt).toContain('label=level:s0:c1,c2');
});

test.for([
  ['29.1.3', 12],
  ['29.1.4', 64],
] as const)('Docker %s mounts an image by an id with %i digits', ([version, digits]) => {
  const mounts = [{ source: `sha256:${'a'.repeat(64)}`, imageSubPath: '', target: '/v', readOnly: true }];
  expect(hostOf({}, {}, { mounts, engine: { ...engine, version } })?.Mounts?.[0]?.Source).toBe(
    `sha256:${'a'.repeat(digits)}`,
  );
});
