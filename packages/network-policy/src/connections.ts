// Judges single connections, as the kernel does with the rules that kube-proxy writes.
import type { Pod } from '@wherry/api';
import { cidrContains, mustParseCidr, type Ip } from '@wherry/basics/ip';
import type { AllowedTraffic } from './policy-model.ts';
import type { PortProtocol } from './policy-ports.ts';

/** A connection as the policies of one pod see it, after a Service has replaced its destination. */
interface Connection {
  /** The address of the other end. */
  readonly peer: Ip;
  /** Other protocols than TCP, UDP and SCTP pass only rules without ports. */
  readonly protocol: PortProtocol | 'icmp' | undefined;
  /** The destination port. */
  readonly port: number;
}

export function admits(allowed: readonly AllowedTraffic[], { peer, protocol, port }: Connection): boolean {
  return allowed.some(({ peerCidrs, ports }) => {
    if (peerCidrs !== undefined && !peerCidrs.some((cidr) => cidrContains(mustParseCidr(cidr), peer))) return false;
    if (ports === undefined) return true;
    return ports.some((range) => range.protocol === protocol && range.first <= port && port <= range.last);
  });
}

/** Whether one pod uses the network of the other's node. Their traffic is not forwarded, so no policy applies. */
export function isBetweenPodAndItsNode(a: Pod, b: Pod): boolean {
  if (!a.spec.nodeName || a.spec.nodeName !== b.spec.nodeName) return false;
  return a.spec.hostNetwork === true || b.spec.hostNetwork === true;
}
