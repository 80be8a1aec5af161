import { deployments, ingresses, nodes, roleBindings, serviceAccounts, services } from '@wherry/api';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, runDashboard, startDashboard, type DashboardFixture } from '../../harness/open-page.ts';
import { findSeriousViolations } from './axe.ts';

const namespace = 'default';
const view = '/picture?view=application';
let dashboard: DashboardFixture;

beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 3 });
  await createApplication('web', 2);
  const paths = ['web', 'cart'].map((name) => ({
    path: `/${name}`,
    pathType: 'Prefix' as const,
    backend: { service: { name, port: { number: 80 } } },
  }));
  const spec = { rules: [{ host: 'shop.example.com', http: { paths } }] };
  await dashboard.cluster.client.resource(ingresses).create({ metadata: { name: 'shop', namespace }, spec });
});
afterAll(() => dashboard[Symbol.asyncDispose]());

async function createApplication(name: string, replicas: number): Promise<void> {
  const { client } = dashboard.cluster;
  const metadata = { name, namespace };
  const labels = { app: name };
  const container = { name, image: `${name}:1`, livenessProbe: { httpGet: { path: '/healthz', port: 80 } } };
  const template = { metadata: { name: '', labels }, spec: { containers: [container] } };
  await client
    .resource(deployments)
    .create({ metadata, spec: { replicas, selector: { matchLabels: labels }, template } });
  await client.resource(services).create({ metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
}

const card = (page: Page, kind: string, name: string) => page.locator(`[data-item="${kind}/${namespace}/${name}"]`);

test('the keyboard opens the view and the rules of a Service, whose code is loaded only then', async () => {
  const { page, errors } = await dashboard.open('/picture');
  await page.locator('[data-node="node-2"]').waitFor();
  const loaded = () => page.evaluate<string>('performance.getEntriesByType("resource").map(({ name }) => name).join()');
  expect(await loaded()).not.toContain('application-view');
  await page.getByRole('button', { name: 'Application' }).press('Enter');
  await card(page, 'Service', 'web').getByText('2/2 endpoints ready').waitFor();
  await card(page, 'Service', 'cart').getByText('Does not exist').waitFor();
  expect(page.url()).toContain('view=application');
  expect(await loaded()).not.toContain('rules-dialog');
  const button = page.getByRole('button', { name: "kube-proxy's rules for Service web" });
  await button.press('Enter');
  const dialog = page.getByRole('dialog', { name: "kube-proxy's rules for Service web" });
  // Upstream's kube-proxy has the same name for the chain of default/web.
  await dialog.getByText('-j KUBE-SVC-LOLE4ISW44XBNF3G').waitFor();
  expect(await dialog.getByText('-j DNAT').count()).toBe(2);
  expect(await findSeriousViolations(page)).toEqual([]);
  await dialog.getByRole('link', { name: 'picks an endpoint' }).press('Enter');
  await page.getByText('export const randomBalancer').waitFor();
  await page.keyboard.press('Escape');
  await page.getByText('export const randomBalancer').waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  await button.and(page.locator(':focus')).waitFor();
  expect(errors).toEqual([]);
});

test.for([
  ['light colours', { colorScheme: 'light' }],
  ['dark colours', { colorScheme: 'dark' }],
  ['a narrow window', { viewport: { width: 390, height: 844 } }],
] as const)('the view is accessible in %s', async ([, options]) => {
  const { page } = await dashboard.open(view, options);
  await page.getByText('2/2 endpoints ready').waitFor();
  expect(await findSeriousViolations(page)).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBe(0);
});

test('a user who may see only one namespace gets its objects and rules', async () => {
  const { cluster, browser } = dashboard;
  const metadata = { name: 'viewer', namespace };
  await cluster.client.resource(serviceAccounts).create({ metadata });
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  await cluster.client
    .resource(roleBindings)
    .create({ metadata, roleRef, subjects: [{ kind: 'ServiceAccount', ...metadata }] });
  const { status } = await cluster.client.request<{ status: { token: string } }>({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/serviceaccounts/viewer/token`,
    body: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
  });
  await using server = await runDashboard(await cluster.writeKubeconfig(), '--login', '--cluster-name=<b>"shop"');
  const { page } = await openPage(browser, server, '/');
  await page.getByLabel('Token').fill(status.token);
  await page.getByRole('button', { name: 'Log in' }).click();
  await page.getByText('Cluster <b>"shop"').waitFor();
  await page.getByRole('link', { name: 'Live picture' }).click();
  await page.getByRole('button', { name: 'Application' }).click();
  await page.getByText('Requests are not shown, because you may not read the trace').waitFor();
  await card(page, 'Service', 'web').click();
  await page.getByText('-j DNAT').first().waitFor();
});

test("a Deployment's page describes its probes, and offers the logs of its pods", async () => {
  const { page } = await dashboard.open(`/objects/apps/v1/deployments/${namespace}/web`);
  await page.getByText('HTTP GET /healthz on port 80').waitFor();
  await page.getByRole('tab', { name: 'Logs' }).click();
  const second = page.getByRole('combobox', { name: 'Pod' }).getByRole('option').nth(1);
  const name = (await second.textContent())!;
  await page.getByRole('combobox', { name: 'Pod' }).selectOption(name);
  await page.waitForURL((url) => url.searchParams.get('pod') === name);
});

test('a workload with hundreds of pods takes a few lines', async () => {
  await createApplication('many', 200);
  const { page, errors } = await dashboard.open(view);
  await page.getByText('and 194 more, 194 of them ready').waitFor();
  expect(await page.locator('.application-pod').count()).toBe(8);
  await card(page, 'Service', 'many').click();
  await page.getByText('and 176 more rules').waitFor();
  expect(errors).toEqual([]);
});

test('on real nodes, the view explains why it shows no requests', async () => {
  await using other = await startDashboard({ nodes: 0 });
  await other.cluster.client.resource(nodes).create({ metadata: { name: 'host1' } });
  const { page } = await other.open(view);
  await page.getByText('Real nodes report no connections').waitFor();
  await page.getByText('No workload or Service yet.').waitFor();
});
