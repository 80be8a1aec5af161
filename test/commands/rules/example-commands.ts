// Commands and outcomes for the tests of the rules.
import { bool, string } from '@wherry/command-line';
import { type Call, type Command, commandsOf, parseCall } from './command-line.ts';
import type { Outcome } from './outcome.ts';

const plain = { summary: '', usage: '', flags: {} };

export const exampleCommands: readonly Command[] = commandsOf([
  { ...plain, name: 'down', flags: { name: string(''), 'dry-run': bool('') } },
  { ...plain, name: 'status' },
  { ...plain, name: 'node', subcommands: [{ ...plain, name: 'exec' }] },
]);

export function callOf(line: string): Call {
  return parseCall(line, exampleCommands);
}

export function succeeded(output = ''): Outcome {
  return { code: 0, output, stderr: '', end: 'by itself', wasSilent: false };
}

export function refused(message: string): Outcome {
  return { ...succeeded(message), code: 1, stderr: message };
}
