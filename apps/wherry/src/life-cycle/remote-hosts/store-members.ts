import type { MemberHealth } from '../../store/check-store.ts';
import { runOnHost, type SshTarget } from './ssh.ts';

export interface StoreMember extends MemberHealth {
  /** The last entry of the log that the member has applied, if it answers. */
  appliedIndex?: number | undefined;
}

/** A member in the output of `wherry etcd status`. */
interface Row extends Pick<MemberHealth, 'id' | 'name' | 'endpoint'> {
  isLearner?: boolean;
  raftTerm?: number;
  raftAppliedIndex?: number;
  /** The reason why the member does not answer. */
  error?: string;
  /** The problems that the member itself reports. */
  errors?: string[];
}

export async function readMembers(plane: SshTarget): Promise<StoreMember[]> {
  // If a member does not answer, the command fails after it has printed all members.
  const commands = ['list=$(wherry etcd status --output=json) || test -n "$list"', 'printf %s "$list"'];
  const rows = JSON.parse(await runOnHost(plane, commands)) as Row[];
  return rows.map(({ id, name, endpoint, isLearner, raftTerm, raftAppliedIndex, error, errors = [] }) => ({
    id,
    name,
    endpoint,
    // A member without a name has never started, and `join` adds each member as a learner.
    learner: isLearner ?? name === '',
    term: raftTerm,
    appliedIndex: raftAppliedIndex,
    problem: error ?? (errors.join('; ') || undefined),
  }));
}
