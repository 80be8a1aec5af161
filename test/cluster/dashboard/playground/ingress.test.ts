import { expect, test } from 'vitest';
import { openTab } from './tab.ts';

test('curl reaches a pod through an Ingress on port 80, also after a reload', async () => {
  const tab = await openTab();
  await tab.run('kubectl run web --image=nginx --port=80 --expose');
  expect(await tab.run("kubectl create ingress shop --rule='shop.example.com/*=web:80'")).not.toContain('Warning');
  const request = "curl -s -H 'Host: shop.example.com' localhost | grep -e h1 -e 50";
  await tab.sees(request, 'Welcome to nginx');
  expect(await tab.run('curl localhost')).toContain('404 from the simulated ingress controller');
  expect(await tab.run('! curl shop.example.com')).toContain('Host: NAME');
  expect(await tab.run('! curl --resolve shop.example.com:80:127.0.0.1 shop.example.com')).toContain('Host: NAME');
  await tab.page.reload();
  await tab.shows('Type help');
  await tab.sees(request, 'Welcome to nginx');
});

test('the menu follows wherry simulate, why prints its commands, and parts stay stopped after a reload', async () => {
  const tab = await openTab();
  expect(await tab.run('wherry simulate stop scheduler node-1')).toBe('scheduler stopped\nnode/node-1 stopped');
  await tab.page.getByText('Stopped: scheduler, node-1').waitFor();
  await tab.run('kubectl run web --image=nginx');
  await tab.page.reload();
  await tab.page.getByText('Stopped: scheduler, node-1').waitFor();
  await tab.shows('Type help');
  const view = await tab.show('/picture');
  for (const card of ['[data-component=scheduler]', '[data-node=node-1]'])
    await view.locator(card).getByText('stopped', { exact: true }).waitFor();
  await tab.choose('Clock', 'Skip 6 minutes');
  expect(await tab.run('kubectl get pod web')).toContain('Pending');
  const repairs = await tab.run("wherry why -A | grep -o 'wherry simulate .*'");
  expect(repairs.split('\n')).toEqual(['wherry simulate start node-1', 'wherry simulate start scheduler']);
  await tab.run(repairs);
  await tab.sees('kubectl get pod web', 'Running');
  await tab.choose('Stop or start', 'Stop the controllers');
  expect(await tab.run('kubectl describe namespace kube-system')).toContain('simulated.wherry.io/stopped: controllers');
});

test('a pod with a claim for a device does not start, and why reports the claim', async () => {
  const tab = await openTab();
  const spec = { resourceClaims: [{ name: 'card', resourceClaimName: 'missing' }] };
  await tab.run(`kubectl run gpu --image=nginx --overrides='${JSON.stringify({ spec })}'`);
  await tab.choose('Clock', 'Skip 6 minutes');
  expect(await tab.run('! wherry why')).toMatch(/^Pod gpu has not been ready for 6m\w*: Failed to prepare/);
});
