import { joinHostPort } from '@wherry/basics';
import type { UdpServicePort } from '@wherry/service-rules';

/** A UDP flow in the kernel's connection tracking table. */
export interface UdpFlow {
  /** The address to which the client sends. */
  readonly destination: string;
  readonly port: number;
  /** The address:port that replies, which is the endpoint after address translation. */
  readonly answeredBy: string;
}

/** The UDP ports of Services before and after a change. */
export interface UdpServicePorts {
  readonly current: readonly UdpServicePort[];
  /** Ports that have changed, or whose Service was deleted. */
  readonly removed: readonly UdpServicePort[];
  /** Addresses of this node, on which NodePorts are open. */
  readonly own: readonly string[];
}

/**
 * Finds UDP flows for which a new connection would get another endpoint. UDP has no end of connection, so a busy
 * client would continue to use a removed endpoint or a deleted Service. Its packets could also still be rejected after
 * endpoints were added. Equal flows are returned once.
 */
export function findStaleUdpFlows(flows: readonly UdpFlow[], { current, removed, own }: UdpServicePorts): UdpFlow[] {
  const find = targetFinder(current, own);
  const findRemoved = targetFinder(removed, own);
  const stale = new Map<string, UdpFlow>();
  for (const flow of flows) {
    const target = find(flow);
    const isStale =
      target === undefined
        ? findRemoved(flow)?.endpoints.includes(flow.answeredBy) === true
        : !target.endpoints.includes(flow.answeredBy);
    if (isStale) stale.set(`${flow.destination}:${flow.port} ${flow.answeredBy}`, flow);
  }
  return [...stale.values()];
}

function targetFinder(targets: readonly UdpServicePort[], own: readonly string[]) {
  const byAddress = new Map<string, UdpServicePort>();
  const byNodePort = new Map<number, UdpServicePort>();
  for (const target of targets) {
    for (const address of target.addresses) byAddress.set(`${address}:${target.port}`, target);
    if (target.nodePort) byNodePort.set(target.nodePort, target);
  }
  const local = new Set(own);
  return ({ destination, port }: UdpFlow): UdpServicePort | undefined =>
    byAddress.get(`${destination}:${port}`) ?? (local.has(destination) ? byNodePort.get(port) : undefined);
}

/** Parses the output of `conntrack -L -p udp`. Unknown lines are ignored. */
export function parseConntrackFlows(text: string): UdpFlow[] {
  const flows: UdpFlow[] = [];
  for (const line of text.split('\n')) {
    if (!line.startsWith('udp ')) continue;
    // The line has src=, dst=, sport= and dport= twice: for the request and for the reply.
    const destination = /\bdst=(\S+)/.exec(line)?.[1];
    const port = Number(/\bdport=(\d+)/.exec(line)?.[1]);
    const [, reply] = line.matchAll(/\bsrc=(\S+) dst=\S+ sport=(\d+)/g);
    if (destination !== undefined && reply !== undefined && port > 0)
      flows.push({ destination, port, answeredBy: joinHostPort(reply[1] ?? '', Number(reply[2])) });
  }
  return flows;
}
