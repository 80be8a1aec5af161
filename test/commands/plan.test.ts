import { expect, test } from 'vitest';
import { commands, examples, plan, staleExceptions } from './plan.ts';
import { flagError, parseCall } from './rules/command-line.ts';

test('every example names a command, and has only its flags', () => {
  const errors = examples.flatMap((line) => {
    const call = parseCall(line, commands);
    const error = commands.some(({ name }) => name === call.name) ? flagError(call) : 'unknown command';
    return error === undefined ? [] : [`${line}: ${error}`];
  });
  expect(errors).toEqual([]);
});

test('every exception matches a command or an example', () => {
  expect(staleExceptions()).toEqual([]);
});

test.for(['root', 'user'])('%s runs every command without arguments', (account) => {
  const lines = plan().flatMap((step) => (step.account === account ? [step.line] : []));
  expect(commands.filter(({ name }) => !lines.includes(`wherry ${name}`))).toEqual([]);
});
