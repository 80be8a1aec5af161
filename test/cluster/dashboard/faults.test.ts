import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { faultViews, showView, sizes, startWithFaults } from './fault-views.ts';
import { solveExercise } from './lessons.ts';
import { openPage, runDashboard, type DashboardProcess } from '../../harness/open-page.ts';
import { shellFor, show, type Play } from './play.ts';

let play: Play;
beforeAll(async () => {
  play = await startWithFaults();
});
afterAll(() => play[Symbol.asyncDispose]());

/** Returns the texts of ages, states, pods and commands that their boxes cut off, and the excess width of the page. */
const findCut = `[
  ...[...document.querySelectorAll('.table-row > div:has(time), .table .state, .picture-pod, .picture-card, .kubectl-hint code')]
    .filter((box) => box.scrollWidth > box.clientWidth + 1 || box.scrollHeight > box.clientHeight + 4)
    .map((box) => box.textContent),
  ...[...document.querySelectorAll('.cm-scroller')].filter((box) => box.scrollWidth > box.clientWidth + 1).map(() => 'YAML'),
  ...(document.documentElement.scrollWidth > innerWidth ? ['the page is too wide'] : []),
]`;

test.for(sizes)(
  'at $width pixels, every view shows its facts uncut, and that nodes are simulated',
  { timeout: 300_000 },
  async (size) => {
    const { page, errors } = play;
    await page.setViewportSize(size);
    for (const view of faultViews) {
      await showView(page, view);
      await page.getByText('Nodes are simulated').waitFor();
      expect.soft(await page.evaluate(findCut), view.name).toEqual([]);
    }
    expect(errors.splice(0)).toEqual([]);
  },
);

test('the Overview has one row for each cause, and the details have the same', async () => {
  const { page } = play;
  await show(page, '/');
  const rows = page.locator('.finding');
  await rows.nth(5).waitFor();
  for (const name of ['ledger', 'forecast', 'tickets', 'radio', 'departures', 'archive'])
    expect(await rows.filter({ has: page.getByRole('link', { name }) }).count(), name).toBe(1);
  await page.getByRole('link', { name: /^Services \d+ 1 not well/ }).waitFor();
  await rows.getByRole('link', { name: 'Deployment ledger' }).click();
  await page.getByRole('heading', { name: 'ledger' }).waitFor();
  await rows.getByText('cannot open /etc/ledger.conf').first().waitFor();
  expect(await rows.count()).toBe(1);
});

test('a list shows that its diagnosis is not done, and names a pod that is not ready', async () => {
  await using dashboard = await runDashboard(play.kubeconfig);
  const { page } = await openPage(play.browser, dashboard, '/none', { viewport: sizes[2] });
  const { promise: isReleased, resolve: release } = Promise.withResolvers<void>();
  await page.route(/\/endpointslices/, (route) => isReleased.then(() => route.continue()));
  await show(page, '/objects/core/v1/services');
  await page.getByText('Checking …').waitFor();
  release();
  await page.getByText('SelectorMatchesNothing').waitFor();
  expect(await page.getByText('Checking …').count()).toBe(0);
  await show(page, '/objects/core/v1/pods');
  await page.getByRole('row', { name: 'radio Not ready' }).waitFor();
});

test('the picture shows pods with faults in red, and the old pods of a rollout', async () => {
  const { page, shell } = play;
  await show(page, '/picture');
  await page.locator('.picture-pod.failed').nth(5).waitFor();
  await page.getByRole('button', { name: /^Pod forecast-.*: Unschedulable$/ }).waitFor();
  await shell(`kubectl create deployment tug --image=tug:1 && kubectl rollout status deployment/tug
    kubectl patch deployment tug -p '{"spec":{"template":{"spec":{"nodeSelector":{"disk":"none"}}}}}'`);
  await page.getByRole('button', { name: /^Pod tug-.*, old version: ready$/ }).waitFor();
  await shell('kubectl delete deployment tug');
});

describe('a user with one namespace', () => {
  const resources = new AsyncDisposableStack();
  let server: DashboardProcess;
  let kubeconfig: string;
  beforeAll(async () => {
    await show(play.page, '/none');
    const folder = await mkdtemp(join(tmpdir(), 'wherry-dashboard-'));
    resources.defer(() => rm(folder, { recursive: true }));
    kubeconfig = join(folder, 'config');
    await writeFile(kubeconfig, await readFile(play.kubeconfig));
    await shellFor(kubeconfig)(`kubectl config set-credentials pilot --token="$(kubectl -n harbour create token pilot)"
      kubectl config set-context --current --user=pilot --namespace=harbour`);
    server = resources.use(await runDashboard(kubeconfig));
  });
  afterAll(() => resources.disposeAsync());

  test('starts there, and reads in one line which permission is missing', async () => {
    const { page } = await openPage(play.browser, server, '/');
    await page.getByText('6 things need attention').waitFor();
    expect(await page.getByLabel('Namespace').inputValue()).toBe('harbour');
    await page.getByText('Nodes are simulated').waitFor();
    const views = page.getByRole('navigation', { name: 'Views' });
    await views.getByRole('link', { name: 'Nodes' }).click();
    await page.getByText('You may not list nodes in the whole cluster.').waitFor();
    await views.getByRole('link', { name: 'How a pod is born' }).click();
    await page.getByText(/^You may not see the live picture/).waitFor();
  });

  test('does the exercises there, and the other objects stay', async () => {
    const shell = shellFor(kubeconfig);
    const objects = () => shell('kubectl get deployments,pods,services,roles,networkpolicies,serviceaccounts -o name');
    const before = await objects();
    const { page } = await openPage(play.browser, server, '/exercises');
    await page.getByText('in the namespace harbour').waitFor();
    for (const title of ['A program is not allowed to read', 'A connection times out'])
      await solveExercise(page, title, shell);
    const quota = page.getByRole('button', { name: /^The third copy.*Needs permission to create a namespace/ });
    expect(await quota.isDisabled()).toBe(true);
    await eventually(async () => expect(await objects()).toBe(before));
  });

  test('keeps an object that has the name of an exercise’s object', async () => {
    const shell = shellFor(kubeconfig);
    await shell('kubectl create role toy-shop --verb=get --resource=pods');
    const { page } = await openPage(play.browser, server, '/exercises');
    await page.getByRole('button', { name: 'A program is not allowed to read' }).click();
    await page.getByText('"toy-shop" already exists').waitFor();
    expect((await shell('kubectl get roles,serviceaccounts -o name')).match(/.*toy-shop/g)).toEqual([
      'role.rbac.authorization.k8s.io/toy-shop',
    ]);
  });
});
