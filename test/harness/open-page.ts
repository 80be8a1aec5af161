import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { createLogger } from '@wherry/daemon';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { startCluster, type Cluster } from './control-plane/simulated-cluster.ts';

/** On a busy machine, pages need much longer than usual. Tests have limits of their own. */
const actionMs = 50_000;
/** The bundled program that the suites build, because its page opens faster, or the sources. */
const program =
  process.env['WHERRY_DASHBOARD'] ?? fileURLToPath(new URL('../../apps/dashboard/src/main.ts', import.meta.url));

export interface DashboardFixture extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly browser: Browser;
  /** Opens a view in a window of its own. */
  open(path: string, options?: BrowserContextOptions): Promise<OpenPage>;
}

export interface OpenPage {
  readonly page: Page;
  /** Errors of scripts, and messages of the console that report one. */
  readonly errors: string[];
}

/** Starts a cluster with simulated nodes, its dashboard and a browser. */
export async function startDashboard(options: Parameters<typeof startCluster>[0]): Promise<DashboardFixture> {
  await using resources = new AsyncDisposableStack();
  // Unexpected errors of the apiserver appear in the output of the tests.
  const log = createLogger('cluster');
  log.level = 'error';
  const cluster = resources.use(await startCluster({ log, ...options }));
  const server = resources.use(await runDashboard(await cluster.writeKubeconfig()));
  const browser = await startBrowser();
  resources.defer(() => browser.close());
  const active = resources.move();
  return {
    cluster,
    browser,
    open: (path, contextOptions) => openPage(browser, server, path, contextOptions),
    [Symbol.asyncDispose]: () => active.disposeAsync(),
  };
}

/** Opens a view in a window of its own, until the end of the test. */
export async function openPage(
  browser: Browser,
  server: DashboardProcess,
  path: string,
  options: BrowserContextOptions = {},
): Promise<OpenPage> {
  const opened = await openWindow(browser, await server.addressOf(path), options);
  // Open pages follow the cluster, and would slow the next test down.
  onTestFinished(() => opened.page.context().close());
  return opened;
}

export async function openWindow(browser: Browser, address: string, options: BrowserContextOptions): Promise<OpenPage> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  context.setDefaultTimeout(actionMs);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(`${message.text()} ${message.location().url}`);
  });
  await page.goto(address);
  return { page, errors };
}

/** Waits until the page has rendered its current state. */
export async function nextFrame(page: Page): Promise<void> {
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
}

export interface DashboardProcess extends AsyncDisposable {
  /** Returns the address of a view, with a token that the program has printed. Open it before you ask for another. */
  addressOf(path: string): Promise<string>;
}

/** Starts the dashboard's program on a free port. */
export async function runDashboard(kubeconfig: string, ...flags: string[]): Promise<DashboardProcess> {
  const child = spawn(process.execPath, [program, `--kubeconfig=${kubeconfig}`, '--port=0', ...flags], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const failed = ended.then(([code]) => {
    throw new Error(`the dashboard ended with code ${String(code)}`);
  });
  const readAddress = async (): Promise<URL> => {
    const { done, value } = await lines.next();
    return done ? await failed : new URL(value);
  };
  failed.catch(() => undefined);
  let unused: URL | undefined = await readAddress();
  return {
    async addressOf(path) {
      const printed = unused ?? (await readAddress());
      const token = printed.searchParams.get('token');
      const address = new URL(path, printed);
      if (token === null) return address.href;
      unused = undefined;
      address.searchParams.set('token', token);
      return address.href;
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
    },
  };
}

/** Starts the Chromium of the system. WHERRY_CHROMIUM names another one. */
export function startBrowser(): Promise<Browser> {
  // Chrome comes first, because Ubuntu's Chromium is a snap, which does not start in a sandbox.
  const executablePath =
    process.env['WHERRY_CHROMIUM'] ?? ['/usr/bin/google-chrome'].find(existsSync) ?? '/usr/bin/chromium';
  // The tests run as root, where the sandbox of Chromium does not work.
  return chromium.launch({ executablePath, args: ['--no-sandbox'] });
}
