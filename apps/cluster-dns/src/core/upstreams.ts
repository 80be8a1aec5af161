import { isIP } from 'node:net';
import { isLoopback } from '@wherry/basics/ip';

/** The address of a DNS server to which questions are forwarded. */
export interface UpstreamServer {
  readonly host: string;
  readonly port: number;
}

export const maxUpstreams = 15;
/** Number of consecutive failures after which a server is moved to the end of the order for a while. */
const maxFailures = 2;
const lowPriorityMs = 10_000;

interface UpstreamState {
  failures: number;
  lowPriorityUntilMs: number;
}

/**
 * Determines the order in which upstream servers are tried. It is the configured order, but with failing servers at the
 * end.
 */
export class UpstreamServers {
  readonly #states: ReadonlyMap<UpstreamServer, UpstreamState>;

  constructor(upstreams: readonly UpstreamServer[]) {
    this.#states = new Map(upstreams.map((upstream) => [upstream, { failures: 0, lowPriorityUntilMs: 0 }]));
  }

  get size(): number {
    return this.#states.size;
  }

  order(nowMs: number): UpstreamServer[] {
    const entries = [...this.#states];
    const hasLowPriority = ([, state]: [UpstreamServer, UpstreamState]): boolean => state.lowPriorityUntilMs > nowMs;
    return [...entries.filter((entry) => !hasLowPriority(entry)), ...entries.filter(hasLowPriority)].map(
      ([upstream]) => upstream,
    );
  }

  reportSuccess(upstream: UpstreamServer): void {
    const state = this.#states.get(upstream);
    if (state !== undefined) Object.assign(state, { failures: 0, lowPriorityUntilMs: 0 });
  }

  reportFailure(upstream: UpstreamServer, nowMs: number): void {
    const state = this.#states.get(upstream);
    if (state === undefined) return;
    state.failures++;
    if (state.failures >= maxFailures) state.lowPriorityUntilMs = nowMs + lowPriorityMs;
  }
}

/**
 * Parses addresses such as `1.2.3.4`, `1.2.3.4:53`, `2001:db8::1` and `[2001:db8::1]:53`. Host names are rejected,
 * because resolving them would need a DNS server. @throws {Error}
 */
export function parseUpstream(text: string): UpstreamServer {
  const [, bracketed, plain, port = '53'] = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? text;
  if (isIP(host) === 0 || Number(port) > 65_535) {
    throw new Error(`not the address of a DNS server: ${JSON.stringify(text)}`);
  }
  return { host, port: Number(port) };
}

/** Parses the name servers in a resolv.conf. */
export function parseResolvConf(resolvConf: string): UpstreamServer[] {
  return resolvConf
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([word, address]) =>
      word === 'nameserver' && address !== undefined ? [parseUpstream(address.split('%', 1)[0] ?? '')] : [],
    )
    .slice(0, maxUpstreams);
}

/**
 * Adapts the servers in a node's resolv.conf for a pod, in which a loopback address is the pod itself. If no other
 * server remains, the node's own address is used: resolvers such as dnsmasq also answer there.
 */
export function reachableFromPod(servers: readonly UpstreamServer[], nodeIp: string): UpstreamServer[] {
  // A link-local address, as routers advertise it, exists only on the node's own link.
  const others = servers.filter((server) => !isLoopback(server.host) && !/^fe80:/i.test(server.host));
  return others.length === 0 && servers.length > 0 ? [parseUpstream(nodeIp)] : others;
}
