import type { Clock } from '@wherry/raft';
import type { Command } from '../core/command.ts';
import type { State } from '../core/state.ts';
import type { Alarm } from '../interface/etcd-store.ts';

export interface MemberMaintenanceConfig {
  memberId: number;
  name: string;
  clientUrls: string[];
  clock: Clock;
  state(): State;
  /** The checksum of all changes up to the state's revision. */
  chain(): number;
  isLeader(): boolean;
  /** Proposes a command. Resolves on success and on failure, and never rejects. */
  propose(command: Command): Promise<void>;
}

const checkEveryMs = 1000;
const verifyEveryMs = 10_000;

/**
 * Proposes the periodic commands of a member. The member announces its name and client URLs, and clears its
 * replicated alarm noSpace. The leader also proposes to compare the content of all members.
 */
export class MemberMaintenance {
  readonly #config: MemberMaintenanceConfig;
  #timer: { cancel(): void };
  #busy = false;
  #verifiedRevision = 0;
  #verifiedAtMs: number;

  constructor(config: MemberMaintenanceConfig) {
    this.#config = config;
    this.#verifiedAtMs = config.clock.nowMs();
    this.#timer = this.#scheduleCheck();
  }

  close(): void {
    this.#timer.cancel();
  }

  #scheduleCheck(): { cancel(): void } {
    return this.#config.clock.after(checkEveryMs, () => {
      this.#timer = this.#scheduleCheck();
      if (!this.#busy) void this.#proposeDueCommands();
    });
  }

  async #proposeDueCommands(): Promise<void> {
    this.#busy = true;
    for (const command of this.#dueCommands()) await this.#config.propose(command);
    this.#busy = false;
  }

  #dueCommands(): Command[] {
    return [this.#attributes(), this.#verify(), this.#clearAlarm()].filter((command) => command !== undefined);
  }

  #attributes(): Command | undefined {
    const { memberId: id, name, clientUrls, state } = this.#config;
    const known = state().members.find((member) => member.id === id);
    if (known === undefined || (known.name === name && String(known.clientUrls) === String(clientUrls)))
      return undefined;
    return { type: 'memberAttributes', id, name, clientUrls };
  }

  #verify(): Command | undefined {
    const { clock, state, chain, isLeader: leads } = this.#config;
    const { revision } = state();
    const now = clock.nowMs();
    if (!leads() || revision === this.#verifiedRevision || now < this.#verifiedAtMs + verifyEveryMs) return undefined;
    this.#verifiedRevision = revision;
    this.#verifiedAtMs = now;
    return { type: 'verify', revision, chain: chain() };
  }

  /**
   * Earlier versions raised noSpace in the replicated state, where it forbids all puts, also those that a deletion
   * needs. The member's own check of the quota replaces it.
   */
  #clearAlarm(): Command | undefined {
    const { memberId, state } = this.#config;
    const raised = ({ member, type }: Alarm): boolean => member === memberId && type === 'noSpace';
    if (!state().alarms.some(raised)) return undefined;
    return { type: 'alarm', action: 'clear', alarm: { member: memberId, type: 'noSpace' } };
  }
}
