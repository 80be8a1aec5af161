import type { AddressPlan } from '../../harness/network/addresses.ts';
import { type MachineName, type Machines, nodeOf, type PodName, addressOf } from '../../harness/network/machines.ts';
import type { Ask, Outcome, Protocol } from '../../harness/network/peer.ts';
import { waitMs } from '../../harness/wait.ts';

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
  async send(probe: Probe, timeoutMs = waitMs): Promise<string> {
    const [outcome] = await this.#machines.get(probe.from).do([this.#order(probe, timeoutMs)]);
    return this.#describe(outcome!);
  }

  /**
   * Sends probes of which some may be dropped. No clock decides this: a probe counts as dropped if later connections of
   * all clients were answered, and all servers have processed what they received. Calls must not overlap.
   */
  async overtake(probes: readonly Probe[]): Promise<string[]> {
    const clients = [...new Set(probes.map(({ from }) => from))];
    for (const client of clients) {
      const asks = probes.filter(({ from }) => from === client).map((probe) => this.#order(probe, waitMs));
      await this.#machines.get(client).one({ do: 'begin', asks });
    }
    for (const protocol of ['tcp', 'udp', 'tcp'] as const) {
      await Promise.all(clients.map((from) => this.#control(from, protocol)));
      await Promise.all(this.#machines.all.map((machine) => machine.do([])));
    }
    const outcomes = new Map<MachineName, Outcome[]>();
    for (const from of clients)
      outcomes.set(from, JSON.parse(await this.#machines.get(from).one({ do: 'giveUp' })) as Outcome[]);
    return probes.map(({ from }) => this.#describe(outcomes.get(from)!.shift()!));
  }

  /** Returns the names of the servers that answer some of 40 connections. One of two is missed once in 2^39 runs. */
  async servers(probe: Probe): Promise<string[]> {
    const names = new Set<string>();
    for (let count = 0; count < 40; count++) names.add((await this.send(probe)).split(' ')[0] ?? '');
    return [...names].toSorted();
  }

  #order({ protocol, address: host, port, sourcePort }: Probe, timeoutMs: number): Ask {
    const fresh = 10_000 + (this.#sourcePort++ % 20_000);
    return { do: 'ask', protocol, host, port, timeoutMs, sourcePort: sourcePort ?? fresh };
  }

  #describe(outcome: Outcome): string {
    if ('error' in outcome) return { timeout: 'dropped', ECONNREFUSED: 'refused' }[outcome.error] ?? outcome.error;
    const [server, client = ''] = outcome.reply.split(' ');
    return `${server} from ${this.#machines.nameAt(client)}`;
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
