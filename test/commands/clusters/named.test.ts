import { test } from 'vitest';
import { homeOf, resetHomes } from '../accounts.ts';
import { tryCommands } from '../try-commands.ts';

test('all commands work or refuse well on a named cluster', async () => {
  await resetHomes();
  await tryCommands(
    { name: 'named', hasRealCluster: true, clusterName: 'dev', kubeconfig: `${homeOf('user')}/.kube/config` },
    { create: 'wherry up --name dev --nodes 2', remove: 'wherry down --name dev' },
  );
});
