import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '@wherry/store';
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
  const base64 = (text = ''): string => Buffer.from(text).toString('base64');
  const kubeconfig = join(folder, 'kubeconfig');
  const cluster = { server: config.servers[0], 'certificate-authority-data': base64(config.ca) };
  const user = { 'client-certificate-data': base64(config.cert), 'client-key-data': base64(config.key) };
  const content = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'restored', cluster }],
    users: [{ name: 'restored', user }],
    contexts: [{ name: 'restored', context: { cluster: 'restored', user: 'restored' } }],
    'current-context': 'restored',
  };
  writeFileSync(kubeconfig, JSON.stringify(content), { mode: 0o600 });
  return {
    kubeconfig,
    [Symbol.asyncDispose]: async () => {
      await close();
      await storage[Symbol.asyncDispose]();
    },
  };
}
