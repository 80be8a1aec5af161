import { isIP } from 'node:net';
import type { Pod } from '@wherry/api';
import type { CriNamespaces, CriSandboxConfig } from '@wherry/grpc/cri';
import { sysctlName } from '../../../pod/admission/sysctls.ts';
import { hostPorts } from '../../../pod/settings/host-ports.ts';
import { allContainers, isHostNetwork } from '../../../pod/state/pod-properties.ts';
import type { ContainerOwner, SandboxConfig } from '../../container-config.ts';
import { containerLabels, podLabels } from '../../labels.ts';
import { podLogFolder } from '../../pod-logs.ts';
import { idsPerPod } from '../user-ranges.ts';

export interface SandboxInput extends SandboxConfig {
  readonly owner: ContainerOwner;
  readonly podLogsDir: string;
  /** The id on the host that root has in the pod's user namespace; undefined if it has none. */
  readonly firstHostId: number | undefined;
}

const protocols = { tcp: 'TCP', udp: 'UDP', sctp: 'SCTP' } as const;

/** Creates CRI's settings of a sandbox. It has none for DNS, because the kubelet mounts its own resolv.conf. */
export function createSandboxConfig(input: SandboxInput): CriSandboxConfig {
  const { pod, attempt, placement, firstHostId } = input;
  const { name, namespace = '', uid = '' } = pod.metadata;
  const { sysctls = [], seLinuxOptions } = pod.spec.securityContext ?? {};
  const ports = isHostNetwork(pod) ? [] : hostPorts(pod);
  return {
    metadata: { name, namespace, uid, attempt },
    hostname: isHostNetwork(pod) ? '' : input.hostname,
    logDirectory: podLogFolder(input.podLogsDir, { name, namespace, uid }),
    // The API accepts any text as a hostIP.
    portMappings: ports
      .filter(({ hostIp }) => hostIp === undefined || isIP(hostIp) !== 0)
      .map((port) => ({ ...port, protocol: protocols[port.protocol] })),
    labels: podLabels(input.owner, pod, 'podsandbox'),
    // The runtime reads the limits of bandwidth from the pod's annotations. These cannot replace the kubelet's.
    annotations: {
      ...pod.metadata.annotations,
      [containerLabels.restartCount]: String(attempt),
      [containerLabels.cgroupParent]: placement.cgroupParent ?? '',
      [containerLabels.firstHostId]: firstHostId?.toString() ?? '',
    },
    linux: {
      cgroupParent: placement.cgroupParent,
      sysctls: Object.fromEntries(sysctls.map((sysctl) => [sysctlName(sysctl.name), sysctl.value])),
      securityContext: {
        namespaceOptions: namespacesOf(pod, firstHostId),
        selinuxOptions: seLinuxOptions,
        privileged: allContainers(pod).some(({ securityContext }) => securityContext?.privileged === true),
        seccomp: { profileType: 'RuntimeDefault' },
      },
    },
  };
}

function namespacesOf({ spec }: Pod, firstHostId: number | undefined): CriNamespaces {
  const ids = [{ hostId: firstHostId, containerId: 0, length: idsPerPod }];
  const ownPidScope = spec.shareProcessNamespace ? 'POD' : 'CONTAINER';
  return {
    network: spec.hostNetwork ? 'NODE' : 'POD',
    ipc: spec.hostIPC ? 'NODE' : 'POD',
    pid: spec.hostPID ? 'NODE' : ownPidScope,
    usernsOptions: firstHostId === undefined ? undefined : { mode: 'POD', uids: ids, gids: ids },
  };
}
