import { open } from 'node:fs/promises';
import type { Logger } from '@wherry/daemon';
import type { SharedPort } from '@wherry/service-rules';
import type { ProxyBackend } from '../core/backend.ts';
import { type HostPort, parseUsedPorts } from '../core/host-sockets.ts';

const checkEveryMs = 1_000;
/** Time for which a port still counts as used after its process has closed it, so that the process can restart. */
const restartMs = 60_000;
const chunkBytes = 64 * 1024;
const maxAskedPorts = 256;

/** The HTTP response with the used ports, or with the reason why this node cannot share its ports with Services. */
export interface HostPortsResponse {
  readonly status: number;
  readonly body: { readonly inUse: readonly HostPort[] } | { readonly reason: string };
}

/**
 * Finds the ports that processes of this host use. Load balancers at node addresses get only free ports. For
 * connections that the host itself opens, the kernel needs a list of the free ports, which is renewed every second.
 */
export class HostPorts implements Disposable {
  readonly #backend: ProxyBackend;
  readonly #log: Pick<Logger, 'warn'>;
  readonly #lastUsedMs = new Map<HostPort, number>();
  #shared: readonly SharedPort[] = [];
  #timer: NodeJS.Timeout | undefined;
  #canShare: Promise<void> | undefined;
  #hasFailed = false;

  constructor(backend: ProxyBackend, log: Pick<Logger, 'warn'>) {
    this.#backend = backend;
    this.#log = log;
  }

  /** Returns the ports that are in use or were in use during the last minute. */
  async inUse(): Promise<ReadonlySet<HostPort>> {
    const files = ['tcp', 'tcp6', 'udp', 'udp6'] as const;
    const found = await Promise.all(files.map((file) => readPorts(`/proc/net/${file}`, protocolOf(file))));
    const nowMs = performance.now();
    for (const port of found.flat()) this.#lastUsedMs.set(port, nowMs);
    for (const [port, usedMs] of this.#lastUsedMs) if (nowMs - usedMs > restartMs) this.#lastUsedMs.delete(port);
    return new Set(this.#lastUsedMs.keys());
  }

  /** Answers the request that the cloud-controller-manager sends before it assigns a port of this node to a Service. */
  async answer(query: URLSearchParams): Promise<HostPortsResponse> {
    const asked = (query.get('ports') ?? '').split(',').slice(0, maxAskedPorts);
    try {
      this.#canShare ??= this.#backend.checkPortSharing();
      await this.#canShare;
    } catch (error) {
      this.#canShare = undefined;
      const reason = `the kernel does not support sharing ports with processes of the host (${(error as Error).message})`;
      return { status: 501, body: { reason } };
    }
    const inUse = await this.inUse();
    return { status: 200, body: { inUse: [...inUse].filter((port) => asked.includes(port)) } };
  }

  /**
   * Sets the ports that Services use at addresses of this node. As long as there are any, they are checked every
   * second.
   */
  async share(ports: readonly SharedPort[]): Promise<void> {
    this.#shared = ports;
    if (ports.length === 0) return this[Symbol.dispose]();
    this.#timer ??= setInterval(() => void this.#refresh(), checkEveryMs);
    await this.#refresh();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /**
   * Adds free ports to the kernel's lists and removes used ones. Entries expire if they are not renewed, for example
   * because this process ended.
   */
  async #refresh(): Promise<void> {
    try {
      const inUse = await this.inUse();
      const isUsed = ({ protocol, port }: SharedPort): boolean => inUse.has(`${protocol}/${port}` as HostPort);
      await this.#backend.setFreePorts(
        this.#shared.filter((port) => !isUsed(port)),
        this.#shared.filter(isUsed),
      );
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn(
          { err: error },
          'cannot update the list of free ports, so this host cannot connect to load balancers at its own address',
        );
      this.#hasFailed = true;
    }
  }
}

function protocolOf(file: 'tcp' | 'tcp6' | 'udp' | 'udp6'): 'tcp' | 'udp' {
  return file.startsWith('tcp') ? 'tcp' : 'udp';
}

/**
 * Reads the used ports from a file in /proc/net. It stops after the listening sockets, because a busy host has
 * thousands of connections.
 */
async function readPorts(path: string, protocol: 'tcp' | 'udp'): Promise<HostPort[]> {
  let text = '';
  try {
    await using file = await open(path);
    for (;;) {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(chunkBytes));
      text += buffer.toString('latin1', 0, bytesRead);
      const { ports, complete } = parseUsedPorts(protocol, text);
      if (complete || bytesRead === 0) return ports;
    }
  } catch (error) {
    // A host without IPv6 has no files for it.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
