import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { warmCompileCache } from '../../../apps/wherry/src/daemons/compile-cache.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';

/**
 * Fills Node's compile cache as `wherry up` does. Otherwise the memory of a daemon would depend on whether it has run from this
 * checkout before.
 */
export async function fillCompileCache(daemonNames: readonly string[]): Promise<void> {
  const components = daemonNames.map((name) => ({ name, args: [], health: { url: '', path: '' } }));
  const remark = await warmCompileCache(clusterPaths(join(tmpdir(), 'no-cluster')), components);
  if (remark !== undefined) throw new Error(`the compile cache is ${remark}`);
}
