// Passes the objects of a snapshot to kube-proxy's evaluation of NetworkPolicies.
import type { NetworkPolicy, NetworkPolicyPeer, Pod, Service, ServicePort } from '@wherry/api';
import { simulatedIngressPod } from '@wherry/api/simulated-ingress';
import { matchesLabelSelector } from '@wherry/apimachinery';
import {
  addressToNumber,
  admits,
  allowedTraffic,
  allPorts,
  indexPolicies,
  isBetweenPodAndItsNode,
  numberToAddress,
  PeerResolver,
  podAddress,
  toPolicyPod,
  toPortProtocol,
  type IpFamily,
  type PolicyPod,
} from '@wherry/network-policy';
import type { ClusterView } from '../cluster-view.ts';
import { hasSimulatedIngress } from '../simulation.ts';
import { targetPortOf } from './services.ts';

export type Direction = 'ingress' | 'egress';

/** A connection between two pods. */
export interface Traffic {
  readonly from: Pod;
  readonly to: Pod;
  /** 0 if the target has no port with the name that its Service uses. */
  readonly port: number;
  readonly protocol: string;
  readonly family: IpFamily;
}

export interface Verdict {
  /** The policies that apply to the connection. Without any, it is allowed. */
  readonly selecting: readonly NetworkPolicy[];
  readonly allowing: NetworkPolicy | undefined;
  readonly isAllowed: boolean;
}

export const namespaceNameLabel = 'kubernetes.io/metadata.name';

const policyTypes = { ingress: 'Ingress', egress: 'Egress' } as const;
/** Selectors are resolved to addresses, so a pod that has none yet gets one from a reserved range. */
const placeholders = { 4: addressToNumber('240.0.0.1'), 6: addressToNumber('100::1') };

/** Applies the policies of the source (egress) or of the target (ingress) to a connection. */
export function applyPolicies(view: ClusterView, direction: Direction, traffic: Traffic): Verdict {
  const isExempt = traffic.from === traffic.to || isBetweenPodAndItsNode(traffic.from, traffic.to);
  const selecting = isExempt ? [] : selectingPolicies(view, direction, traffic);
  const allowing = findAllowing(view, selecting, direction, traffic);
  return { selecting, allowing, isAllowed: selecting.length === 0 || allowing !== undefined };
}

/**
 * Returns the connection to one pod of a Service. A client tries all addresses of a dual-stack Service, so the
 * connection has the second family if the policies allow only that one.
 */
export function serviceTraffic(
  view: ClusterView,
  { from, to, service, port }: { from: Pod; to: Pod; service: Service; port: ServicePort },
): Traffic {
  const family = primaryFamily(service, from);
  const first = { from, to, family, port: targetPortOf(port, to) ?? 0, protocol: port.protocol ?? 'TCP' };
  if (service.spec.ipFamilies?.length !== 2 || passes(view, first)) return first;
  const second: Traffic = { ...first, family: family === 4 ? 6 : 4 };
  const hasAddresses = [from, to].every((pod) => podAddress(pod, second.family) !== undefined);
  return hasAddresses && passes(view, second) ? second : first;
}

/** Returns the family of the cluster IP of a Service, or else that of the first address of its client. */
export function primaryFamily(service: Service | undefined, client: Pod): IpFamily {
  const name = service?.spec.ipFamilies?.[0];
  if (name !== undefined) return name === 'IPv6' ? 6 : 4;
  return client.status?.podIP?.includes(':') ? 6 : 4;
}

/** Returns the policies of the target if they admit no existing client to the port. The source does not matter. */
export function closingPolicies(view: ClusterView, traffic: Traffic): readonly NetworkPolicy[] {
  const selecting = selectingPolicies(view, 'ingress', traffic);
  // A rule that has a client is opened to all clients, so that only its ports decide.
  const opened = selecting.map((policy) => {
    const { namespace = '' } = policy.metadata;
    const ingress = (policy.spec.ingress ?? [])
      .filter(({ from = [] }) => from.length === 0 || from.some((peer) => mayExist(view, peer, namespace)))
      .map(({ ports }) => ({ ports }));
    return { ...policy, spec: { ...policy.spec, ingress } };
  });
  return findAllowing(view, opened, 'ingress', traffic) === undefined ? selecting : [];
}

