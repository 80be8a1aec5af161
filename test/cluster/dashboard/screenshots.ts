import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { programPath } from '../../harness/programs.ts';
import { shootFaults, shootManifest } from './fault-screenshots.ts';
import { nextFrame, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { servePlayground } from '../../harness/serve-playground.ts';
import { startCluster } from '../../harness/control-plane/simulated-cluster.ts';

const folder = fileURLToPath(new URL('../../../docs/pictures/', import.meta.url));
const size = { width: 1360, height: 790 };
/** All pictures together, so that the README opens at once. */
const maxBytes = 300_000;
const run = promisify(execFile);

interface Shot {
  readonly name: string;
  readonly path: string;
  /** Brings the page into the state to be shown. */
  readonly prepare: (page: Page, kubectl: Kubectl) => Promise<void>;
}

type Kubectl = (...args: string[]) => Promise<unknown>;

/**
 * Shows a rollout at the moment when its second pod reaches a node. On a busy machine, a replay in slow motion needs
 * minutes to get there, so a binary search with the time slider finds the moment.
 */
const rollout =
  (name: string): Shot['prepare'] =>
  async (page, kubectl) => {
    const pods = page.locator(`.picture-node [aria-label^="Pod ${name}-"]`);
    const slider = page.getByRole('slider');
    await kubectl('create', 'deployment', name, '--image=wherry/demo:1', '--replicas=5');
    await page.locator(`.picture-node .ready[aria-label^="Pod ${name}-"]`).nth(4).waitFor();
    await page.getByRole('button', { name: 'Pause' }).click();
    const seek = async (timeMs: number): Promise<void> => {
      await slider.fill(String(timeMs));
      await nextFrame(page);
    };
    const stepMs = Number(await slider.getAttribute('step'));
    let beforeMs = Number(await slider.getAttribute('min'));
    let afterMs = Number(await slider.inputValue());
    while (afterMs - beforeMs > stepMs) {
      const middleMs = beforeMs + Math.floor((afterMs - beforeMs) / stepMs / 2) * stepMs;
      await seek(middleMs);
      if ((await pods.count()) < 2) beforeMs = middleMs;
      else afterMs = middleMs;
    }
    // The messages about that pod are then halfway to their receivers.
    await seek(afterMs + 8 * stepMs);
  };

const shots: readonly Shot[] = [
  { name: 'live-picture', path: '/picture', prepare: rollout('shop') },
  {
    name: 'tour',
    path: '/tour',
    prepare: async (page) => {
      await page.getByRole('button', { name: 'Start the tour' }).click();
      const next = page.getByRole('button', { name: 'Next' });
      for (let step = 1; step < 6; step++) await next.click();
      await page.waitForTimeout(1_200);
    },
  },
];

async function shoot(browser: Browser, address: string, shot: Shot, kubectl: Kubectl): Promise<number> {
  const { name, prepare } = shot;
  const context = await browser.newContext({ viewport: size, deviceScaleFactor: 2 });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  await page.goto(address);
  await page.locator('[data-node]').first().waitFor();
  await prepare(page, kubectl);
  return save(page, name);
}

async function shootPlayground(browser: Browser): Promise<number> {
  using server = await servePlayground();
  const page = await browser.newPage({ viewport: { width: 1440, height: 815 }, deviceScaleFactor: 2 });
  const view = page.frameLocator('iframe');
  await page.goto(`${server.url}#/picture`);
  await view.locator('[data-node]').first().waitFor();
  await page.keyboard.type('kubectl create deployment shop --image=nginx --replicas=5\n');
  await view.locator('.picture-node .ready').nth(4).waitFor();
  await page.keyboard.type('kubectl get pods\nkubectl exec deploy/shop -- curl -s localhost\n');
  await page.keyboard.type('kubectl scale deployment shop --replicas=8\n');
  await view.locator('.picture-node [data-pod]').nth(5).waitFor();
  return save(page, 'playground');
}

async function shootLesson(browser: Browser): Promise<number> {
  using server = await servePlayground();
  const page = await browser.newPage({ viewport: { width: 1440, height: 815 }, deviceScaleFactor: 2 });
  page.setDefaultTimeout(120_000);
  const view = page.frameLocator('iframe');
  await page.goto(`${server.url}#lesson=service`);
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  for (let step = 1; step < 3; step++) {
    await view.getByRole('button', { name: 'Run', exact: true }).click();
    await view.getByRole('button', { name: 'Next step' }).click();
  }
  await view.getByRole('button', { name: 'Run', exact: true }).first().click();
  await page.getByText('Hello from Wherry').waitFor();
  await page.waitForTimeout(3_000);
  return save(page, 'lesson');
}

/** Saves a picture of a page, and closes it. @returns its size in bytes */
async function save(page: Page, name: string): Promise<number> {
  const context = page.context();
  const session = await context.newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 68 });
  const image = Buffer.from(data, 'base64');
  await writeFile(join(folder, `${name}.webp`), image);
  await context.close();
  return image.length;
}

const options = {
  kubeconfig: { type: 'string' },
  faults: { type: 'string' },
  manifest: { type: 'string' },
  causes: { type: 'string' },
} as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
if (values.faults !== undefined) {
  const { faults, kubeconfig, manifest, causes } = values;
  if ((kubeconfig ?? manifest ?? causes) === undefined) await shootFaults(faults, positionals);
  else if (kubeconfig !== undefined && manifest !== undefined && Number(causes) > 0)
    await shootManifest(faults, positionals, { kubeconfig, manifest, causes: Number(causes) });
  else throw new Error('with --faults, specify all of --kubeconfig, --manifest and --causes, or none of them');
  process.exit(0);
}
await using resources = new AsyncDisposableStack();
const pods = () => ({ pull: { afterMs: 900 }, startMs: 400, readyAfterMs: 600 });
const cluster =
  values.kubeconfig === undefined ? resources.use(await startCluster({ nodes: { count: 3, pods } })) : undefined;
const kubeconfig = values.kubeconfig ?? (await cluster!.writeKubeconfig());
const kubectl: Kubectl = (...args) => run(programPath('kubectl-1.36'), [`--kubeconfig=${kubeconfig}`, ...args]);
const dashboard = resources.use(await runDashboard(kubeconfig));
const browser = await startBrowser();
resources.defer(() => browser.close());
await mkdir(folder, { recursive: true });
let total = 0;
for (const shot of shots.filter(({ name }) => positionals.length === 0 || positionals.includes(name))) {
  const bytes = await shoot(browser, await dashboard.addressOf(shot.path), shot, kubectl);
  total += bytes;
  console.log(`docs/pictures/${shot.name}.webp  ${Math.round(bytes / 1_000)} kB`);
}
if (positionals.length === 0 || positionals.includes('playground')) total += await shootPlayground(browser);
if (positionals.length === 0 || positionals.includes('lesson')) total += await shootLesson(browser);
if (total > maxBytes) throw new Error(`the pictures have ${total} bytes, and ${maxBytes} are allowed`);
