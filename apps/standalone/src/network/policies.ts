import type { Namespace, NetworkPolicy, Pod } from '@wherry/api';
import { familyOf, mustParseIp } from '@wherry/basics';
import { admits, policyModel, toPolicyPod, type LocalPod } from '@wherry/network-policy';

/** The first packet of a connection, after a Service has replaced its destination. */
export interface Packet {
  readonly from: string;
  readonly to: string;
  readonly protocol: 'tcp' | 'udp' | 'icmp';
  readonly port: number;
}

/** Applies kube-proxy's model of the NetworkPolicies to single packets. It knows one state of the cluster. */
export class Policies {
  readonly #pods = { 4: new Map<bigint, LocalPod>(), 6: new Map<bigint, LocalPod>() };

  constructor(policies: readonly NetworkPolicy[], all: readonly Pod[], namespaces: readonly Namespace[]) {
    const namespaceLabels = new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
    for (const family of [4, 6] as const) {
      // A model has the rules for the pods of one node, so all pods are put on the same node.
      const pods = all.flatMap((pod) => toPolicyPod(pod, family) ?? []).map((pod) => ({ ...pod, node: '' }));
      const model = policyModel({ policies, pods, namespaceLabels }, { nodeName: '', family });
      for (const pod of model.pods) this.#pods[family].set(pod.address, pod);
    }
  }

  allows(direction: 'egress' | 'ingress', { from, to, protocol, port }: Packet): boolean {
    const [own, peer] = direction === 'egress' ? [from, to] : [to, from];
    const set = this.#pods[familyOf(own)].get(mustParseIp(own).value)?.[direction];
    return set === undefined || admits(set.allowed, { peer: mustParseIp(peer), protocol, port });
  }
}
