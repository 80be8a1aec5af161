import { configMaps, secrets } from '@wherry/api';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startDashboard, type DashboardFixture } from '../../harness/open-page.ts';

let dashboard: DashboardFixture;
beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 1 });
  const { client } = dashboard.cluster;
  const data = { color: 'red', size: 'small' };
  await client.resource(configMaps).create({ metadata: { name: 'settings', namespace: 'default' }, data });
  await client.resource(secrets).create({
    metadata: { name: 'login', namespace: 'default' },
    data: { password: Buffer.from('correct horse').toString('base64') },
  });
});
afterAll(() => dashboard[Symbol.asyncDispose]());

const settings = '/objects/core/v1/configmaps/default/settings?tab=yaml';

/** Replaces the value in a line of the editor. */
async function change(page: Page, line: string, value: string): Promise<void> {
  await page.locator('.cm-line', { hasText: line }).click();
  await page.keyboard.press('End');
  await page.keyboard.press('Control+Shift+ArrowLeft');
  await page.keyboard.insertText(value);
}

test('a conflict shows what somebody else changed, and keeps both changes', async () => {
  const { page } = await dashboard.open(settings);
  await change(page, 'color: red', 'blue');
  const configMap = dashboard.cluster.client.resource(configMaps);
  await configMap.patch('settings', { data: { size: 'large' } }, { type: 'merge', namespace: 'default' });
  await page.getByRole('button', { name: 'Review changes' }).click();
  await page.getByText('Somebody else changed this object').waitFor();
  expect(await page.locator('.conflict tbody td').allTextContents()).toEqual(['data.size', 'small', 'large']);
  await page.getByRole('button', { name: 'Keep both changes' }).click();
  await page.getByRole('button', { name: 'Review changes' }).click();
  await page.locator('.cm-deletedChunk').getByText('color: red').waitFor();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('settings is saved.').waitFor();
  expect((await configMap.get('settings', { namespace: 'default' })).data).toEqual({ color: 'blue', size: 'large' });
});

test('the server finds errors while the user writes, and they are at their field', async () => {
  const { page } = await dashboard.open(settings);
  await change(page, 'size: large', '[1]');
  await page.locator('.cm-lintRange-error', { hasText: 'size' }).hover();
  await page.getByText('This is a list, but the field needs a string (use quotes).').waitFor();
});

test('the values of a Secret are hidden until the user asks for them', async () => {
  const { page } = await dashboard.open('/objects/core/v1/secrets/default/login?tab=yaml');
  const encoded = Buffer.from('correct horse').toString('base64');
  await page.getByText('password: (hidden)').waitFor();
  expect(await page.locator('.cm-content').textContent()).not.toContain(encoded);
  await page.getByRole('button', { name: 'Show values' }).click();
  await page.locator('.cm-line', { hasText: encoded }).waitFor();
});

test('several objects are created from one text, and those that fail stay in it', async () => {
  const { page } = await dashboard.open('/create');
  const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`;
  await page.locator('.cm-content').click();
  await page.keyboard.insertText(['one', 'two', 'Not_A_Name'].map(configMap).join('---\n'));
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByRole('link', { name: 'ConfigMap two' }).waitFor();
  await page
    .getByRole('alert')
    .getByText(/Not_A_Name/)
    .waitFor();
  expect(await page.locator('.cm-content').textContent()).toMatch(
    /^apiVersion: v1kind: ConfigMapmetadata: { name: Not_A_Name }$/,
  );
  const { items } = await dashboard.cluster.client.resource(configMaps).list({ namespace: 'default' });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(expect.arrayContaining(['one', 'two']));
});
