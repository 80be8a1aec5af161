import type { ArithmeticBinary, ArithmeticExpression } from 'unbash';
import { FatalError } from '../kernel/errors.ts';
import { checkSize, chunkBytes } from '../kernel/limits.ts';
import { parseInteger } from '../values/numbers.ts';
import { calculate, dividesByZero } from '../values/operators.ts';
import type { Shell } from './shell.ts';
import { isName, parseScript, unknownSyntax } from './syntax.ts';

/** The value of a variable is an expression too, and may name other variables. */
const maxDepth = 16;
const compoundAssignments = new Set(['+=', '-=', '*=', '/=', '%=', '**=', '<<=', '>>=', '&=', '^=', '|=']);

/** Evaluates the inside of `$(( ))`, whose `$` expansions are already done. The operators are those of C, and `**`. */
export async function arithmetic(shell: Shell, text: string, depth = 0): Promise<bigint> {
  // Scripts write `10#08` so that a leading zero does not mean octal.
  const literal = text.trim().replace(/^10#0*(?=\d)/, '');
  const number = literal === '' ? 0n : parseInteger(literal);
  if (number !== undefined) return BigInt.asIntN(64, number);
  if (depth > maxDepth) throw new FatalError('expression recursion loop detected');
  return evaluate(shell, parseExpression(text), depth);
}

/** The parser only reads scripts, so the text is wrapped in the command `(( ))`. */
function parseExpression(text: string): ArithmeticExpression {
  checkSize(text.length, chunkBytes);
  // `a-$b` with a negative number is no decrement.
  const spaced = text.replace(/--(?=\d)/g, '- -');
  const [statement, ...more] = parseScript(`(( ${spaced} ))`).statements;
  const command = statement?.command;
  if (command?.type !== 'ArithmeticCommand' || !command.expression || more.length > 0) throw syntaxError();
  return command.expression;
}

async function evaluate(shell: Shell, node: ArithmeticExpression, depth: number): Promise<bigint> {
  await shell.task.work(64);
  switch (node.type) {
    case 'ArithmeticGroup':
      return evaluate(shell, node.expression, depth);
    case 'ArithmeticTernary': {
      const condition = await evaluate(shell, node.test, depth);
      return evaluate(shell, condition !== 0n ? node.consequent : node.alternate, depth);
    }
    case 'ArithmeticBinary':
      return evaluateBinary(shell, node, depth);
    case 'ArithmeticUnary': {
      const value = await evaluate(shell, node.operand, depth);
      if (node.operator === '+') return value;
      if (node.operator === '-') return -value;
      if (node.operator === '~') return ~value;
      if (node.operator === '!') return BigInt(value === 0n);
      const changed = calculate(value, node.operator === '++' ? '+' : '-', 1n);
      assign(shell, node.operand, changed);
      return node.prefix ? changed : value;
    }
    case 'ArithmeticWord':
      return evaluateWord(shell, node.value, depth);
    default:
      throw syntaxError();
  }
}

/** A word is a variable or a number. Other bases (`16#ff`) and items of arrays (`a[1]`) are not simulated. */
function evaluateWord(shell: Shell, word: string, depth: number): Promise<bigint> {
  if (isName(word)) return arithmetic(shell, shell.get(word) ?? '', depth + 1);
  if (/^10#\d+$/.test(word) || parseInteger(word) !== undefined) return arithmetic(shell, word, depth + 1);
  if (word.includes('#') || word.includes('[')) throw unknownSyntax(word);
  throw syntaxError();
}

async function evaluateBinary(shell: Shell, node: ArithmeticBinary, depth: number): Promise<bigint> {
  const { operator } = node;
  if (operator === '=') return assign(shell, node.left, await evaluate(shell, node.right, depth));

  const left = await evaluate(shell, node.left, depth);
  if (operator === '&&' && left === 0n) return 0n;
  if (operator === '||' && left !== 0n) return 1n;

  const right = await evaluate(shell, node.right, depth);
  if (operator === '&&' || operator === '||') return BigInt(right !== 0n);
  if (compoundAssignments.has(operator)) return assign(shell, node.left, apply(left, operator.slice(0, -1), right));
  return apply(left, operator, right);
}

function apply(left: bigint, operator: string, right: bigint): bigint {
  if (dividesByZero(operator, right)) throw new FatalError('divide by zero');
  if (operator !== '**') return calculate(left, operator, right);
  if (right < 0n) throw new FatalError('exponent less than 0');
  return power(left, right);
}

/** Squares repeatedly, and cuts each result to 64 bits. The operator `**` could build a number of any size. */
function power(base: bigint, exponent: bigint): bigint {
  if (exponent === 0n) return 1n;
  const root = power(base, exponent / 2n);
  const oddFactor = exponent % 2n === 1n ? base : 1n;
  return BigInt.asIntN(64, root * root * oddFactor);
}

function assign(shell: Shell, target: ArithmeticExpression, value: bigint): bigint {
  if (target.type !== 'ArithmeticWord' || !isName(target.value)) throw syntaxError();
  shell.set(target.value, String(value));
  return value;
}

function syntaxError(): FatalError {
  return new FatalError('arithmetic syntax error');
}
