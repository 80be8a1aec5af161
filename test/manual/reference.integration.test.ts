import { expect, test } from 'vitest';
import { commandReference, daemonReference } from './reference.ts';

/** Loads the modules of all commands. */
const timeoutMs = 300_000;

test('docs/commands.md has all commands and their flags', { timeout: timeoutMs }, async () => {
  await expect(await commandReference()).toMatchFileSnapshot('../../docs/commands.md');
});

test('docs/daemon-flags.md has all flags of the daemons', async () => {
  await expect(daemonReference()).toMatchFileSnapshot('../../docs/daemon-flags.md');
});
