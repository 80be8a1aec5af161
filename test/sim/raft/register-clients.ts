import type { RegisterInput, RegisterOutput } from '../../harness/store/register-model.ts';
import type { RegisterOperation } from '../scenario-steps.ts';
import type { Plan } from '../scenario.ts';
import type { World } from '../world/cluster.ts';
import type { RaftCluster, RaftMember } from './raft-cluster.ts';
import type { RegisterCommand } from './register-machine.ts';

export const answerWithinMs = 4000;

/** Reads and writes registers through any member, and records all operations for the check of linearizability. */
export class RegisterClients {
  readonly history: RegisterOperation[] = [];
  readonly #world: World;
  /** A logical clock, which orders calls and returns even within one virtual instant. */
  #moment = 0;
  #lastId = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Runs one client until the phase with faults ends. */
  async run(client: number, cluster: RaftCluster, plan: Plan): Promise<void> {
    const { scheduler, random } = this.#world;
    for (let n = 0; scheduler.nowMs < plan.faultsMs; n++) {
      await scheduler.sleep(Math.min(random.tail(plan.thinkMs), 2000));
      const members = cluster.members();
      if (members.length === 0) continue;
      const { member } = random.pick(members);
      const key = `k${random.below(plan.keys)}`;
      await this.perform(member, key, this.#chooseInput(`${client}.${n}`), answerWithinMs);
    }
  }

  /** Returns false if the outcome is unknown. */
  async perform(member: RaftMember, key: string, input: RegisterInput, withinMs: number): Promise<boolean> {
    const { scheduler, trace } = this.#world;
    const op: RegisterOperation = { key, input, called: this.#nextMoment(), returned: Number.POSITIVE_INFINITY };
    this.#lastId++;
    const id = this.#lastId;
    this.history.push(op);
    const output = await new Promise<RegisterOutput | undefined>((resolve) => {
      scheduler.after(withinMs, undefined, () => resolve(undefined));
      scheduler.after(0.1, member.life, () => void this.#ask(member, id, key, input).then(resolve));
    });
    member.machine.answers.delete(id);
    trace.add(
      scheduler.nowMs,
      [id, output ? 1 : 0],
      () => `op ${id} ${key} ${JSON.stringify(input)} -> ${JSON.stringify(output)}`,
    );
    if (output === undefined) {
      trace.count(`${input.type} unknown`);
      return false;
    }
    trace.count(`${input.type} ${output.ok ? 'done' : 'refused'}`);
    op.output = output;
    op.returned = this.#nextMoment();
    return true;
  }

  #nextMoment(): number {
    this.#moment++;
    return this.#moment;
  }

  async #ask(
    { runner, machine }: RaftMember,
    id: number,
    key: string,
    input: RegisterInput,
  ): Promise<RegisterOutput | undefined> {
    if (input.type === 'read') {
      try {
        const index = await runner.readIndex();
        if (machine.appliedIndex < index) this.#world.finding(`readIndex() returned ${index} before it was applied`);
      } catch {
        return undefined;
      }
      return { ok: true, value: machine.value(key) };
    }
    const command: RegisterCommand = { id, key, input };
    const answered = new Promise<RegisterOutput>((resolve) => machine.answers.set(id, resolve));
    if (!runner.propose([Buffer.from(JSON.stringify(command))])) return undefined;
    return answered;
  }

  #chooseInput(value: string): RegisterInput {
    const kind = this.#world.random.weighted({ write: 3, read: 4, swap: 2 });
    if (kind === 'read') return { type: 'read' };
    if (kind === 'write') return { type: 'write', value };
    return { type: 'swap', from: this.#lastSentValue(), to: value };
  }

  /** A swap that expects this value has a good chance to succeed. */
  #lastSentValue(): string | undefined {
    const last = this.history.findLast((op) => op.input.type !== 'read')?.input;
    if (last?.type === 'write') return last.value;
    if (last?.type === 'swap') return last.to;
    return undefined;
  }
}
