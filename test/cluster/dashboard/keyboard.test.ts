import { deployments } from '@wherry/api';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startDashboard } from '../../harness/open-page.ts';

const maxSteps = 40;

/** Presses a key until an element has the focus, as somebody without a mouse does. */
async function moveFocus(page: Page, key: 'Tab' | 'ArrowDown', name: string): Promise<void> {
  for (let step = 0; step < maxSteps; step++) {
    const focused = await page.evaluate<string>(
      'document.activeElement.getAttribute("aria-label") ?? document.activeElement.textContent.trim()',
    );
    if (focused === name) return;
    await page.keyboard.press(key);
  }
  throw new Error(`${name} is not reached with the ${key} key`);
}

test('a Deployment is found and scaled with the keyboard only', async () => {
  await using dashboard = await startDashboard({ nodes: 1 });
  const client = dashboard.cluster.client.resource(deployments);
  const labels = { app: 'web' };
  const template = { metadata: { name: '', labels }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };
  await client.create({
    metadata: { name: 'web', namespace: 'default' },
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  });
  const { page, errors } = await dashboard.open('/');
  await page.getByRole('heading', { level: 1 }).waitFor();
  await moveFocus(page, 'Tab', 'Deployments');
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'web', exact: true }).waitFor();
  await moveFocus(page, 'Tab', 'web');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Actions' }).waitFor();
  await moveFocus(page, 'Tab', 'Actions');
  await page.keyboard.press('Enter');
  await page.getByRole('menuitem', { name: 'Scale', exact: true }).waitFor();
  await moveFocus(page, 'ArrowDown', 'Scale');
  await page.keyboard.press('Enter');
  await page.getByLabel('Replicas').waitFor();
  await page.keyboard.press('Control+A');
  await page.keyboard.type('2');
  await page.keyboard.press('Enter');
  await page.getByText('web is being scaled to 2.').waitFor();
  expect((await client.get('web', { namespace: 'default' })).spec.replicas).toBe(2);
  expect(errors).toEqual([]);
});
