import { cronJobs, deployments, jobs, nodes, podDisruptionBudgets, pods, statefulSets } from '@wherry/api';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { startDashboard, type DashboardFixture } from '../../harness/open-page.ts';

let dashboard: DashboardFixture;
const metadata = (name: string): { name: string; namespace: string } => ({ name, namespace: 'default' });
const template = (app: string) => ({
  metadata: { name: '', labels: { app } },
  spec: { containers: [{ name: 'main', image: 'test:1' }] },
});
const selectorOf = (app: string) => ({ matchLabels: { app } });

beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 1 });
  const spec = { replicas: 2, selector: selectorOf('web'), template: template('web') };
  await dashboard.cluster.client.resource(deployments).create({ metadata: metadata('web'), spec });
});
afterAll(() => dashboard[Symbol.asyncDispose]());

/** Opens the dialog of an action. */
async function choose(path: string, action: string): Promise<Page> {
  const { page } = await dashboard.open(path);
  await page.getByRole('button', { name: 'Actions' }).click();
  await page.getByRole('menuitem', { name: action, exact: true }).click();
  return page;
}

async function confirm(page: Page, button: string, command: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await dialog.getByText(command, { exact: true }).waitFor();
  await dialog.getByRole('button', { name: button, exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
}

const web = '/objects/apps/v1/deployments/default/web';
const readWeb = () => dashboard.cluster.client.resource(deployments).get('web', { namespace: 'default' });

test('scale', async () => {
  const page = await choose(web, 'Scale');
  await page.getByLabel('Replicas').fill('3');
  await confirm(page, 'Scale', 'kubectl scale deployment/web --replicas=3 -n default');
  await page.getByText('web is being scaled to 3.').waitFor();
  expect((await readWeb()).spec.replicas).toBe(3);
});

test('restart, and roll back to the revision before', async () => {
  const restartedAt = 'kubectl.kubernetes.io/restartedAt';
  await confirm(await choose(web, 'Restart'), 'Restart', 'kubectl rollout restart deployment/web -n default');
  expect((await readWeb()).spec.template.metadata?.annotations).toHaveProperty([restartedAt]);
  await dashboard.cluster.waitFor(deployments, metadata('web'), (object) => object?.status?.updatedReplicas === 3);
  const page = await choose(web, 'Roll back');
  await confirm(page, 'Roll back', 'kubectl rollout undo deployment/web --to-revision=1 -n default');
  expect((await readWeb()).spec.template.metadata?.annotations ?? {}).not.toHaveProperty([restartedAt]);
});

test('run a CronJob now', async () => {
  const { client } = dashboard.cluster;
  const pod = { ...template('backup'), spec: { ...template('backup').spec, restartPolicy: 'Never' } };
  const jobTemplate = { metadata: { name: '' }, spec: { template: pod } };
  await client
    .resource(cronJobs)
    .create({ metadata: metadata('backup'), spec: { schedule: '0 0 1 1 *', jobTemplate } });
  const page = await choose('/objects/batch/v1/cronjobs/default/backup', 'Run now');
  await page.getByRole('dialog').getByRole('button', { name: 'Run now' }).click();
  await page.getByText(/^The Job backup-manual-\d+ was created.$/).waitFor();
  const { items } = await client.resource(jobs).list({ namespace: 'default' });
  expect(items.map((job) => job.metadata.ownerReferences?.[0]?.name)).toEqual(['backup']);
});

test('a deletion shows what goes and what stays', async () => {
  const { client } = dashboard.cluster;
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  const spec = {
    serviceName: 'db',
    selector: selectorOf('db'),
    template: template('db'),
    volumeClaimTemplates: [claim],
  };
  await client.resource(statefulSets).create({ metadata: metadata('db'), spec });
  await eventually(() => client.request({ method: 'GET', path: '/api/v1/namespaces/default/pods/db-0' }));
  const page = await choose('/objects/apps/v1/statefulsets/default/db', 'Delete');
  await page.locator('.consequences').first().waitFor();
  const [deleted, claims] = await page.locator('.consequences').allTextContents();
  expect(deleted).toMatch(/These go too.*1 Pod\s*db-0/s);
  expect(claims).toMatch(/These claims stay.*data-db-0/s);
  await page.getByLabel('Dependents').selectOption('Keep them');
  await confirm(page, 'Delete', 'kubectl delete statefulset/db --cascade=orphan -n default');
  await dashboard.cluster.waitFor(statefulSets, metadata('db'), (object) => object === undefined);
  await client.request({ method: 'GET', path: '/api/v1/namespaces/default/pods/db-0' });
});

test('cordon, drain and uncordon a node', async () => {
  const { client } = dashboard.cluster;
  const node = '/objects/core/v1/nodes/-/node-0';
  // A pod without a controller, which nothing would start again.
  await client.resource(pods).create({ metadata: metadata('alone'), spec: template('alone').spec });
  await dashboard.cluster.waitFor(pods, metadata('alone'), (pod) => pod?.status?.phase === 'Running');
  await confirm(await choose(node, 'Cordon'), 'Cordon', 'kubectl cordon node-0');
  expect((await client.resource(nodes).get('node-0')).spec?.unschedulable).toBe(true);

  const budgets = client.resource(podDisruptionBudgets);
  await budgets.create({ metadata: metadata('web'), spec: { minAvailable: 3, selector: selectorOf('web') } });
  await dashboard.cluster.waitFor(
    podDisruptionBudgets,
    metadata('web'),
    (budget) => budget?.status?.expectedPods === 3,
  );
  const page = await choose(node, 'Drain');
  await page.getByLabel('Evict these pods too').check();
  await page.getByText('kubectl drain node-0 --force', { exact: true }).waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).click();
  await page.getByText('waits for its disruption budget').nth(2).waitFor();
  await budgets.delete('web', { namespace: 'default' });
  await page.getByText('node-0 is drained.').waitFor({ timeout: 60_000 });
  await confirm(await choose(node, 'Uncordon'), 'Uncordon', 'kubectl uncordon node-0');
});
