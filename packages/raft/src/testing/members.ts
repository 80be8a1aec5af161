import { until } from '@wherry/harness/wait';
import type { NodeId } from '../core/types.ts';
import type { DataDirectory } from '../disk/disk.ts';
import { RaftRunner, type RaftRunnerOptions } from '../runner/runner.ts';
import { systemClock, type Transport } from '../runner/types.ts';
import { ListStateMachine } from './list-state-machine.ts';

export interface TestMember {
  runner: RaftRunner;
  machine: ListStateMachine;
  failures: unknown[];
}

const silent = { info() {}, warn() {}, error() {} };

/** Opens a member with short ticks. They are long enough that a busy machine does not cause elections. */
export async function openMember(
  id: NodeId,
  voters: NodeId[],
  dataDirectory: DataDirectory,
  transport: Transport,
  options: Partial<RaftRunnerOptions> = {},
): Promise<TestMember> {
  const machine = new ListStateMachine(dataDirectory, voters);
  const failures: unknown[] = [];
  const runner = await RaftRunner.open({
    id,
    dataDirectory,
    machine,
    transport,
    log: silent,
    clock: systemClock,
    random: Math.random,
    tickMs: 50,
    onFailure: (error) => failures.push(error),
    ...options,
  });
  return { runner, machine, failures };
}

/** Waits until all given members agree on a leader, and returns it. */
export async function leaderOf(members: readonly TestMember[]): Promise<TestMember> {
  const statuses = () => members.map(({ runner }) => runner.status());
  await until(statuses, () => {
    const all = statuses();
    const leader = all.find(({ role }) => role === 'leader');
    return leader !== undefined && all.every((one) => one.leader === leader.id && one.term === leader.term);
  });
  return members.find(({ runner }) => runner.status().role === 'leader') as TestMember;
}

/** Proposes items and waits until this member has applied them. */
export async function propose(member: TestMember, ...items: string[]): Promise<void> {
  const payloads = items.map((item) => Buffer.from(item));
  await until(
    () => member.runner.status(),
    () => member.runner.propose(payloads),
  );
  await applied([member], items.at(-1) as string);
}

export async function applied(members: readonly TestMember[], item: string): Promise<void> {
  await until(
    () => members.map(({ runner, machine }) => [runner.status(), machine.items.slice(-3)]),
    () => members.every(({ machine }) => machine.items.includes(item)),
  );
}
