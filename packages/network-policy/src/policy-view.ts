import type { Container, NetworkPolicy, Pod } from '@wherry/api';
import { addressOfFamily, type IpFamily } from './address-set.ts';
import { isValidPort, toPortProtocol } from './policy-ports.ts';

type Labels = Readonly<Record<string, string>>;

/**
 * The policies, pods and namespaces that the model of NetworkPolicies is computed from. A view is immutable, and each
 * change creates a new one.
 */
export interface PolicyView {
  readonly policies: readonly NetworkPolicy[];
  /** The pods of the whole cluster that have an address in the family of the model. */
  readonly pods: readonly PolicyPod[];
  /** Labels of namespaces, by name. */
  readonly namespaceLabels: ReadonlyMap<string, Labels>;
  /** CIDR range of this node's pods in that family; undefined until the node has one. */
  readonly podCidr?: string | undefined;
}

/** A pod with its own IP address, reduced to the fields that policies use. */
export interface PolicyPod {
  readonly namespace: string;
  readonly name: string;
  readonly labels: Labels;
  readonly address: bigint;
  readonly node: string;
  /** Numbers of the pod's named ports, by `protocol/name`. */
  readonly ports: ReadonlyMap<string, number>;
}

/**
 * Converts a pod. Returns undefined for pods without their own address in the family, such as pods in the host network, because
 * policies do not apply to them.
 */
export function toPolicyPod(pod: Pod, family: IpFamily): PolicyPod | undefined {
  const { metadata, spec, status } = pod;
  const address = podAddress(pod, family);
  if (address === undefined || spec?.hostNetwork === true) return undefined;
  // The address of a pod that has ended can already belong to another pod.
  if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return undefined;
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name ?? '',
    labels: metadata.labels ?? {},
    address,
    node: spec?.nodeName ?? '',
    ports: namedPorts(servingContainers(pod)),
  };
}

/** Returns the address of a pod in a family. A pod in the host network has that of its node. */
export function podAddress({ status }: Pod, family: IpFamily): bigint | undefined {
  return addressOfFamily(family, [...(status?.podIPs ?? []).map(({ ip }) => ip), status?.podIP]);
}

/**
 * Removes the fields of a pod that policies do not use. This saves memory, because each node caches all pods of the
 * cluster.
 */
export function trimPodForPolicies(pod: Pod): Pod {
  const { name, namespace, uid, labels, resourceVersion } = pod.metadata;
  const containers = servingContainers(pod)
    .map(({ ports = [] }) => ports.filter((port) => port.name !== undefined && port.name !== ''))
    .filter((ports) => ports.length > 0)
    .map((ports) => ({
      name: '',
      ports: ports.map((port) => ({ name: port.name, containerPort: port.containerPort, protocol: port.protocol })),
    }));
  return {
    metadata: { name, namespace, uid, labels, resourceVersion },
    spec: { nodeName: pod.spec?.nodeName, hostNetwork: pod.spec?.hostNetwork, containers },
    status: { phase: pod.status?.phase, podIP: pod.status?.podIP, podIPs: pod.status?.podIPs },
  };
}

/** Returns the app containers and sidecars, whose ports are open as long as the pod runs. */
function servingContainers(pod: Pod): readonly Container[] {
  const sidecars = (pod.spec?.initContainers ?? []).filter((container) => container.restartPolicy === 'Always');
  return [...(pod.spec?.containers ?? []), ...sidecars];
}

function namedPorts(containers: readonly Container[]): Map<string, number> {
  const ports = new Map<string, number>();
  for (const { name, containerPort, protocol: word } of containers.flatMap((container) => container.ports ?? [])) {
    const protocol = toPortProtocol(word);
    if (name === undefined || protocol === undefined || !isValidPort(containerPort)) continue;
    // If two containers define a port with the same name, the first one is used.
    const key = `${protocol}/${name}`;
    if (!ports.has(key)) ports.set(key, containerPort);
  }
  return ports;
}
