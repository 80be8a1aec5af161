import { test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { resetHomes, startLine } from '../accounts.ts';
import { tryCommands } from '../try-commands.ts';

test('all commands work or refuse well on the cluster of play', async () => {
  await resetHomes();
  const play = startLine('user', 'wherry play -f manifests');
  try {
    const kubeconfig = await eventually('play prints its kubeconfig', () => {
      const path = /KUBECONFIG=(\S+)\s/.exec(play.output)?.[1];
      if (path === undefined) throw new Error(play.output);
      return path;
    });
    await tryCommands({ name: 'play', hasRealCluster: false, kubeconfig, env: { KUBECONFIG: kubeconfig } });
  } finally {
    await play.outcome({ totalMs: 0 });
  }
});
