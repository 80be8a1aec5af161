import type { Container, Pod, PodResources } from '@wherry/api';
import { claimKeysOfPod, podRequests, withResourcesDuringResize } from '@wherry/api/pod-logic';
import { podAffinityTerms, type PodAffinityTerms } from '@wherry/api/affinity-terms';

/** A host port that a pod requests. */
export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** A pod, and values that plugins need often. They are computed only once. */
export interface PodInfo {
  /** The current Pod object. If only its status changes, the new object is stored here, and the PodInfo is kept. */
  pod: Pod;
  /** Whether the scheduler has evicted the pod in a preemption. The watch may not show this yet. */
  preempted?: boolean;
  /** The key of the pod: `namespace/name`. */
  readonly key: string;
  readonly uid: string;
  readonly priority: number;
  readonly requests: PodResources;
  /** The requests that Score uses. Containers without requests count with a minimum. */
  readonly nonZero: { readonly cpuMilli: number; readonly memoryBytes: number };
  readonly hostPorts: readonly HostPort[];
  /** The keys of the pod's PersistentVolumeClaims. */
  readonly claimKeys: readonly string[];
  readonly affinity: PodAffinityTerms | undefined;
}

/** Assumed requests of containers without requests, as upstream's DefaultMilliCPURequest and DefaultMemoryRequest. */
const assumedCpu = '100m';
const assumedMemory = '200Mi';

export function createPodInfo(pod: Pod): PodInfo {
  const { name, namespace, uid } = pod.metadata;
  const held = withResourcesDuringResize(pod);
  const requests = podRequests(held);
  return {
    pod,
    key: `${namespace ?? ''}/${name}`,
    uid: uid ?? '',
    priority: pod.spec.priority ?? 0,
    requests,
    nonZero: nonZeroRequests(held, requests),
    hostPorts: hostPortsOf(pod),
    claimKeys: claimKeysOfPod(pod),
    affinity: podAffinityTerms(pod),
  };
}

function nonZeroRequests(pod: Pod, requests: PodResources): PodInfo['nonZero'] {
  const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
  const complete = containers.every(({ resources }) => resources?.requests?.['cpu'] && resources.requests['memory']);
  if (complete) return requests;
  const spec = {
    ...pod.spec,
    containers: pod.spec.containers.map(withAssumedRequests),
    initContainers: pod.spec.initContainers?.map(withAssumedRequests),
  };
  return podRequests({ ...pod, spec });
}

function withAssumedRequests(container: Container): Container {
  const requests = { cpu: assumedCpu, memory: assumedMemory, ...container.resources?.requests };
  return { ...container, resources: { ...container.resources, requests } };
}

export function hostPortsOf(pod: Pod): HostPort[] {
  const ports: HostPort[] = [];
  const sidecars = (pod.spec.initContainers ?? []).filter((container) => container.restartPolicy === 'Always');
  for (const container of [...pod.spec.containers, ...sidecars]) {
    for (const { hostPort, hostIP, protocol } of container.ports ?? []) {
      if (hostPort) ports.push({ ip: hostIP || '0.0.0.0', protocol: protocol || 'TCP', port: hostPort });
    }
  }
  return ports;
}
