import { checkLinearizability, type Operation } from '../harness/store/linearizability.ts';
import { type RegisterInput, type RegisterOutput, registerModel } from '../harness/store/register-model.ts';
import { RaftOracle } from './raft/raft-oracle.ts';
import type { Plan } from './scenario.ts';
import type { World } from './world/cluster.ts';
import type { NemesisOptions } from './world/nemesis.ts';
import { hashOf } from './world/trace.ts';

// The steps that the scenarios of raft and of the store share.

export type RegisterOperation = Operation<RegisterInput, RegisterOutput> & { key: string };

/** Adds the delivered messages to the trace, and returns an oracle that checks all sent ones. */
export function observeMessages(world: World, describe: (message: object) => string): RaftOracle {
  const { scheduler, network, finding, trace } = world;
  const oracle = new RaftOracle(finding);
  network.onSend = (message) => oracle.sent(message);
  network.onDeliver = (message) => {
    trace.count(`message ${message.type}`);
    trace.add(scheduler.nowMs, [message.from, message.to, message.term, hashOf(message.type)], () => describe(message));
  };
  return oracle;
}

export function faultOptions(plan: Plan, oracle: RaftOracle): Omit<NemesisOptions, 'transfer' | 'changeMembers'> {
  return {
    weights: plan.faults,
    everyMs: plan.faultEveryMs,
    lastsMs: plan.faultLastsMs,
    untilMs: plan.faultsMs,
    maxJumpMs: 3000,
    onLeader: plan.onLeader,
    splitAtChange: plan.splitAtChange,
    leader: () => oracle.leader,
  };
}

/** Checks that the operations on one key are linearizable. A read without an answer proves nothing, and is left out. */
export function checkRegister(
  { trace, finding }: World,
  history: readonly RegisterOperation[],
  key: string,
  maxSteps: number,
): void {
  const operations = history.filter((op) => op.key === key && (op.output !== undefined || op.input.type !== 'read'));
  const verdict = checkLinearizability(registerModel, operations, maxSteps);
  trace.count(`linearizable ${verdict.linearizable}`);
  if (verdict.linearizable === false) {
    finding(
      `linearizability: ${key}: no valid order of its ${operations.length} operations; the longest partial order ends with ${JSON.stringify(verdict.longest.slice(-3))}`,
    );
  }
}
