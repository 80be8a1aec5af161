import { expect, test } from 'vitest';
import { folderOf, startReportedVolumes } from '../../harness/control-plane/reported-volumes.ts';
import { openPage, runDashboard, startBrowser } from '../../harness/open-page.ts';

test('a claim shows its disk usage, and a volume of a simulated node shows why it has none', async () => {
  await using cluster = await startReportedVolumes();
  await cluster.addNode('real', [folderOf('db')]);
  await cluster.addNode('play', [], { nodeInfo: { containerRuntimeVersion: 'simulated://1' } });
  await cluster.addClaim('db', 'real');
  await cluster.addClaim('demo', 'play');
  await using server = await runDashboard(cluster.kubeconfig);
  await using browser = await startBrowser();
  const usageAt = async (path: string): Promise<string> => {
    const { page, errors } = await openPage(browser, server, `/objects/core/v1/${path}`);
    const text = await page.getByRole('table', { name: 'Disk usage' }).innerText();
    expect(errors).toEqual([]);
    return text;
  };
  expect(await usageAt('persistentvolumeclaims/default/db')).toMatch(/^Used\s+512Mi\s+Free on the disk\s+40Gi/);
  expect(await usageAt('persistentvolumes/-/demo')).toContain('simulated nodes have no disks');
});
