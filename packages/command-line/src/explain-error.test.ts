import { expect, test } from 'vitest';
import { alreadyExists, invalid, notFound, unauthorized } from '@wherry/apimachinery';
import { CliError, MultipleErrors, SilentExit, UsageError, addSourceToError } from './errors.ts';
import { explainError, explainOwnError } from './explain-error.ts';

const pods = { group: '', resource: 'pods' };
const messageOf = (error: unknown): string => explainError(error, 'wherry get').text;

test('an error of the server is printed with its reason', () => {
  expect(messageOf(notFound(pods, 'x'))).toBe('Error from server (NotFound): pods "x" not found\n');
  expect(messageOf(unauthorized('Unauthorized'))).toBe('error: You must be logged in to the server (Unauthorized)\n');
});

test('an "Invalid" error is printed with one line per field', () => {
  const error = (field: string) => ({ type: 'FieldValueRequired' as const, field, detail: '', badValue: '' });
  const pod = { group: '', kind: 'Pod' };
  expect(messageOf(invalid(pod, 'x', [error('spec.a')]))).toBe('The Pod "x" is invalid: spec.a: Required value\n');
  expect(messageOf(invalid(pod, 'x', [error('spec.a'), error('spec.b')]))).toBe(
    'The Pod "x" is invalid: \n* spec.a: Required value\n* spec.b: Required value\n',
  );
});

test('several errors are printed on separate lines, and the exit code is 1', () => {
  const error = new MultipleErrors([notFound(pods, 'a'), new CliError('b')]);
  expect(explainError(error, '')).toEqual({
    text: 'Error from server (NotFound): pods "a" not found\nb\n',
    exitCode: 1,
  });
});

test('an invalid command line refers to the help', () => {
  expect(messageOf(new UsageError('unknown flag: --x'))).toBe(
    "error: unknown flag: --x\nSee 'wherry get --help' for usage.\n",
  );
});

test('a silent exit prints nothing and keeps its exit code', () => {
  expect(explainError(new SilentExit(3), '')).toEqual({ text: '', exitCode: 3 });
});

test('an error contains the file that caused it', () => {
  expect(messageOf(addSourceToError(alreadyExists(pods, 'x'), 'creating', 'a.yaml'))).toBe(
    'Error from server (AlreadyExists): error when creating "a.yaml": pods "x" already exists\n',
  );
});

test("a refused connection is reported with the server's address", () => {
  const cause = Object.assign(new Error('connect'), { code: 'ECONNREFUSED', address: '127.0.0.1', port: 6443 });
  expect(messageOf(new Error('fetch failed', { cause }))).toBe(
    'The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?\n',
  );
});

test.each([new TypeError('sources is not iterable'), new ReferenceError('x is not defined'), 'a text'])(
  'an unexpected exception is called a bug: %s',
  (error) => {
    for (const text of [messageOf(error), explainOwnError(error)]) {
      expect(text).toMatch(/^error: this is a bug of Wherry\. Please report it/);
      expect(text).toContain(String(error));
    }
  },
);

test('the report of a bug has the place in the program', () => {
  expect(messageOf(new TypeError('a'))).toMatch(/\n {4}at .*explain-error\.test\.ts/);
});

test.each([
  new Error('the disk is too small'),
  new RangeError('the snapshot ends early'),
  new TypeError('fetch failed', { cause: new Error('bad port') }),
])('an expected failure is not called a bug: %s', (error) => {
  expect(messageOf(error)).not.toContain('bug');
});

test('a system error becomes a sentence in each kind of error', () => {
  const message = "ENOENT: no such file or directory, stat '/a'";
  const sentence = 'cannot access /a: no such file or directory. Check the path\n';
  for (const error of [new Error(message), new CliError(message), new Error('outer', { cause: new Error(message) })])
    expect(messageOf(error)).toBe(`error: ${sentence}`);
  expect(messageOf(new MultipleErrors([new CliError(message), new CliError('b')]))).toBe(`${sentence}b\n`);
});
