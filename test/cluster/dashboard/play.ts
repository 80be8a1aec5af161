import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { openWindow, startBrowser, type OpenPage } from '../../harness/open-page.ts';

/** The shell command that runs Wherry, such as `npx --offline wherry`. */
const wherry =
  process.env['WHERRY_COMMAND'] ?? `'${fileURLToPath(new URL('../../../apps/wherry/bin/wherry', import.meta.url))}'`;

/** Runs lines of a shell in which `kubectl` is Wherry's command line. @returns their output */
export type Shell = (script: string) => Promise<string>;

export interface Play extends OpenPage, AsyncDisposable {
  readonly browser: Browser;
  readonly kubeconfig: string;
  readonly shell: Shell;
}

/** Runs `wherry play`, and opens the address of its dashboard in a browser. */
export async function startPlay(...flags: string[]): Promise<Play> {
  await using resources = new AsyncDisposableStack();
  // The process group also reaches the children of commands such as npx.
  const child = spawn('sh', ['-c', `${wherry} play --json --no-browser "$@"`, 'sh', ...flags], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  const closed = once(child, 'close');
  resources.defer(async () => {
    if (child.exitCode === null) process.kill(-child.pid!);
    await closed;
  });
  const [line] = (await Promise.race([once(createInterface({ input: child.stdout }), 'line'), closed])) as [unknown];
  if (typeof line !== 'string') throw new Error(`wherry play ended with code ${String(line)}`);
  const { kubeconfig, dashboard } = JSON.parse(line) as { kubeconfig: string; dashboard: string };
  const browser = await startBrowser();
  resources.defer(() => browser.close());
  const opened = await openWindow(browser, dashboard, { viewport: { width: 1024, height: 700 } });
  await opened.page.getByRole('heading', { level: 1 }).waitFor();
  const active = resources.move();
  return {
    ...opened,
    browser,
    kubeconfig,
    shell: shellFor(kubeconfig),
    [Symbol.asyncDispose]: () => active.disposeAsync(),
  };
}

export function shellFor(kubeconfig: string): Shell {
  const kubectl = `kubectl() { ${wherry} --kubeconfig='${kubeconfig}' "$@"; }`;
  return async (script) => (await promisify(execFile)('sh', ['-ec', `${kubectl}\n${script}`])).stdout;
}

/** Opens another view without loading the page again, as a link does. */
export async function show(page: Page, path: string): Promise<void> {
  await page.getByRole('main').waitFor();
  await page.evaluate(
    `history.pushState(null, '', ${JSON.stringify(path)}); dispatchEvent(new Event('popstate')); scrollTo(0, 0)`,
  );
}
