import { pods } from '@wherry/api';
import { startCluster } from '@wherry/standalone';
import { openWindow, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { compareCost, median, type Table } from '../report.ts';

const link = '.kinds a[href^="/objects/core/v1/pods"]';
const clickAndWait = `(async () => {
  const start = performance.now();
  document.querySelector('${link}').click();
  while (document.querySelector('[role=cell]') === null) await new Promise(requestAnimationFrame);
  return performance.now() - start;
})()`;

/** Measures the time from a click on a kind to the first rows of its list, in Chromium. */
export async function dashboard(): Promise<Table> {
  await using cluster = await startCluster({ nodes: 0, controllers: false, scheduler: false });
  await using server = await runDashboard(await cluster.writeKubeconfig());
  await using browser = await startBrowser();
  const spec = { containers: [{ name: 'web', image: 'web:1' }] };
  let created = 0;
  const measure = async (count: number): Promise<number> => {
    for (; created < count; created++)
      await cluster.client.resource(pods).create({ metadata: { name: `pod-${created}`, namespace: 'default' }, spec });
    const times: number[] = [];
    while (times.length < 3) {
      const { page } = await openWindow(browser, await server.addressOf('/kinds?search=pod'), {});
      await page.locator(link).first().waitFor();
      times.push(await page.evaluate<number>(clickAndWait));
      await page.context().close();
    }
    return median(times);
  };
  const few = await measure(100);
  const rows = [['First rows of the list', ...compareCost(await measure(10_000), few)]];
  return { header: ['Dashboard', '10,000 pods', '100 pods', 'ratio'], rows };
}
