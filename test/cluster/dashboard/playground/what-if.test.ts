import { expect, test } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { isFirefox, openTab } from './tab.ts';

test('the loss of a node is rehearsed in another worker, and the cluster stays as it is', async () => {
  const tab = await openTab();
  await tab.run('kubectl create deployment web --image=nginx && kubectl rollout status deployment/web');
  const readPod = `kubectl get pods -o jsonpath='{..nodeName} {..metadata.name} {..ready}'`;
  const pod = await tab.run(readPod);
  const view = await tab.show(`/objects/core/v1/nodes/-/${pod.split(' ')[0]}`);
  const button = view.getByRole('button', { name: 'What if it fails?' });
  const dialog = view.getByRole('dialog');
  await button.click();
  await dialog.getByRole('button', { name: 'Close' }).click();
  await view.locator('dialog').waitFor({ state: 'detached' });
  await button.click();
  const affected = dialog.getByRole('region', { name: 'Affected' });
  expect(await affected.or(dialog.getByRole('alert')).innerText()).toMatch(/away for about \d min\s+Deployment web/);
  if (!isFirefox) await eventually(() => expect(tab.page.workers()).toHaveLength(1));
  await affected.getByRole('link', { name: 'Deployment web' }).click();
  await view.getByRole('heading', { name: 'web', level: 1 }).waitFor();
  expect(await tab.run(readPod)).toBe(pod);
});
