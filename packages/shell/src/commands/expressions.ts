import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { access, deviceEntry } from '../kernel/file-system.ts';
import { checkSize } from '../kernel/limits.ts';
import { findEntry } from '../kernel/open-files.ts';
import type { Task } from '../kernel/task.ts';
import { compileRegex } from './patterns.ts';

/** The limit also bounds the depth of the recursion. */
const maxArguments = 1000;
const numeric = new Map(Object.entries({ '-eq': '=', '-ne': '!=', '-lt': '<', '-le': '<=', '-gt': '>', '-ge': '>=' }));
const isBinary = (word = '') => numeric.has(word) || /^(==?|!=|<|>|-nt|-ot|-ef)$/.test(word);
const isInteger = (text: string) => /^\s*[-+]?\d{1,19}\s*$/.test(text);
const exprLevels = [['|'], ['&'], ['<', '<=', '=', '==', '!=', '>=', '>'], ['+', '-'], ['*', '/', '%'], [':']];

export async function test(task: Task, args = task.args): Promise<number> {
  checkSize(args.length, maxArguments);
  const rest = [...args];
  const accept = (word: string) => rest[0] === word && rest.shift() !== undefined;
  const either = (): boolean => [both(), accept('-o') && either()].includes(true);
  const both = (): boolean => ![primary(), !accept('-a') || both()].includes(false);
  const primary = (): boolean => {
    const word = rest.shift();
    if (word === undefined) throw new CommandError('argument expected', 2);
    if (rest.length >= 2 && isBinary(rest[0])) return testBinary(task, word, rest.shift()!, rest.shift()!);
    if (rest.length === 0) return word !== '';
    if (word === '!') return !primary();
    if (/^-[b-hknprstuwxzGLOS]$/.test(word)) return testUnary(task, word, rest.shift()!);
    if (isBinary(rest[0])) throw new CommandError(`${rest[0]}: argument expected`, 2);
    if (word !== '(') return word !== '';
    const value = either();
    if (!accept(')')) throw new CommandError('closing paren expected', 2);
    return value;
  };
  const result = rest.length > 0 && either();
  if (rest.length > 0) throw new CommandError(`${rest[0]}: unknown operand`, 2);
  return result ? 0 : 1;
}

export function bracket(task: Task, args = task.args): Promise<number> {
  if (args.at(-1) !== ']') throw new CommandError('missing ]', 2);
  return test(task, args.slice(0, -1));
}

export async function expr(task: Task): Promise<number> {
  const rest = task.args;
  checkSize(rest.length, maxArguments);
  const evaluate = async (level: number): Promise<string> => {
    await task.work(16);
    const operators = exprLevels[level];
    let value = operators ? await evaluate(level + 1) : rest.shift();
    if (value === undefined) throw new CommandError('syntax error', 2);
    while (operators?.includes(rest[0]!)) value = await apply(task, value, rest.shift()!, await evaluate(level + 1));
    if (operators) return value;
    if (value === 'length') return String((await evaluate(level)).length);
    if (/^(substr|index|match|quote)$/.test(value)) throw new NotSimulated(`the function ${value} of expr`);
    if (value !== '(') return value;
    value = await evaluate(0);
    if (rest.shift() !== ')') throw new CommandError('syntax error', 2);
    return value;
  };
  const result = await evaluate(0);
  if (rest.length > 0) throw new CommandError('syntax error', 2);
  await task.print(`${result}\n`);
  return isTrue(result) ? 0 : 1;
}

export function testUnary(task: Task, operator: string, operand: string): boolean {
  if (operator === '-z' || operator === '-n') return (operand === '') === (operator === '-z');
  if (operator === '-t') return task.file(Number(operand)).isTerminal === true;
  if (!/^-[erwxfdscbpSLh]$/.test(operator)) throw new NotSimulated(`the test ${operator}`);
  const entry = findEntry(task, operand, { '-r': access.read, '-w': access.write, '-x': access.execute }[operator]);
  if (!entry) return false;
  if (operator === '-s') return entry.data !== '';
  return (
    /[erwx]/.test(operator) || operator === (entry === deviceEntry ? '-c' : entry.data === undefined ? '-d' : '-f')
  );
}

export function testBinary(task: Task, left: string, operator: string, right: string): boolean {
  if (!operator.startsWith('-')) return compare(left, operator, right);
  if (!numeric.has(operator)) {
    const a = findEntry(task, left);
    const b = findEntry(task, right);
    if (!a || !b) return false;
    return operator === '-ef' ? a === b : compare(a.modifiedMs, operator === '-nt' ? '>' : '<', b.modifiedMs);
  }
  const bad = [left, right].find((text) => !isInteger(text));
  if (bad !== undefined) throw new CommandError(bad === '' ? 'bad number' : `${bad}: bad number`, 2);
  return compare(BigInt(left), numeric.get(operator)!, BigInt(right));
}

/** Applies an operator of C to 64-bit integers. The caller checks for a division by zero. */
export function calculate(a: bigint, operator: string, b: bigint): bigint {
  if (operator === '/' || operator === '%') return operator === '/' ? a / b : a % b;
  const bitwise = { '&': a & b, '|': a | b, '^': a ^ b, '<<': a << (b & 63n), '>>': a >> (b & 63n) };
  const result = { '+': a + b, '-': a - b, '*': a * b, ',': b, ...bitwise }[operator];
  return BigInt.asIntN(64, result ?? BigInt(compare(a, operator, b)));
}

function compare<T>(a: T, operator: string, b: T): boolean {
  return operator === '!=' ? a !== b : operator.includes(a < b ? '<' : a > b ? '>' : '=');
}

const isTrue = (value: string) => value !== '' && value !== '0';

async function apply(task: Task, left: string, operator: string, right: string): Promise<string> {
  if (operator === '|') return isTrue(left) ? left : right;
  if (operator === '&') return isTrue(left) && isTrue(right) ? left : '0';
  if (operator === ':') {
    const match = await (await compileRegex(task, right.replace(/^\^?/, '^')))(left);
    return right.includes('\\(') ? (match?.groups[1] ?? '') : String(match?.end ?? 0);
  }
  if (!isInteger(left) || !isInteger(right)) {
    if (!/[<=>]/.test(operator)) throw new CommandError('non-numeric argument', 2);
    return compare(left, operator, right) ? '1' : '0';
  }
  if ('/%'.includes(operator) && Number(right) === 0) throw new CommandError('division by zero', 2);
  return String(calculate(BigInt(left), operator, BigInt(right)));
}
