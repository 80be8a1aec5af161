import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '@wherry/store';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';
import { wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { startTestApiserver } from '../../harness/control-plane/cluster-fixture.ts';

export interface Restored extends AsyncDisposable {
  /** Path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
}

/**
 * Starts an apiserver of this version with the data of a backup. There are no controllers that could change the
 * objects.
 */
export async function startRestored(backup: string, folder: string): Promise<Restored> {
  mkdirSync(folder);
  const path = join(folder, 'data');
  await ok(wherry, ['etcd', 'snapshot', 'restore', backup, `--data-dir=${path}`]);
  const storage = await openStore({ path });
  const { config, close } = await startTestApiserver({ storage });
  const kubeconfig = await writeKubeconfig(join(folder, 'kubeconfig'), config);
  return {
    kubeconfig,
    [Symbol.asyncDispose]: async () => {
      await close();
      await storage[Symbol.asyncDispose]();
    },
  };
}
