import { expect, test } from 'vitest';
import type { CommandEntry } from './command.ts';
import { withTypedName } from './help.ts';
import type { Io } from './io.ts';

const entries = ['up', 'node', 'init'].map((name) => ({ name }) as CommandEntry);
const onNode = 'wherry node exec a-1 -- wherry';

test.each([
  ['bin/wherry', 'run "wherry up" or sudo wherry up', 'run "bin/wherry up" or sudo bin/wherry up'],
  ['sudo wherry', 'run "wherry up" or sudo wherry up', 'run "sudo wherry up" or sudo wherry up'],
  ['sudo bin/wherry', 'sudo wherry up', 'sudo bin/wherry up'],
  ['sudo env "PATH=$PATH" wherry', 'run "wherry up"', `run 'sudo env "PATH=$PATH" wherry up'`],
  ['npx --offline wherry', 'sudo npx --offline wherry up', 'sudo npx --offline wherry up'],
  ['bin/wherry', `${onNode} up`, `bin/${onNode} up`],
  [onNode, `wherry up, or ${onNode} up`, `${onNode} up, or ${onNode} up`],
  ['bin/wherry', 'wherry runs a cluster of "wherry init"', 'wherry runs a cluster of "wherry init"'],
])('with the typed name %s, the text "%s" has commands that work', (typedName, text, expected) => {
  expect(withTypedName(text, entries, { typedName } as Io)).toBe(expected);
});
