import { describe, expect, test } from 'vitest';
import { bool, duration, firstOperand, list, parseFlagValue, splitArguments, string } from './flags.ts';

const flags = {
  output: string('', '', { short: 'o' }),
  stdin: bool('', false, { short: 'i' }),
  tty: bool('', false, { short: 't' }),
  watch: bool(''),
  'dry-run': string('', 'none', { noOptDefault: 'unchanged' }),
  filename: list('', { short: 'f' }),
  timeout: duration('', 0),
};

function given(...argv: string[]): (readonly [string, string])[] {
  return [...splitArguments(argv, flags).given];
}

describe('splitArguments', () => {
  test('accepts a value after a space, after an equals sign, and directly after a short flag', () => {
    for (const words of [['-o', 'json'], ['-ojson'], ['-o=json'], ['--output', 'json'], ['--output=json']]) {
      expect(given(...words)).toEqual([['output', 'json']]);
    }
  });
  test('accepts several short boolean flags in one argument', () => {
    expect(given('-it')).toEqual([
      ['stdin', 'true'],
      ['tty', 'true'],
    ]);
    expect(given('-ito', 'yaml')).toEqual([
      ['stdin', 'true'],
      ['tty', 'true'],
      ['output', 'yaml'],
    ]);
  });
  test('accepts false for a boolean flag, and does not use the next argument as its value', () => {
    expect(splitArguments(['--watch=false', '--watch', 'pods'], flags)).toEqual({
      given: [
        ['watch', 'false'],
        ['watch', 'true'],
      ],
      operands: ['pods'],
      operandsBeforeDash: -1,
    });
  });
  test("uses the flag's default for a flag without a value", () => {
    expect(given('--dry-run')).toEqual([['dry-run', 'unchanged']]);
    expect(given('--dry-run=server')).toEqual([['dry-run', 'server']]);
  });
  test('does not parse arguments after --', () => {
    expect(splitArguments(['web', '--', 'ls', '-l', '--', 'x'], flags)).toEqual({
      given: [],
      operands: ['web', 'ls', '-l', '--', 'x'],
      operandsBeforeDash: 1,
    });
  });
  test('accepts - as an argument and as a value', () => {
    expect(splitArguments(['-f', '-', '-'], flags)).toMatchObject({ given: [['filename', '-']], operands: ['-'] });
  });
  test("rejects unknown flags with pflag's messages", () => {
    expect(() => given('--nope')).toThrow('unknown flag: --nope');
    expect(() => given('-iz')).toThrow("unknown shorthand flag: 'z' in -iz");
    expect(() => given('--output')).toThrow('flag needs an argument: --output');
    expect(() => given('-o')).toThrow("flag needs an argument: 'o' in -o");
  });
});

test('firstOperand skips flags and their values', () => {
  expect(firstOperand(['-o', 'x', '-i', 'get', 'pods'], flags)).toBe(3);
  expect(firstOperand(['--output=x'], flags)).toBe(1);
});

test('parseFlagValue converts values and collects lists', () => {
  expect(parseFlagValue('filename', flags.filename, 'a,b', ['x'])).toEqual(['x', 'a', 'b']);
  expect(parseFlagValue('watch', flags.watch, 'T', undefined)).toBe(true);
  expect(parseFlagValue('timeout', flags.timeout, '1m30s', undefined)).toBe(90_000);
  expect(() => parseFlagValue('watch', flags.watch, 'yes', undefined)).toThrow(
    'invalid argument "yes" for "--watch" flag',
  );
});
