import { configMaps, deployments, events, namespaces, pods, secrets, services } from '@wherry/api';
import { customResource } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { smallGatewayDefinitions } from '../../harness/control-plane/gateway-definitions.ts';
import { eventually } from '../../harness/wait.ts';
import { startDashboard, type DashboardFixture } from '../../harness/open-page.ts';

let dashboard: DashboardFixture;

beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 2 });
  const { client } = dashboard.cluster;
  const labels = { app: 'web' };
  const volumes = [{ name: 'settings', configMap: { name: 'settings' } }];
  await client.resource(configMaps).create({
    metadata: { name: 'settings', namespace: 'default' },
    data: { 'page.html': '<img src=x onerror="document.title=\'run\'"><b>bold</b>' },
  });
  await client.resource(secrets).create({
    metadata: { name: 'password', namespace: 'default' },
    data: { word: Buffer.from('correct horse').toString('base64') },
  });
  await client.resource(deployments).create({
    metadata: { name: 'web', namespace: 'default' },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { name: '', labels }, spec: { volumes, containers: [{ name: 'web', image: 'web:1' }] } },
    },
  });
  await client.resource(services).create({
    metadata: { name: 'web', namespace: 'default' },
    spec: { selector: labels, ports: [{ port: 80 }] },
  });
});

afterAll(() => dashboard[Symbol.asyncDispose]());

const pod = (name: string, namespace = 'default') => ({
  metadata: { name, namespace, labels: { tier: name } },
  spec: { containers: [{ name, image: `${name}:1` }] },
});

test('the overview opens with the address, whose token then leaves it', async () => {
  const { page, errors } = await dashboard.open('/');
  await page.getByRole('heading', { level: 1, name: /No problem found|ready|attention/ }).waitFor();
  expect(page.url()).not.toContain('token');
  await page.getByRole('link', { name: /^Nodes 2/ }).click();
  await page.getByText('node-1', { exact: true }).waitFor();
  expect(errors).toEqual([]);
});

