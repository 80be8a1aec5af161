import { type MachineName, type Machines, nodeOf, type PodName, addressOf } from './machines.ts';
import type { AddressPlan } from './addresses.ts';
import { waitMs } from './selection.ts';

export type Protocol = 'tcp' | 'udp';

export interface Probe {
  readonly from: MachineName;
  readonly protocol: Protocol;
  readonly address: string;
  readonly port: number;
  /** Only for UDP. The default is a port that no earlier probe had. */
  readonly sourcePort?: number | undefined;
}

/** The port of a process of each node. No rule applies to it. */
export const hostPort = 6444;

/** Sends packets between the machines. An outcome is "SERVER from CLIENT" with names of machines, "refused" or "dropped". */
export class Traffic {
  readonly #machines: Machines;
  readonly #plan: AddressPlan;
  /** For two minutes, the kernel treats a datagram like an earlier one with the same ports. */
  #sourcePort = 0;

  constructor(machines: Machines, plan: AddressPlan) {
    this.#machines = machines;
    this.#plan = plan;
  }

  /** Waits for the answer or the rejection. */
  async send({ from, protocol, address, port, sourcePort }: Probe, timeoutMs = waitMs): Promise<string> {
    const source = sourcePort ?? 10_000 + (this.#sourcePort++ % 20_000);
    try {
      const [server, client = ''] = (
        await this.#machines.get(from).ask(protocol, address, port, timeoutMs, source)
      ).split(' ');
      return `${server} from ${this.#machines.nameAt(client)}`;
    } catch (error) {
      const { message } = error as Error;
      return message === 'timeout' ? 'dropped' : message === 'ECONNREFUSED' ? 'refused' : message;
    }
  }

  /**
   * Sends probes of which some may be dropped. No clock decides this: a probe counts as dropped if later connections of
   * all clients were answered, and all servers have processed what they received. Nothing else may be sent meanwhile.
   */
  async overtake(probes: readonly Probe[]): Promise<string[]> {
    const outcomes = probes.map((probe) => this.send(probe));
    const clients = [...new Set(probes.map(({ from }) => from))];
    for (const protocol of ['tcp', 'udp', 'tcp'] as const) {
      await Promise.all(clients.map((from) => this.#control(from, protocol)));
      await Promise.all(this.#machines.all.map((host) => host.ping()));
    }
    await Promise.all(clients.map((from) => this.#machines.get(from).giveUp()));
    return Promise.all(outcomes);
  }

  /** Returns the names of the servers that answer some of 40 connections. One of two is missed once in 2^39 runs. */
  async servers(probe: Probe): Promise<string[]> {
    const names = new Set<string>();
    for (let count = 0; count < 40; count++) names.add((await this.send(probe)).split(' ')[0] ?? '');
    return [...names].toSorted();
  }

  async #control(from: MachineName, protocol: Protocol): Promise<void> {
    const plan = this.#plan;
    const address = from.startsWith('pod')
      ? plan.pod(Number(nodeOf(from as PodName).at(-1)), 1)
      : addressOf('node1', plan);
    const outcome = await this.send({ from, protocol, address, port: hostPort });
    if (!outcome.startsWith('host ')) throw new Error(`the control connection of ${from} has failed: ${outcome}`);
  }
}
