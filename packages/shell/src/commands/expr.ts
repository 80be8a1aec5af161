import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';
import type { Task } from '../kernel/task.ts';
import { isDecimal } from '../values/numbers.ts';
import { calculate, compare, dividesByZero } from '../values/operators.ts';
import { compileRegex } from '../values/regex.ts';
import { Words } from './words.ts';

/** The limit also bounds the depth of the recursion. */
const maxArguments = 1000;
const comparisons = ['<', '<=', '=', '==', '!=', '>=', '>'];
/** The operators, from the lowest precedence to the highest. */
const levels = [['|'], ['&'], comparisons, ['+', '-'], ['*', '/', '%'], [':']];

/**
 * `expr EXPRESSION` prints a value, and fails if that value is empty or 0.
 *
 *     expression = operand { OPERATOR operand }
 *     operand    = "length" operand | "(" expression ")" | WORD
 */
export async function expr(task: Task): Promise<number> {
  checkSize(task.args.length, maxArguments);
  const words = new Words(task.args);
  const result = await evaluateLevel(task, words, 0);
  if (words.peek() !== undefined) throw syntaxError();
  await task.print(`${result}\n`);
  return isTrue(result) ? 0 : 1;
}

/** Applies the operators of one level from left to right. Their operands come from the next level. */
async function evaluateLevel(task: Task, words: Words, level: number): Promise<string> {
  const operators = levels[level];
  if (!operators) return evaluateOperand(task, words);
  await task.work(16);
  let value = await evaluateLevel(task, words, level + 1);
  for (;;) {
    const operator = words.takeIf((word) => operators.includes(word));
    if (operator === undefined) return value;
    const right = await evaluateLevel(task, words, level + 1);
    value = await apply(task, value, operator, right);
  }
}

async function evaluateOperand(task: Task, words: Words): Promise<string> {
  await task.work(16);
  const word = words.take();
  if (word === undefined) throw syntaxError();
  if (/^(substr|index|match|quote)$/.test(word)) throw new NotSimulated(`the function ${word} of expr`);
  if (word === 'length') {
    const operand = await evaluateOperand(task, words);
    return String(operand.length);
  }
  if (word === '(') {
    const value = await evaluateLevel(task, words, 0);
    if (!words.accept(')')) throw syntaxError();
    return value;
  }
  return word;
}

async function apply(task: Task, left: string, operator: string, right: string): Promise<string> {
  if (operator === '|') return isTrue(left) ? left : right;
  if (operator === '&') return isTrue(left) && isTrue(right) ? left : '0';
  if (operator === ':') return matchStart(task, left, right);
  if (!isDecimal(left) || !isDecimal(right)) {
    if (!comparisons.includes(operator)) throw new CommandError('non-numeric argument', 2);
    return compare(left, operator, right) ? '1' : '0';
  }
  if (dividesByZero(operator, BigInt(right))) throw new CommandError('division by zero', 2);
  return String(calculate(BigInt(left), operator, BigInt(right)));
}

/** `TEXT : PATTERN` gives the first group, or without a group the length of the match. */
async function matchStart(task: Task, text: string, pattern: string): Promise<string> {
  const search = await compileRegex(task, pattern.startsWith('^') ? pattern : `^${pattern}`);
  const match = await search(text);
  if (pattern.includes('\\(')) return match?.groups[1] ?? '';
  return String(match?.end ?? 0);
}

function isTrue(value: string): boolean {
  return value !== '' && value !== '0';
}

function syntaxError(): CommandError {
  return new CommandError('syntax error', 2);
}
