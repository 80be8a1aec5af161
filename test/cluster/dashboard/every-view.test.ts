import { deployments, secrets, services } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findSeriousViolations } from './axe.ts';
import { findLowContrast } from './low-contrast.ts';
import { startDashboard, type DashboardFixture } from '../../harness/open-page.ts';

let dashboard: DashboardFixture;

beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 2 });
  const { client } = dashboard.cluster;
  const metadata = { name: 'web', namespace: 'default' };
  const labels = { app: 'web' };
  const template = { metadata: { name: '', labels }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };
  await client
    .resource(deployments)
    .create({ metadata, spec: { replicas: 2, selector: { matchLabels: labels }, template } });
  await client.resource(services).create({ metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
  await client.resource(secrets).create({ metadata, data: { word: 'eA==' } });
  await dashboard.cluster.waitFor(deployments, metadata, (found) => found?.status?.readyReplicas === 2);
});
afterAll(() => dashboard[Symbol.asyncDispose]());

const overflow = 'document.documentElement.scrollWidth - innerWidth';

test.for([
  ['light colours', { colorScheme: 'light' }],
  ['dark colours', { colorScheme: 'dark' }],
  ['a narrow window', { viewport: { width: 400, height: 800 } }],
] as const)('every view is readable in %s', async ([look, options]) => {
  const { page, errors } = await dashboard.open('/', options);
  const title = page.getByRole('heading', { level: 1 });
  const problems: Record<string, unknown> = {};
  const check = async (name: string): Promise<void> => {
    await title.waitFor();
    await page.getByRole('status', { name: 'Loading' }).first().waitFor({ state: 'detached' });
    const found = [...(await findLowContrast(page)), ...errors.splice(0)];
    // axe-core is slow, and most of its rules depend neither on the colours nor on the width.
    if (look === 'light colours') found.push(...(await findSeriousViolations(page)));
    const excess = await page.evaluate<number>(overflow);
    if (excess > 0) found.push(`${excess} pixels too wide`);
    if (found.length > 0) problems[name] = found;
  };
  const toggle = page.getByRole('button', { name: 'Views' });
  const links = page.getByRole('navigation', { name: 'Views' }).locator('section a');
  await title.waitFor();
  const names = await links.allTextContents();
  expect(names.length).toBeGreaterThan(15);
  for (const [index, name] of names.entries()) {
    if (await toggle.isVisible()) await toggle.click();
    await links.nth(index).click();
    if (name === 'Lessons') await page.locator('.picture-node .picture-pod.ready').first().waitFor();
    await check(name);
  }
  await page.getByRole('link', { name: 'Create', exact: true }).click();
  await check('Create');
  for (const [path, object] of [
    ['core/v1/pods?search=web-', /^web-/],
    ['core/v1/nodes', 'node-1'],
    ['core/v1/secrets', 'web'],
  ] as const) {
    await page.goto(new URL(`/objects/${path}`, page.url()).href);
    await page.getByRole('link', { name: object }).first().click();
    const tabs = page.getByRole('tab');
    await tabs.first().waitFor();
    for (const tab of await tabs.all()) {
      await tab.click();
      await check(`${path} ${await tab.textContent()}`);
    }
  }
  expect(problems).toEqual({});
});

test('the live picture fits a narrow window from its first frame', async () => {
  const { page } = await dashboard.open('/objects/core/v1/nodes', { viewport: { width: 400, height: 800 } });
  await page.getByRole('button', { name: 'Views' }).click();
  const excess = page.evaluate(`new Promise(function look(resolve) {
    requestAnimationFrame(() => (document.querySelector('.picture-pill') ? resolve(${overflow}) : look(resolve)));
  })`);
  await page.getByRole('navigation', { name: 'Views' }).getByText('How a pod is born').click();
  expect(await excess).toBe(0);
});
