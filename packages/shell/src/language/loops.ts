import type * as syntax from 'unbash';
import { sizeOf } from '../kernel/limits.ts';
import { succeeds } from './conditions.ts';
import { expandArithmetic } from './expansion.ts';
import { expandFields } from './fields.ts';
import { type CommandNode, Jump, type Shell } from './shell.ts';
import { runTraps } from './traps.ts';

/** `while CONDITION; do BODY; done`, and the same with `until`. */
export function runWhile(shell: Shell, { kind, clause, body }: syntax.While): Promise<number> {
  return runLoop(shell, body, async () => {
    const isTrue = await succeeds(shell, clause);
    return kind === 'while' ? isTrue : !isTrue;
  });
}

/** `for NAME in WORD...; do BODY; done`. Without `in`, the loop goes through the arguments of the shell. */
export async function runFor(shell: Shell, { name, wordlist, body }: syntax.For): Promise<number> {
  let values = shell.context.args;
  if (wordlist) {
    const lists: string[][] = [];
    for (const word of wordlist) lists.push(await expandFields(shell, word));
    values = lists.flat();
  } else {
    shell.task.hold(sizeOf(values));
  }
  return runLoop(shell, body, async (round) => {
    if (round >= values.length) return false;
    shell.set(name.value, values[round]);
    return true;
  });
}

/** `for (( INITIALIZE; TEST; UPDATE )); do BODY; done` of bash. A missing expression counts as 1. */
export function runArithmeticFor(shell: Shell, node: syntax.ArithmeticFor): Promise<number> {
  const valueOf = (part: syntax.ArithmeticExpression | undefined) =>
    expandArithmetic(shell, part ? shell.context.source.slice(part.pos, part.end) : '1');
  return runLoop(shell, node.body, async (round) => {
    await valueOf(round === 0 ? node.initialize : node.update);
    return (await valueOf(node.test)) !== 0n;
  });
}

/** Runs a body as long as `beginRound` returns true, and handles `break` and `continue`. */
function runLoop(shell: Shell, body: CommandNode, beginRound: (round: number) => Promise<boolean>): Promise<number> {
  return shell.with({ loops: shell.context.loops + 1 }, async () => {
    let status = 0;
    for (let round = 0; ; round++) {
      try {
        const hasRound = await shell.task.scope(() => beginRound(round));
        if (!hasRound) return status;
        status = await shell.interpreter.run(shell, body);
      } catch (error) {
        if (!(error instanceof Jump) || !error.isWithinLoop) throw error;
        // `break 2` is `break 1` for the enclosing loop.
        if (error.value > 1) throw new Jump(error.kind, error.value - 1);
        if (error.kind === 'break') return 0;
        status = 0;
        await runTraps(shell);
      }
    }
  });
}