test('a list follows the cluster, and its search is in the address', async () => {
  const { page, errors } = await dashboard.open('/objects/core/v1/pods');
  const { client } = dashboard.cluster;
  await client.resource(pods).create(pod('first'));
  await client.resource(pods).create(pod('second'));
  await page.getByRole('link', { name: 'first', exact: true }).waitFor();
  await page.getByRole('link', { name: 'second', exact: true }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('tier=first');
  await page.getByRole('link', { name: 'second', exact: true }).waitFor({ state: 'detached' });
  expect(new URL(page.url()).searchParams.get('search')).toBe('tier=first');
  await page.reload();
  await page.getByRole('link', { name: 'first', exact: true }).waitFor();
  expect(await page.getByRole('link', { name: 'second', exact: true }).count()).toBe(0);
  await client.resource(pods).delete('first', { namespace: 'default' });
  await page.getByText('Nothing matches the search').waitFor();
  expect(errors).toEqual([]);
});

test('the details of a pod link to all that belongs to it', async () => {
  const { page, errors } = await dashboard.open('/objects/core/v1/pods?search=web-');
  await page.getByRole('link', { name: /^web-/ }).first().click();
  const related = page.getByRole('region', { name: 'Related objects' });
  await related.getByRole('link', { name: /^Owned by ReplicaSet web-/ }).waitFor();
  await related.getByRole('link', { name: /^Runs on Node node-/ }).waitFor();
  await page.getByText('Scheduled').first().waitFor();
  await related.getByRole('link', { name: /^Uses ConfigMap settings/ }).click();
  await page.getByRole('heading', { name: 'settings' }).waitFor();
  expect(errors).toEqual([]);
});

test('a service shows the pods that it selects', async () => {
  const { page } = await dashboard.open('/objects/core/v1/services/default/web');
  await page
    .getByRole('link', { name: /^Selects Pod web-/ })
    .nth(1)
    .waitFor();
});

test('text from the cluster is shown as text', async () => {
  const { page, errors } = await dashboard.open('/objects/core/v1/configmaps/default/settings');
  await page.getByText('<b>bold</b>').waitFor();
  expect(await page.title()).toMatch(/^settings · .+ · Wherry$/);
  expect(errors).toEqual([]);
});

test('the value of a secret is shown only when the user asks for it', async () => {
  const { page } = await dashboard.open('/objects/core/v1/secrets/default/password');
  await page.getByText('Hidden').waitFor();
  expect(await page.content()).not.toContain('correct horse');
  await page.getByRole('button', { name: 'Show word' }).click();
  await page.getByText('correct horse').waitFor();
});

test('a deleted object stays on the page, which says so', async () => {
  const { client } = dashboard.cluster;
  await client.resource(configMaps).create({ metadata: { name: 'short-lived', namespace: 'default' } });
  const { page } = await dashboard.open('/objects/core/v1/configmaps/default/short-lived');
  await page.getByRole('heading', { name: 'short-lived' }).waitFor();
  await client.resource(configMaps).delete('short-lived', { namespace: 'default' });
  await page.getByText('This object has been deleted.').waitFor();
});

test('a namespace that vanishes is named, and the page goes on with all others', async () => {
  const { client } = dashboard.cluster;
  await client.resource(namespaces).create({ metadata: { name: 'short' }, spec: {} });
  const { page } = await dashboard.open('/objects/core/v1/configmaps?namespace=short');
  await page.getByRole('link', { name: 'kube-root-ca.crt' }).waitFor();
  await client.resource(namespaces).delete('short');
  await page.getByText('The namespace short does not exist.').waitFor();
  await page.getByRole('button', { name: 'Show all namespaces' }).click();
  await page.getByRole('link', { name: 'settings' }).waitFor();
});

test('custom resources have a list and details without any code for them', async () => {
  const { client } = dashboard.cluster;
  const group = 'example.com';
  const names = { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await client.request({
    method: 'POST',
    path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    body: {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `widgets.${group}` },
      spec: { group, names, scope: 'Namespaced', versions: [{ name: 'v1', served: true, storage: true, schema }] },
    },
  });
  const widgets = customResource({ group, version: 'v1', plural: 'widgets', kind: 'Widget', namespaced: true });
  await eventually(async () =>
    expect(
      await client
        .resource(widgets)
        .list()
        .then(
          () => true,
          () => false,
        ),
    ).toBe(true),
  );
  await client
    .resource(widgets)
    .create({ metadata: { name: 'cog', namespace: 'default' }, spec: { toothCount: 12 } } as never);
  const { page, errors } = await dashboard.open('/kinds?search=widget');
  await page.getByRole('link', { name: 'Widgets' }).click();
  await page.getByRole('link', { name: 'cog' }).click();
  await page.getByText('Tooth count').waitFor();
  expect(errors).toEqual([]);
});

test('the keyboard is enough to open an object and one of its tabs', async () => {
  const { page } = await dashboard.open('/objects/core/v1/services');
  await page.getByRole('link', { name: 'kubernetes', exact: true }).focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.getByRole('tab', { name: 'Summary' }).focus();
  await page.keyboard.press('ArrowRight');
  expect(await page.getByRole('tab', { name: 'YAML' }).getAttribute('aria-selected')).toBe('true');
  expect(new URL(page.url()).searchParams.get('tab')).toBe('yaml');
});

test('events that the cluster reports are part of the details', async () => {
  const found = await dashboard.cluster.client.resource(events).list({ namespace: 'default' });
  expect(found.items.length).toBeGreaterThan(0);
  const { page } = await dashboard.open('/objects/apps/v1/deployments/default/web');
  await page.getByText('ScalingReplicaSet').waitFor();
});

test('routes are in the navigation once they are defined, and show their causes and Services', async () => {
  const before = await dashboard.open('/objects/core/v1/services');
  await before.page.getByRole('link', { name: 'web', exact: true }).waitFor();
  expect(await before.page.getByRole('link', { name: 'HTTPRoutes' }).count()).toBe(0);
  await before.page.close();
  const spec = { parentRefs: [{ name: 'absent' }], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] };
  const route = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: { name: 'shop' }, spec };
  await dashboard.cluster.apply([...smallGatewayDefinitions(), route]);
  const { page, errors } = await dashboard.open('/objects/core/v1/services');
  await page.getByRole('navigation').getByRole('link', { name: 'HTTPRoutes' }).click();
  await page.getByRole('heading', { level: 1, name: 'HTTPRoutes' }).waitFor();
  await page.getByRole('link', { name: 'shop', exact: true }).click();
  await page.getByText('HTTPRoute shop names the Gateway absent, which does not exist').first().waitFor();
  await page.getByRole('link', { name: 'Routes to Service web' }).click();
  await page.getByRole('heading', { level: 1, name: 'web' }).waitFor();
  expect([...before.errors, ...errors]).toEqual([]);
});
