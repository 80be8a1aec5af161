import { expect, test } from 'vitest';
import { refused, succeeded } from './example-commands.ts';
import { judgeLeftovers, judgeOutcome, type Outcome } from './outcome.ts';

const rulesOf = (outcome: Outcome) => judgeOutcome(outcome).map(({ rule }) => rule);

test.for([
  'error: sources is not iterable',
  'TypeError: a',
  'error: a.b is not a function',
  'the node undefined is ready',
  'name: [object Object]',
  '    at mkdirSync (node:fs:1410:26)',
  'This is a bug of Wherry.',
])('%j is a JavaScript error, even after a success', (output) => {
  expect(rulesOf(succeeded(output))).toEqual(['JavaScript error']);
});

test.for(["error: EACCES: permission denied, open 'a'", 'the dashboard ended: listen EADDRINUSE'])(
  '%j is a system error',
  (message) => expect(rulesOf(refused(message))).toEqual(['system error']),
);

test('sentences and the headers of tables are no faults', () => {
  expect(rulesOf(refused('ENDPOINT   EXPIRES\nerror: cannot read a: no such file or directory'))).toEqual([]);
});

test('a command must print something before Ctrl+C, and end after it', () => {
  expect(rulesOf({ ...succeeded('ready'), end: 'interrupted' })).toEqual([]);
  expect(rulesOf({ ...succeeded('stopped'), end: 'interrupted', wasSilent: true })).toEqual(['silent hang']);
  expect(rulesOf({ ...succeeded('ready'), end: 'killed' })).toEqual(['ignores Ctrl+C']);
});

test('only a refusal must leave nothing behind', () => {
  const added = ['Secret kube-system/bootstrap-token-abcdef'];
  expect(judgeLeftovers(refused('error: no'), added)).toMatchObject([{ rule: 'leaves something behind' }]);
  expect(judgeLeftovers(refused('error: no'), [])).toEqual([]);
  expect(judgeLeftovers(succeeded(), added)).toEqual([]);
  expect(judgeLeftovers({ ...refused('stopped'), end: 'interrupted' }, added)).toEqual([]);
});
