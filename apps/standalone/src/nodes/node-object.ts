import { declaredNodeFeatures, type Node, type NodeCondition, type Taint } from '@wherry/api';
import { versionInfo } from '@wherry/daemon';
import { addressIn, rangeIn, type Families } from './families.ts';

/** Fields of the Node objects of simulated nodes. */
export interface NodeShape {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly taints?: readonly Taint[] | undefined;
  /** Capacity and allocatable resources. Default: 32 CPUs, 256 GiB memory, 110 pods. */
  readonly capacity?: Readonly<Record<string, string>> | undefined;
}

/** IP address of a node, from the range for benchmarks 198.18.0.0/15 (RFC 2544), and the range of its pod IPs. */
export interface NodeAddresses {
  readonly ip: string;
  readonly podCidr: string;
}

export const maxNodes = 1 << 15;

export function nodeAddressesOf(index: number): NodeAddresses {
  const high = index >> 8;
  const low = index & 255;
  return {
    ip: `198.${18 + (high >> 7)}.${((high & 127) << 1) | (low >> 7)}.${(low & 127) + 1}`,
    podCidr: `10.${128 + high}.${low}.0/24`,
  };
}

const healthyConditions = [
  ['MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'],
  ['DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'],
  ['PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'],
  ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'],
] as const;

export function readyConditions(now: string): NodeCondition[] {
  return healthyConditions.map(([type, status, reason, message]) => {
    return { type, status, reason, message, lastHeartbeatTime: now, lastTransitionTime: now };
  });
}

export function newNodeObject(
  name: string,
  { ip, podCidr, families, runsPrograms }: NodeAddresses & { families: Families; runsPrograms: boolean },
  shape: NodeShape,
  now: string,
): Node {
  const capacity = { cpu: '32', memory: '256Gi', 'ephemeral-storage': '1Ti', pods: '110', ...shape.capacity };
  const podCIDRs = families.map((family) => rangeIn(family, podCidr));
  const architecture = 'amd64';
  const operatingSystem = 'linux';
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: {
        'beta.kubernetes.io/arch': architecture,
        'beta.kubernetes.io/os': operatingSystem,
        'kubernetes.io/arch': architecture,
        'kubernetes.io/hostname': name,
        'kubernetes.io/os': operatingSystem,
        ...shape.labels,
      },
      annotations: shape.annotations,
    },
    spec: { podCIDR: podCIDRs[0], podCIDRs, taints: shape.taints && [...shape.taints] },
    status: {
      addresses: [
        ...families.map((family) => ({ type: 'InternalIP', address: addressIn(family, ip) })),
        { type: 'Hostname', address: name },
      ],
      capacity,
      allocatable: capacity,
      conditions: readyConditions(now),
      declaredFeatures: [...declaredNodeFeatures],
      nodeInfo: {
        architecture,
        operatingSystem,
        bootID: name,
        machineID: name,
        systemUUID: name,
        containerRuntimeVersion: `simulated://${runsPrograms ? 2 : 1}`,
        kernelVersion: 'simulated',
        kubeletVersion: versionInfo.gitVersion,
        kubeProxyVersion: '',
        osImage: 'simulated',
      },
    },
  };
}
