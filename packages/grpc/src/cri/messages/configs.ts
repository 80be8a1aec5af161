import {
  bool,
  bytes,
  enumeration,
  field,
  type Input,
  int32,
  int64,
  message,
  repeated,
  string,
  stringMap,
  uint32,
} from '../../index.ts';

const int64Value = message('Int64Value', { value: field(1, int64) });
const idMapping = message('IDMapping', {
  hostId: field(1, uint32),
  containerId: field(2, uint32),
  length: field(3, uint32),
});
const namespaceMode = enumeration('NamespaceMode', ['POD', 'CONTAINER', 'NODE', 'TARGET']);
export const namespaceOption = message('NamespaceOption', {
  network: field(1, namespaceMode),
  pid: field(2, namespaceMode),
  ipc: field(3, namespaceMode),
  targetId: field(4, string),
  usernsOptions: field(
    5,
    message('UserNamespace', {
      mode: field(1, namespaceMode),
      uids: repeated(2, idMapping),
      gids: repeated(3, idMapping),
    }),
  ),
});
const seLinuxOption = message('SELinuxOption', {
  user: field(1, string),
  role: field(2, string),
  type: field(3, string),
  level: field(4, string),
});
const securityProfile = message('SecurityProfile', {
  profileType: field(1, enumeration('ProfileType', ['RuntimeDefault', 'Unconfined', 'Localhost'])),
  localhostRef: field(2, string),
});

export const linuxResources = message('LinuxContainerResources', {
  cpuPeriod: field(1, int64),
  cpuQuota: field(2, int64),
  cpuShares: field(3, int64),
  memoryLimitInBytes: field(4, int64),
  oomScoreAdj: field(5, int64),
  memorySwapLimitInBytes: field(10, int64),
});

export const sandboxMetadata = message('PodSandboxMetadata', {
  name: field(1, string),
  uid: field(2, string),
  namespace: field(3, string),
  attempt: field(4, uint32),
});

const portMapping = message('PortMapping', {
  protocol: field(1, enumeration('Protocol', ['TCP', 'UDP', 'SCTP'])),
  containerPort: field(2, int32),
  hostPort: field(3, int32),
  hostIp: field(4, string),
});

const sandboxSecurity = message('LinuxSandboxSecurityContext', {
  namespaceOptions: field(1, namespaceOption),
  selinuxOptions: field(2, seLinuxOption),
  privileged: field(6, bool),
  seccomp: field(9, securityProfile),
});

export const sandboxConfig = message('PodSandboxConfig', {
  metadata: field(1, sandboxMetadata),
  hostname: field(2, string),
  logDirectory: field(3, string),
  portMappings: repeated(5, portMapping),
  labels: stringMap(6),
  annotations: stringMap(7),
  linux: field(
    8,
    message('LinuxPodSandboxConfig', {
      cgroupParent: field(1, string),
      securityContext: field(2, sandboxSecurity),
      sysctls: stringMap(3),
    }),
  ),
});

export const imageSpec = message('ImageSpec', { image: field(1, string), userSpecifiedImage: field(18, string) });

const propagations = ['PROPAGATION_PRIVATE', 'PROPAGATION_HOST_TO_CONTAINER', 'PROPAGATION_BIDIRECTIONAL'] as const;
const mount = message('Mount', {
  containerPath: field(1, string),
  hostPath: field(2, string),
  readonly: field(3, bool),
  selinuxRelabel: field(4, bool),
  propagation: field(5, enumeration('MountPropagation', propagations)),
  uidMappings: repeated(6, idMapping),
  gidMappings: repeated(7, idMapping),
  recursiveReadOnly: field(8, bool),
  image: field(9, imageSpec),
  imageSubPath: field(10, string),
});

const containerSecurity = message('LinuxContainerSecurityContext', {
  capabilities: field(
    1,
    message('Capability', { addCapabilities: repeated(1, string), dropCapabilities: repeated(2, string) }),
  ),
  privileged: field(2, bool),
  namespaceOptions: field(3, namespaceOption),
  selinuxOptions: field(4, seLinuxOption),
  runAsUser: field(5, int64Value),
  runAsUsername: field(6, string),
  readonlyRootfs: field(7, bool),
  supplementalGroups: repeated(8, int64),
  noNewPrivs: field(11, bool),
  runAsGroup: field(12, int64Value),
  maskedPaths: repeated(13, string),
  readonlyPaths: repeated(14, string),
  seccomp: field(15, securityProfile),
  apparmor: field(16, securityProfile),
  supplementalGroupsPolicy: field(17, enumeration('SupplementalGroupsPolicy', ['Merge', 'Strict'])),
});

const classicSignals =
  'ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ';
export const signal = enumeration<string>('Signal', [
  'RUNTIME_DEFAULT',
  ...classicSignals.split(' ').map((name) => `SIG${name}`),
  'SIGRTMIN',
  ...Array.from({ length: 15 }, (_, index) => `SIGRTMINPLUS${index + 1}`),
  ...Array.from({ length: 14 }, (_, index) => `SIGRTMAXMINUS${14 - index}`),
  'SIGRTMAX',
]);

export const containerMetadata = message('ContainerMetadata', { name: field(1, string), attempt: field(2, uint32) });

export const containerConfig = message('ContainerConfig', {
  metadata: field(1, containerMetadata),
  image: field(2, imageSpec),
  command: repeated(3, string),
  args: repeated(4, string),
  workingDir: field(5, string),
  envs: repeated(6, message('KeyValue', { key: field(1, string), value: field(2, bytes) })),
  mounts: repeated(7, mount),
  devices: repeated(
    8,
    message('Device', { containerPath: field(1, string), hostPath: field(2, string), permissions: field(3, string) }),
  ),
  labels: stringMap(9),
  annotations: stringMap(10),
  logPath: field(11, string),
  stdin: field(12, bool),
  stdinOnce: field(13, bool),
  tty: field(14, bool),
  linux: field(
    15,
    message('LinuxContainerConfig', {
      resources: field(1, linuxResources),
      securityContext: field(2, containerSecurity),
    }),
  ),
  CDIDevices: repeated(17, message('CDIDevice', { name: field(1, string) })),
  stopSignal: field(18, signal),
});

export type CriSandboxConfig = Input<typeof sandboxConfig>;
export type CriContainerConfig = Input<typeof containerConfig>;
export type CriContainerSecurity = Input<typeof containerSecurity>;
export type CriNamespaces = Input<typeof namespaceOption>;
export type CriMount = Input<typeof mount>;
export type CriResources = Input<typeof linuxResources>;
