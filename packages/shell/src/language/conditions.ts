import type * as syntax from 'unbash';
import { testBinary, testUnary } from '../commands/test-command.ts';
import { Glob } from '../values/glob.ts';
import { compileRegex } from '../values/regex.ts';
import { expandPattern, expandText } from './expansion.ts';
import type { CommandNode, Shell } from './shell.ts';

/** Runs the condition of `if`, `while`, `&&` or `||`, whose failure does not end a script under `set -e`. */
export async function succeeds(shell: Shell, node: CommandNode): Promise<boolean> {
  const status = await shell.with({ isCondition: true }, () => shell.interpreter.run(shell, node));
  return status === 0;
}

export async function matchesGlob(shell: Shell, text: string, pattern: syntax.Word): Promise<boolean> {
  await shell.task.work(text.length);
  return new Glob(await expandPattern(shell, pattern)).matches(text);
}

/**
 * Evaluates `[[ EXPRESSION ]]`.
 * It has the operators of `test`, but `==` takes a glob, and `=~` a regular expression.
 */
export async function evaluateTest(shell: Shell, node: syntax.TestExpression): Promise<boolean> {
  switch (node.type) {
    case 'TestGroup':
      return evaluateTest(shell, node.expression);
    case 'TestNot': {
      const value = await evaluateTest(shell, node.operand);
      return node.negations.length % 2 === 1 ? !value : value;
    }
    case 'TestUnary':
      return testUnary(shell.task, node.operator, await expandText(shell, node.operand));
    case 'TestLogical':
      for (const operand of node.operands) {
        const value = await evaluateTest(shell, operand);
        if (node.operator === '||' && value) return true;
        if (node.operator === '&&' && !value) return false;
      }
      return node.operator === '&&';
  }
  const left = await expandText(shell, node.left);
  if (node.operator.endsWith('=')) {
    const isMatch = await matchesGlob(shell, left, node.right);
    return node.operator === '!=' ? !isMatch : isMatch;
  }
  if (node.operator === '=~') {
    const search = await compileRegex(shell.task, await expandPattern(shell, node.right), { isExtended: true });
    return (await search(left)) !== undefined;
  }
  return testBinary(shell.task, left, node.operator, await expandText(shell, node.right));
}
