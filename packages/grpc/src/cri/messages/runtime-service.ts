import {
  bool,
  bytes,
  type Decoded,
  enumeration,
  field,
  int32,
  int64,
  message,
  method,
  repeated,
  string,
  stringMap,
  uint64,
} from '../../index.ts';
import {
  containerConfig,
  containerMetadata,
  imageSpec,
  linuxResources,
  namespaceOption,
  sandboxConfig,
  sandboxMetadata,
  signal,
} from './configs.ts';

const podSandboxId = field(1, string);
const containerId = field(1, string);
const url = field(1, string);

const sandboxState = enumeration('PodSandboxState', ['SANDBOX_READY', 'SANDBOX_NOTREADY']);
const listedSandbox = message('PodSandbox', {
  id: field(1, string),
  metadata: field(2, sandboxMetadata),
  state: field(3, sandboxState),
  labels: stringMap(5),
  annotations: stringMap(6),
});
const sandboxNetwork = message('PodSandboxNetworkStatus', {
  ip: field(1, string),
  additionalIps: repeated(2, message('PodIP', { ip: field(1, string) })),
});
const namespaces = message('Namespace', { options: field(2, namespaceOption) });
const sandboxStatus = message('PodSandboxStatus', {
  id: field(1, string),
  state: field(3, sandboxState),
  createdAt: field(4, int64),
  network: field(5, sandboxNetwork),
  linux: field(6, message('LinuxPodSandboxStatus', { namespaces: field(1, namespaces) })),
  labels: stringMap(7),
  annotations: stringMap(8),
});

const containerStates = ['CONTAINER_CREATED', 'CONTAINER_RUNNING', 'CONTAINER_EXITED', 'CONTAINER_UNKNOWN'] as const;
const containerState = enumeration('ContainerState', containerStates);
const listedContainer = message('Container', {
  id: field(1, string),
  podSandboxId: field(2, string),
  metadata: field(3, containerMetadata),
  image: field(4, imageSpec),
  imageRef: field(5, string),
  state: field(6, containerState),
  labels: stringMap(8),
  annotations: stringMap(9),
  imageId: field(10, string),
});
const containerStatus = message('ContainerStatus', {
  id: field(1, string),
  metadata: field(2, containerMetadata),
  state: field(3, containerState),
  createdAt: field(4, int64),
  startedAt: field(5, int64),
  finishedAt: field(6, int64),
  exitCode: field(7, int32),
  imageRef: field(9, string),
  reason: field(10, string),
  message: field(11, string),
  labels: stringMap(12),
  annotations: stringMap(13),
  logPath: field(15, string),
  resources: field(16, message('ContainerResources', { linux: field(1, linuxResources) })),
  stopSignal: field(19, signal),
});
const containerFilter = message('ContainerFilter', {
  id: field(1, string),
  podSandboxId: field(3, string),
  labelSelector: stringMap(4),
});

const usedBytes = field(3, message('UInt64Value', { value: field(1, uint64) }));
const containerStats = message('ContainerStats', {
  attributes: field(1, message('ContainerAttributes', { id: field(1, string) })),
  writableLayer: field(4, message('FilesystemUsage', { usedBytes })),
});

const condition = message('RuntimeCondition', {
  type: field(1, string),
  status: field(2, bool),
  reason: field(3, string),
  message: field(4, string),
});
const handler = message('RuntimeHandler', {
  name: field(1, string),
  features: field(
    2,
    message('RuntimeHandlerFeatures', { recursiveReadOnlyMounts: field(1, bool), userNamespaces: field(2, bool) }),
  ),
});
const linuxConfiguration = message('LinuxRuntimeConfiguration', {
  cgroupDriver: field(1, enumeration('CgroupDriver', ['SYSTEMD', 'CGROUPFS'])),
});
const networkConfig = field(1, message('NetworkConfig', { podCidr: field(1, string) }));

