import type { IncomingMessage } from 'node:http';
import { loadBalancer, type Node } from '@wherry/api';
import { wireguardAddressOf } from '@wherry/api/wireguard';
import { familyOf, joinHostPort } from '@wherry/basics';
import { internalIPOf } from '../node-state.ts';
import type { PortsOfNode } from './load-balancer-state.ts';
import type { ProtocolPort } from './ports.ts';

// A static import of node:http also loads Node's WebSocket client, which takes 13 MB.
const { get } = process.getBuiltinModule('node:http');

const timeoutMs = 1_000;
const maxConcurrent = 32;
/** Number of ports that kube-proxy checks for one request. */
const maxAskedPorts = 256;
const maxAnswerBytes = 64 * 1024;
/**
 * Time in milliseconds for which the answer of a kube-proxy is cached. If a process opens a port in the meantime,
 * packet filter rules on its node make sure that it still receives the traffic for this port.
 */
export const answerValidityMs = 30_000;

interface Answer {
  readonly atMs: number;
  readonly ports: ReadonlySet<ProtocolPort>;
  readonly result: PortsOfNode;
}

/** Asks the kube-proxy of each node which ports are in use by processes of the host. Caches the answers. */
export class KubeProxies {
  readonly #port: number;
  readonly #answers = new Map<string, Answer>();

  constructor(port: number) {
    this.#port = port;
  }

  /** Whether a node did not answer the last request, so that it should be asked again soon. */
  get isIncomplete(): boolean {
    return [...this.#answers.values()].some(({ result }) => result === undefined);
  }

  async usedPorts(nodes: readonly Node[], ports: readonly ProtocolPort[]): Promise<Map<string, PortsOfNode>> {
    const names = new Set(nodes.map(({ metadata }) => metadata.name));
    for (const name of this.#answers.keys()) if (!names.has(name)) this.#answers.delete(name);
    const nowMs = performance.now();
    const open = nodes.filter(({ metadata: { name } }) => {
      const answer = this.#answers.get(name);
      const isValid = answer?.result !== undefined && nowMs - answer.atMs < answerValidityMs;
      return !isValid || !ports.every((port) => answer.ports.has(port));
    });
    const asked = new Set(ports);
    const askNext = async (): Promise<void> => {
      for (let node = open.pop(); node !== undefined; node = open.pop()) {
        const result = await this.#askAll(reachableAddress(node), ports);
        this.#answers.set(node.metadata.name, { atMs: performance.now(), ports: asked, result });
      }
    };
    await Promise.all(Array.from({ length: maxConcurrent }, askNext));
    return new Map([...this.#answers].map(([name, { result }]) => [name, result]));
  }

  async #askAll(address: string | undefined, ports: readonly ProtocolPort[]): Promise<PortsOfNode> {
    if (address === undefined) return undefined;
    const used = new Map<ProtocolPort, string>();
    for (let start = 0; start < ports.length; start += maxAskedPorts) {
      const part = await this.#ask(address, ports.slice(start, start + maxAskedPorts));
      if (part === undefined || 'reason' in part) return part;
      for (const [port, user] of part) used.set(port, user);
    }
    return used;
  }

  async #ask(address: string, ports: readonly ProtocolPort[]): Promise<PortsOfNode> {
    const query = new URLSearchParams({ ports: ports.join(',').toLowerCase() });
    const response = await request(
      `http://${joinHostPort(address, this.#port)}${loadBalancer.hostPortsPath}?${query.toString()}`,
    );
    if (response === undefined) return undefined;
    if (response.status === 404) return { reason: 'its kube-proxy does not support it' };
    return parseAnswer(response.status, response.body);
  }
}

/** This process runs in a pod, so it reaches a node only in a family that pods have. */
function reachableAddress(node: Node): string | undefined {
  const ipv4 = internalIPOf(node, 4);
  const ipv6 = internalIPOf(node, 6);
  const families = (node.spec?.podCIDRs ?? []).map(familyOf);
  return wireguardAddressOf(node) ?? (families.includes(6) && !families.includes(4) ? ipv6 : (ipv4 ?? ipv6));
}

function parseAnswer(status: number, body: string): PortsOfNode {
  try {
    const { inUse, reason } = JSON.parse(body) as { inUse?: string[]; reason?: string };
    if (inUse === undefined) return { reason: reason ?? `status ${status}` };
    return new Map(inUse.map((port) => [port.toUpperCase() as ProtocolPort, 'a process']));
  } catch {
    // One node must not keep all Services from getting addresses, and its response must not appear in their Events.
    return { reason: `its response with status ${status} is invalid` };
  }
}

/** Sends a GET request. Returns undefined if there is no complete response in time. */
function request(url: string): Promise<{ status: number; body: string } | undefined> {
  const { promise, resolve } = Promise.withResolvers<{ status: number; body: string } | undefined>();
  const call = get(url, { signal: AbortSignal.timeout(timeoutMs), agent: false }, (response: IncomingMessage) => {
    let body = '';
    response.setEncoding('utf8');
    response.on('data', (chunk: string) => {
      body += chunk;
      if (body.length > maxAnswerBytes) call.destroy();
    });
    response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
    response.on('error', () => resolve(undefined));
  });
  call.on('error', () => resolve(undefined));
  return promise;
}
