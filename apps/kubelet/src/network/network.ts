import type { HostPort } from '../pod/settings/host-ports.ts';

/**
 * Identifies one sandbox of a pod. If the sandbox is replaced, `attempt` increases, and the new one gets another
 * address.
 */
export interface SandboxKey {
  readonly podUid: string;
  readonly attempt: number;
}

/**
 * Connects the sandboxes of this node to the pod network.
 *
 * - Addresses and interfaces stay when the kubelet restarts. Host ports must be exposed again.
 * - Every call can be repeated.
 * - An address is known before its sandbox exists, so that the pod's files can be written in the meantime.
 *
 * @example
 * const ip = await network.reserve(key);
 * await network.setUp(key, sandbox.pid);
 * await network.expose(key, hostPorts(pod));
 */
export interface PodNetwork {
  /**
   * Reserves an IP address for a sandbox, or returns the one that it has.
   * @throws {Error} if no address is free
   */
  reserve(sandbox: SandboxKey): Promise<string>;
  /** Adds a network interface with the reserved address to the network namespace of the process `pid`. */
  setUp(sandbox: SandboxKey, pid: number): Promise<void>;
  /** Forwards host ports to the sandbox until tearDown(). Further calls for the same sandbox have no effect. */
  expose(sandbox: SandboxKey, ports: readonly HostPort[]): Promise<void>;
  /** Removes the network interface and releases the address, if the sandbox has them. */
  tearDown(sandbox: SandboxKey): Promise<void>;
  /** Returns the address of a sandbox, or undefined if it has no network interface. The call does no I/O. */
  address(podUid: string, attempt: number): string | undefined;
  /** Returns the sandboxes that have an address. */
  holders(): SandboxKey[];
}
