import { join } from 'node:path';
import type { Page, Request } from 'playwright-core';
import { faultViews, showView, sizes, startWithFaults, type FaultView } from './fault-views.ts';
import { viewsOfManifest } from './manifest-views.ts';
import { nextFrame, openWindow, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { shellFor, show } from './play.ts';

/** A manifest with faults, for a cluster that already runs. */
export interface BrokenManifest {
  readonly kubeconfig: string;
  readonly manifest: string;
  /** The number of causes that the Overview shows once all faults have appeared. */
  readonly causes: number;
}

/** Writes a picture of every view of faults.yaml, in three sizes. @param names the views; all if it is empty */
export async function shootFaults(folder: string, names: readonly string[]): Promise<void> {
  await using play = await startWithFaults();
  await shootViews(play.page, faultViews, folder, names);
}

/** Applies a manifest, and writes pictures as `shootFaults` does. The objects stay in the cluster. */
export async function shootManifest(folder: string, names: readonly string[], broken: BrokenManifest): Promise<void> {
  const { kubeconfig, manifest, causes } = broken;
  const shell = shellFor(kubeconfig);
  await shell(`kubectl apply -f '${manifest}'`);
  await using dashboard = await runDashboard(kubeconfig);
  await using browser = await startBrowser();
  const { page } = await openWindow(browser, await dashboard.addressOf('/'), { viewport: sizes[0] });
  const name = causes === 1 ? 'One thing needs attention' : `${causes} things need attention`;
  await page.getByRole('heading', { name, exact: true }).waitFor({ timeout: 300_000 });
  await shootViews(page, await viewsOfManifest(shell, manifest), folder, names);
}

async function shootViews(
  page: Page,
  views: readonly FaultView[],
  folder: string,
  names: readonly string[],
): Promise<void> {
  const waitForRequests = followRequests(page);
  const isWanted = (name: string): boolean => names.length === 0 || names.includes(name);
  const click = (name: string) => page.getByRole('button', { name }).click();
  const shoot = async (name: string, fullPage: boolean): Promise<void> => {
    for (const size of sizes) {
      await page.setViewportSize(size);
      await page.evaluate('scrollTo(0, 0)');
      await nextFrame(page);
      const path = join(folder, `${name}-${size.width}.png`);
      await page.screenshot({ path, animations: 'disabled', fullPage: fullPage && size.width < 500 });
      console.log(path);
    }
    await page.setViewportSize(sizes[0]);
  };
  for (const view of views.filter(({ name }) => isWanted(name))) {
    await showView(page, view);
    await waitForRequests();
    await shoot(view.name, view.path.startsWith('/picture'));
  }
  if (isWanted('tour-step')) {
    await show(page, '/tour');
    await click('Start the tour');
    await page.getByText('Step 1 of').waitFor();
    await shoot('tour-step', true);
  }
  if (isWanted('exercise')) {
    await show(page, '/exercises');
    for (const name of ['A pod waits for its disk', 'Give me a hint', 'Another hint', 'Show the solution'])
      await click(name);
    await page.getByText('Not yet.').waitFor();
    await shoot('exercise', true);
  }
}

/** Returns a function that waits until the page has no open request. Watches use WebSockets, and do not count. */
function followRequests(page: Page): () => Promise<void> {
  const open = new Set<Request>();
  page.on('request', (request) => open.add(request));
  page.on('requestfinished', (request) => open.delete(request));
  page.on('requestfailed', (request) => open.delete(request));
  return async () => {
    const deadlineMs = Date.now() + 60_000;
    do {
      if (Date.now() > deadlineMs) throw new Error(`no response for ${[...open].map((one) => one.url()).join(', ')}`);
      await nextFrame(page);
    } while (open.size > 0);
  };
}
