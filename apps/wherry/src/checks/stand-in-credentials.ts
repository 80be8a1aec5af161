import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { createCa } from '@wherry/pki';
import { certificateUser, writeKubeconfig } from '../host/kubeconfigs/kubeconfigs.ts';
import { clusterPaths } from '../host/paths.ts';

export interface StandInCredentials extends Disposable {
  /** Returns a flag with the stand-in for its file, or the same flag if it names no such file. */
  replace(flag: string): string;
}

/**
 * Creates a temporary certificate, key and kubeconfig that no cluster trusts. With them, daemons can check their other
 * flags before a command has created or repaired the files of the host.
 * @param ownFlags the flags that Wherry sets itself; only their files are replaced
 */
export async function createStandInCredentials(ownFlags: readonly string[]): Promise<StandInCredentials> {
  const pair = await createCa('stand-in');
  const folder = mkdtempSync(join(tmpdir(), 'wherry-check-'));
  const texts = { crt: pair.cert, key: pair.key, pub: pair.key };
  for (const [ending, text] of Object.entries(texts)) writeFileSync(join(folder, `stand-in.${ending}`), text);
  writeKubeconfig(clusterPaths(folder), 'stand-in', pair.cert, ['https://localhost'], certificateUser(pair));
  const files = new Set(ownFlags.flatMap((flag) => /=(\/.*\.(?:crt|key|pub|kubeconfig))$/.exec(flag)?.[1] ?? []));
  return {
    replace: (flag) =>
      flag.replace(/(?<==).*/, (path) => (files.has(path) ? join(folder, `stand-in${extname(path)}`) : path)),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}
