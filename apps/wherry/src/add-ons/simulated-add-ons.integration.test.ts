import { join } from 'node:path';
import { deployments } from '@wherry/api';
import { startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { expect, test } from 'vitest';
import { runCommand } from '../testing/run-command.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';

test('a simulated cluster shows its add-ons as simulated, and refuses those that need real pods', async () => {
  await using cluster = await startCluster({ nodes: 1, realistic: true });
  const folder = temporaryFolder();
  const env = { KUBECONFIG: await cluster.writeKubeconfig(join(folder, 'config')) };
  const addon = (...args: string[]) => runCommand(['addon', ...args], { folder, env });

  const { out } = await addon('list');
  expect(out.match(/^\S+(?=.* simulated$)/gm)).toEqual(['dns', 'storage', 'metrics', 'load-balancer']);
  expect(await addon('enable', 'dns')).toMatchObject({ code: 0, out: 'add-on dns is simulated, and already works\n' });
  expect(await addon('enable', 'dashboard')).toMatchObject({
    code: 1,
    err: expect.stringContaining('needs real pods'),
  });
  expect(await addon('disable', 'dns')).toMatchObject({ code: 1, err: expect.stringContaining('cannot be disabled') });
  expect((await cluster.client.resource(deployments).list()).items).toEqual([]);
});
