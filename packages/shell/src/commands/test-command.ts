import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { access, deviceEntry } from '../kernel/file-system.ts';
import { checkSize } from '../kernel/limits.ts';
import { findEntry } from '../kernel/open-files.ts';
import type { Task } from '../kernel/task.ts';
import { isDecimal } from '../values/numbers.ts';
import { compare } from '../values/operators.ts';
import { Words } from './words.ts';

/** The limit also bounds the depth of the recursion. */
const maxArguments = 1000;
const numericOperators = new Map(
  Object.entries({ '-eq': '=', '-ne': '!=', '-lt': '<', '-le': '<=', '-gt': '>', '-ge': '>=' }),
);
const binaryOperators = new Set([...numericOperators.keys(), '=', '==', '!=', '<', '>', '-nt', '-ot', '-ef']);
const unaryOperator = /^-[b-hknprstuwxzGLOS]$/;

/**
 * `test EXPRESSION` succeeds if the expression is true.
 *
 *     or      = and [ "-o" or ]
 *     and     = primary [ "-a" and ]
 *     primary = WORD BINARY WORD | "!" primary | UNARY WORD | "(" or ")" | WORD
 */
export async function test(task: Task, args = task.args): Promise<number> {
  checkSize(args.length, maxArguments);
  if (args.length === 0) return 1;
  const words = new Words(args);
  const result = evaluateOr(task, words);
  const extra = words.peek();
  if (extra !== undefined) throw new CommandError(`${extra}: unknown operand`, 2);
  return result ? 0 : 1;
}

/** `[ EXPRESSION ]` is another way to write `test`. */
export function bracket(task: Task, args = task.args): Promise<number> {
  if (args.at(-1) !== ']') throw new CommandError('missing ]', 2);
  return test(task, args.slice(0, -1));
}

/** Tests one string, descriptor or file. */
export function testUnary(task: Task, operator: string, operand: string): boolean {
  switch (operator) {
    case '-z':
      return operand === '';
    case '-n':
      return operand !== '';
    case '-t':
      return task.file(Number(operand)).isTerminal === true;
    case '-e':
      return findEntry(task, operand) !== undefined;
    case '-r':
      return findEntry(task, operand, access.read) !== undefined;
    case '-w':
      return findEntry(task, operand, access.write) !== undefined;
    case '-x':
      return findEntry(task, operand, access.execute) !== undefined;
  }
  if (!/^-[sfdcbpSLh]$/.test(operator)) throw new NotSimulated(`the test ${operator}`);
  const entry = findEntry(task, operand);
  if (!entry) return false;
  if (operator === '-s') return entry.data !== '';
  if (operator === '-f') return entry.data !== undefined && entry !== deviceEntry;
  if (operator === '-d') return entry.data === undefined;
  if (operator === '-c') return entry === deviceEntry;
  // There are no block devices, named pipes, sockets or links.
  return false;
}

/** Compares two strings (`=`), numbers (`-eq`) or files (`-nt`). */
export function testBinary(task: Task, left: string, operator: string, right: string): boolean {
  if (!operator.startsWith('-')) return compare(left, operator, right);
  const comparison = numericOperators.get(operator);
  if (comparison) return compare(parseOperand(left), comparison, parseOperand(right));
  const a = findEntry(task, left);
  const b = findEntry(task, right);
  if (!a || !b) return false;
  if (operator === '-nt') return a.modifiedMs > b.modifiedMs;
  if (operator === '-ot') return a.modifiedMs < b.modifiedMs;
  return a === b;
}

function evaluateOr(task: Task, words: Words): boolean {
  const left = evaluateAnd(task, words);
  if (!words.accept('-o')) return left;
  // Evaluated even if `left` decides, so that its words are consumed. The same holds for -a.
  const right = evaluateOr(task, words);
  return left || right;
}

function evaluateAnd(task: Task, words: Words): boolean {
  const left = evaluatePrimary(task, words);
  if (!words.accept('-a')) return left;
  const right = evaluateAnd(task, words);
  return left && right;
}

/** The order of the cases decides whether a word is an operator: `test -n` and `test ! = !` only test strings. */
function evaluatePrimary(task: Task, words: Words): boolean {
  const word = words.take();
  if (word === undefined) throw new CommandError('argument expected', 2);
  const second = words.peek();
  const third = words.peek(1);
  if (second === undefined) return word !== '';
  if (binaryOperators.has(second) && third !== undefined) {
    words.skip(2);
    return testBinary(task, word, second, third);
  }
  if (word === '!') return !evaluatePrimary(task, words);
  if (unaryOperator.test(word)) {
    words.skip(1);
    return testUnary(task, word, second);
  }
  if (binaryOperators.has(second)) throw new CommandError(`${second}: argument expected`, 2);
  if (word === '(') {
    const value = evaluateOr(task, words);
    if (!words.accept(')')) throw new CommandError('closing paren expected', 2);
    return value;
  }
  return word !== '';
}

function parseOperand(text: string): bigint {
  if (isDecimal(text)) return BigInt(text);
  throw new CommandError(text === '' ? 'bad number' : `${text}: bad number`, 2);
}
