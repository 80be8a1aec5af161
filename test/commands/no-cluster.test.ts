import { test } from 'vitest';
import { resetHomes } from './accounts.ts';
import { tryCommands } from './try-commands.ts';

test('all commands work or refuse well without a cluster', async () => {
  await resetHomes();
  await tryCommands({ name: 'no-cluster', hasRealCluster: false });
});
