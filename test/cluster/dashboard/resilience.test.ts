import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { expect, test } from 'vitest';
import { startCluster, type Cluster } from '../../harness/control-plane/simulated-cluster.ts';
import { openPage, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';

test('a page that is open during a restart of the apiserver says so, and goes on', async () => {
  await using resources = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'wherry-dashboard-'));
  resources.defer(() => rm(folder, { recursive: true, force: true }));
  const store = { path: join(folder, 'store') };
  const first = await startCluster({ store });
  const port = Number(new URL(first.url).port);
  const kubeconfig = join(folder, 'kubeconfig');
  // A certificate is still valid after the restart, and a token is not.
  await writeKubeconfig(kubeconfig, await first.clientConfig('admin', ['system:masters']));
  const create = (cluster: Cluster, name: string) =>
    cluster.client.resource(configMaps).create({ metadata: { name, namespace: 'default' } });
  await create(first, 'before');
  const server = resources.use(await runDashboard(kubeconfig));
  const browser = await startBrowser();
  resources.defer(() => browser.close());
  const { page } = await openPage(browser, server, '/objects/core/v1/configmaps');
  await page.getByRole('link', { name: 'before' }).waitFor();
  await first.stop();
  await page.getByText('No connection to the cluster.').waitFor();
  expect(await page.getByRole('link', { name: 'before' }).isVisible()).toBe(true);
  const second = resources.use(await startCluster({ store, port }));
  await create(second, 'after');
  await page.getByRole('link', { name: 'after' }).waitFor();
  await page.getByText('No connection to the cluster.').waitFor({ state: 'detached' });
});
