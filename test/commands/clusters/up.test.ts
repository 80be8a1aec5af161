import { test } from 'vitest';
import { resetHomes } from '../accounts.ts';
import { tryCommands } from '../try-commands.ts';

test('all commands work or refuse well on the cluster of up', async () => {
  await resetHomes();
  await tryCommands(
    { name: 'up', hasRealCluster: true, kubeconfig: '/etc/wherry/admin.kubeconfig' },
    { create: 'wherry up', remove: 'wherry down' },
  );
});