function passes(view: ClusterView, traffic: Traffic): boolean {
  return applyPolicies(view, 'egress', traffic).isAllowed && applyPolicies(view, 'ingress', traffic).isAllowed;
}

function selectingPolicies(view: ClusterView, direction: Direction, traffic: Traffic): NetworkPolicy[] {
  const pod = asRunningPod(endsOf(direction, traffic).own, traffic.family);
  const policiesOf = view.once('policies', () => indexPolicies(view.list('NetworkPolicy')));
  return pod === undefined ? [] : policiesOf(pod, policyTypes[direction]);
}

function findAllowing(
  view: ClusterView,
  policies: readonly NetworkPolicy[],
  direction: Direction,
  traffic: Traffic,
): NetworkPolicy | undefined {
  const { family } = traffic;
  const { own, peer } = endsOf(direction, traffic);
  const pod = asRunningPod(own, family);
  if (pod === undefined) return undefined;
  const resolver = resolverFor(view, peer, family);
  const connection = {
    peer: { family, value: addressOf(peer, family) },
    protocol: toPortProtocol(traffic.protocol),
    // A missing target port has its own finding. A rule for all ports is not to blame for it.
    port: Math.max(traffic.port, allPorts.first),
  };
  return policies.find((policy) => admits(allowedTraffic(policy, policyTypes[direction], pod, resolver), connection));
}

/** Returns a resolver that knows only one pod, so that its time does not grow with the cluster. */
function resolverFor(view: ClusterView, peer: Pod, family: IpFamily): PeerResolver {
  const { namespace = '' } = peer.metadata;
  const labels = view.get('Namespace', namespace)?.metadata.labels ?? { [namespaceNameLabel]: namespace };
  const namespaceLabels = new Map([[namespace, labels]]);
  const pod = asRunningPod(peer, family);
  return new PeerResolver({ policies: [], pods: pod ? [pod] : [], namespaceLabels }, family);
}

/** Address ranges and unread namespaces may have any client. */
function mayExist(view: ClusterView, peer: NetworkPolicyPeer, namespace: string): boolean {
  const { ipBlock, namespaceSelector, podSelector = {} } = peer;
  if (ipBlock || (namespaceSelector && !view.hasList('Namespace'))) return true;
  const resolver = view.once('resolver of namespaces', () => {
    const namespaceLabels = new Map(
      view.list('Namespace').map(({ metadata }) => [metadata.name, metadata.labels ?? {}]),
    );
    return new PeerResolver({ policies: [], pods: [], namespaceLabels }, 4);
  });
  const names = resolver.namespacesOf(namespaceSelector, namespace);
  const { namespace: ofIngress = '', labels } = simulatedIngressPod.metadata;
  if (hasSimulatedIngress(view) && names.includes(ofIngress) && matchesLabelSelector(podSelector, labels)) return true;
  return names.some((name) => !view.hasList('Pod', name) || view.selectPods(name, podSelector).length > 0);
}

/** Returns the pod whose policies decide, and the pod at the other end. */
function endsOf(direction: Direction, { from, to }: Traffic): { own: Pod; peer: Pod } {
  return direction === 'egress' ? { own: from, peer: to } : { own: to, peer: from };
}

/** Pending and failed pods are explained as if they ran. Returns undefined for a pod in the host network. */
function asRunningPod(pod: Pod, family: IpFamily): PolicyPod | undefined {
  const podIP = numberToAddress(addressOf(pod, family), family);
  return toPolicyPod({ ...pod, status: { podIP } }, family);
}

function addressOf(pod: Pod, family: IpFamily): bigint {
  return podAddress(pod, family) ?? placeholders[family];
}
