import type { Clock } from '@wherry/raft';
import type { Command } from '../core/command.ts';
import type { State } from '../core/state.ts';
import type { Alarm } from '../interface/etcd-store.ts';
import { CheckTimer } from './check-timer.ts';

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

const soonMs = 1000;
const verifyEveryMs = 10_000;
/** A comparison is a write on every member. It waits longer if there are only few new revisions. */
const fewRevisions = 100;
const verifyFewEveryMs = 60_000;

/**
 * Proposes the periodic commands of a member. The member announces its name and client URLs, and clears its
 * replicated alarm noSpace. The leader also proposes to compare the content of all members.
 */
export class MemberMaintenance {
  readonly #config: MemberMaintenanceConfig;
  readonly #timer: CheckTimer;
  #busy = false;
  #verifiedRevision = 0;
  #verifiedAtMs: number;

  constructor(config: MemberMaintenanceConfig) {
    this.#config = config;
    this.#verifiedAtMs = config.clock.nowMs();
    this.#timer = new CheckTimer(config.clock, () => void this.#proposeDueCommands());
    this.checkSoon();
  }

  /** Must be called when the members or the alarms have changed. */
  checkSoon(): void {
    this.#timer.checkWithin(soonMs);
  }

  close(): void {
    this.#timer.close();
  }

  async #proposeDueCommands(): Promise<void> {
    if (this.#busy) return;
    this.#busy = true;
    const commands = this.#dueCommands();
    for (const command of commands) await this.#config.propose(command);
    this.#busy = false;
    // A proposal may have failed.
    if (commands.length > 0) this.checkSoon();
    else if (this.#config.state().members.length > 1) this.#timer.checkWithin(verifyEveryMs);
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
    const { revision, members } = state();
    const now = clock.nowMs();
    if (!leads() || members.length === 1 || revision === this.#verifiedRevision) return undefined;
    const intervalMs = revision - this.#verifiedRevision < fewRevisions ? verifyFewEveryMs : verifyEveryMs;
    if (now < this.#verifiedAtMs + intervalMs) return undefined;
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