export const runtimeService = {
  name: 'runtime.v1.RuntimeService',
  maxResponseBytes: 32 << 20,
  methods: {
    Version: method('Version', {}, { runtimeName: field(2, string), runtimeVersion: field(3, string) }),
    Status: method(
      'Status',
      { verbose: field(1, bool) },
      {
        status: field(1, message('RuntimeStatus', { conditions: repeated(1, condition) })),
        info: stringMap(2),
        runtimeHandlers: repeated(3, handler),
        features: field(4, message('RuntimeFeatures', { supplementalGroupsPolicy: field(1, bool) })),
      },
    ),
    RuntimeConfig: method('RuntimeConfig', {}, { linux: field(1, linuxConfiguration) }),
    UpdateRuntimeConfig: method(
      'UpdateRuntimeConfig',
      { runtimeConfig: field(1, message('RuntimeConfig', { networkConfig })) },
      {},
    ),

    RunPodSandbox: method(
      'RunPodSandbox',
      { config: field(1, sandboxConfig), runtimeHandler: field(2, string) },
      { podSandboxId },
    ),
    StopPodSandbox: method('StopPodSandbox', { podSandboxId }, {}),
    RemovePodSandbox: method('RemovePodSandbox', { podSandboxId }, {}),
    PodSandboxStatus: method(
      'PodSandboxStatus',
      { podSandboxId, verbose: field(2, bool) },
      { status: field(1, sandboxStatus), info: stringMap(2) },
    ),
    ListPodSandbox: method(
      'ListPodSandbox',
      { filter: field(1, message('PodSandboxFilter', { id: field(1, string), labelSelector: stringMap(3) })) },
      { items: repeated(1, listedSandbox) },
    ),

    CreateContainer: method(
      'CreateContainer',
      { podSandboxId, config: field(2, containerConfig), sandboxConfig: field(3, sandboxConfig) },
      { containerId },
    ),
    StartContainer: method('StartContainer', { containerId }, {}),
    StopContainer: method('StopContainer', { containerId, timeout: field(2, int64) }, {}),
    RemoveContainer: method('RemoveContainer', { containerId }, {}),
    ListContainers: method(
      'ListContainers',
      { filter: field(1, containerFilter) },
      { containers: repeated(1, listedContainer) },
    ),
    ContainerStatus: method(
      'ContainerStatus',
      { containerId, verbose: field(2, bool) },
      { status: field(1, containerStatus), info: stringMap(2) },
    ),
    UpdateContainerResources: method('UpdateContainerResources', { containerId, linux: field(2, linuxResources) }, {}),
    ReopenContainerLog: method('ReopenContainerLog', { containerId }, {}),
    ListContainerStats: method(
      'ListContainerStats',
      { filter: field(1, message('ContainerStatsFilter', { labelSelector: stringMap(3) })) },
      { stats: repeated(1, containerStats) },
    ),
    GetContainerEvents: {
      request: message('GetEventsRequest', {}),
      response: message('ContainerEventResponse', {
        containerId,
        containerEventType: field(
          2,
          enumeration('ContainerEventType', [
            'CONTAINER_CREATED_EVENT',
            'CONTAINER_STARTED_EVENT',
            'CONTAINER_STOPPED_EVENT',
            'CONTAINER_DELETED_EVENT',
          ]),
        ),
      }),
      isStream: true,
    },

    ExecSync: method(
      'ExecSync',
      { containerId, cmd: repeated(2, string), timeout: field(3, int64) },
      { stdout: field(1, bytes), stderr: field(2, bytes), exitCode: field(3, int32) },
    ),
    Exec: method(
      'Exec',
      {
        containerId,
        cmd: repeated(2, string),
        tty: field(3, bool),
        stdin: field(4, bool),
        stdout: field(5, bool),
        stderr: field(6, bool),
      },
      { url },
    ),
    Attach: method(
      'Attach',
      { containerId, stdin: field(2, bool), tty: field(3, bool), stdout: field(4, bool), stderr: field(5, bool) },
      { url },
    ),
    PortForward: method('PortForward', { podSandboxId, port: repeated(2, int32) }, { url }),
  },
};

export type CriListedSandbox = Decoded<typeof listedSandbox>;
export type CriSandboxStatus = Decoded<typeof sandboxStatus>;
export type CriContainerStatus = Decoded<typeof containerStatus>;
