import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { exampleLesson } from '../../harness/example-lesson.ts';
import { down, get, up } from '../../harness/hosts/one-host.ts';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { openLessonFile, repeatedExercises, solveExercise, takeTour } from './lessons.ts';
import { type DashboardProcess, openPage, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { shellFor } from './play.ts';

const kubeconfig = join(homedir(), '.kube/config');

let browser: Browser;
let dashboard: DashboardProcess;

const resources = new AsyncDisposableStack();

beforeAll(async () => {
  resources.defer(() => down());
  await up();
  // Chromium cancels its requests when the host gets a new network interface, as it does for each pod of an add-on.
  await ok(kubectl, ['wait', 'deployments', '--all', '-A', '--for=condition=Available', '--timeout=100s']);
  dashboard = resources.use(await runDashboard(kubeconfig));
  browser = await startBrowser();
  resources.defer(() => browser.close());
}, 400_000);
afterAll(() => resources.disposeAsync());

const open = async (path: string): Promise<Page> => (await openPage(browser, dashboard, path)).page;

/** Waits until the pods of the last lesson are gone, because their network interfaces also cancel Chromium's requests. */
const removeLessons = (): Promise<string> =>
  ok(kubectl, ['delete', 'namespaces', '--selector=dashboard.wherry.io/lesson', '--timeout=100s']);

test('the tour shows the messages up to those of kube-proxy', async () => {
  expect(await takeTour(await open('/'))).toEqual(
    expect.arrayContaining(['The pod is ready', 'Traffic finds the pod']),
  );
});

test.for(repeatedExercises)('the solution of "%s" repairs the fault', async (title) => {
  await removeLessons();
  await solveExercise(await open('/exercises'), title, shellFor(kubeconfig));
});

test('a lesson from a file does not start', async () => {
  await removeLessons();
  const page = await open('/lessons');
  await openLessonFile(page, exampleLesson);
  await page.getByRole('alert').getByText('Needs the simulated cluster').waitFor();
  expect(await ok(kubectl, ['get', 'namespaces'])).not.toContain('exercise-');
});

test('the kernel has the rules that the picture shows for a Service', async () => {
  await removeLessons();
  const page = await open('/picture?view=application&namespace=kube-system');
  await page.getByText('Real nodes report no connections').waitFor();
  await page.getByRole('button', { name: "kube-proxy's rules for Service kube-dns" }).click();
  await page.getByText('-j DNAT').first().waitFor();
  const shown = await page.locator('.application-rules pre code').allTextContents();
  // iptables-save has its own order of options, so only the chain and the target are compared.
  const outline = (rule: string): string => rule.replace(/^(-A \S+) .*?(-j .*)$/, '$1 $2');
  await eventually(async () => {
    const installed = (await ok('iptables-save', ['-t', 'nat'])).split('\n');
    expect(installed.map(outline)).toEqual(expect.arrayContaining(shown.map(outline)));
  });
});

test('the picture shows a rollout, and the pods have logs and a shell', async () => {
  await removeLessons();
  const page = await open('/picture');
  await page.locator('[data-node]').first().waitFor();
  await page.locator('[data-component="host"]').waitFor();
  expect(await page.getByText(/system:anonymous|simulated/).count()).toBe(0);
  await ok(kubectl, ['create', 'deployment', 'shop', '--image=wherry/demo:1']);
  await page.getByRole('button', { name: /^Pod shop-.*: ready$/ }).waitFor();
  await page
    .locator('.picture-feed')
    .getByText(/^The scheduler chose \S+ for pod shop-/)
    .waitFor();

  const { items } = await get<{ items: { metadata: { name: string } }[] }>('pods', '-l', 'app=shop');
  const pod = `/objects/core/v1/pods/default/${items[0]!.metadata.name}`;
  const logs = await open(`${pod}?tab=logs`);
  await logs.locator('.log-row').first().waitFor();

  const shell = await open(`${pod}?tab=shell`);
  const screen = shell.locator('.xterm-rows');
  await screen.getByText(/[#$]/).first().waitFor();
  await shell.keyboard.type('hostname && exit 3\n');
  await shell.getByText('The shell has ended with exit code 3.').waitFor();
  expect((await screen.textContent())!.replaceAll(/\s/g, '')).toContain(items[0]!.metadata.name);
  await ok(kubectl, ['delete', 'deployment/shop']);
  // The program ignores the request to stop, and has 30 seconds by default.
  await ok(kubectl, ['delete', 'pod', '-l', 'app=shop', '--grace-period=1']);
  await page.locator('.picture-pod[aria-label^="Pod shop-"]').waitFor({ state: 'detached' });
});
