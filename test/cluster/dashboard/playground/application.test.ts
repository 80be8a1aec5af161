import { expect, test } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { findSeriousViolations } from '../axe.ts';
import { openTab, type Tab } from './tab.ts';

async function startShop(): Promise<Tab> {
  const tab = await openTab('#/picture?view=application');
  await tab.run(`kubectl create deployment web --image=nginx --replicas=2
    kubectl expose deployment web --port=80
    kubectl create service clusterip api --tcp=80
    kubectl create ingress shop --rule='shop.example.com/*=web:80'
    kubectl run client --image=busybox -- sleep 1d
    kubectl wait --for=condition=Available deployment/web && kubectl wait --for=condition=Ready pod --all`);
  await (await tab.dashboard()).getByText('2/2 endpoints ready').waitFor();
  return tab;
}

async function seesWay(tab: Tab, expected: RegExp): Promise<void> {
  const steps = (await tab.dashboard()).getByRole('region', { name: 'Way of the request' }).getByRole('listitem');
  await eventually(async () => expect((await steps.allTextContents()).join(' ')).toMatch(expected));
}

test('a request passes DNS, Service and Ingress, or stops where it fails', async () => {
  const tab = await startShop();
  const view = await tab.dashboard();
  await tab.sees('kubectl exec client -- wget -qO- web || true', 'nginx');
  await seesWay(tab, /^Pod client asks DNS for web\. DNS answers with 10\..* kube-proxy.* Pod web-.* accepts/);
  expect(await view.locator('.application-leg').count()).toBe(3);
  await tab.run('! kubectl exec client -- wget -qO- api');
  await seesWay(tab, /Service api is where it stops: the Service has no ready endpoint\.$/);
  await view.locator('[data-item="Service/default/api"][data-way=stopped]').waitFor();
  await tab.run('! kubectl exec client -- wget -qO- wbe');
  await seesWay(tab, /DNS is where it stops/);
  await tab.run("curl -s -H 'Host: shop.example.com' localhost");
  await seesWay(tab, /^Your machine .* Ingress shop .* without kube-proxy\. Pod web-/);
  await view.getByRole('button', { name: 'client → wbe' }).press('Enter');
  await seesWay(tab, /DNS is where it stops/);
  expect(await findSeriousViolations(tab.page)).toEqual([]);
  await view.getByRole('button', { name: 'Cluster' }).click();
  await view.getByText('Pod client could not resolve the name wbe').waitFor();
});

test("the dashboard's requests through the proxy of the API server are not shown", async () => {
  const tab = await startShop();
  const path = '/api/v1/namespaces/default/services/web:80/proxy/';
  for (let count = 0; count < 3; count++) {
    expect(
      await tab.page.evaluate(`dashboardHost.fetch('/cluster${path}', { method: 'GET' }).then(({ ok }) => ok)`),
    ).toBe(true);
  }
  await tab.run(`kubectl get --raw ${path}`);
  await seesWay(tab, /kube-proxy has no part in it/);
  const recent = (await tab.dashboard()).getByRole('group', { name: 'Recent requests' });
  expect(await recent.textContent()).not.toContain('×');
});

test('the views of a broken application have no serious violation of accessibility', async () => {
  const tab = await startShop();
  await tab.run('kubectl create deployment broken --image=nginx:nosuch');
  for (const [path, text] of [
    ['/picture', 'Faults'],
    ['/', 'nginx:nosuch'],
    ['/objects/apps/v1/deployments/default/broken', 'Containers'],
    ['/objects/apps/v1/deployments/default/web?tab=logs', 'Download'],
    ['/objects/core/v1/services/default/api', 'Needed by|Cluster IP'],
    ['/objects/core/v1/pods', 'client'],
    ['/tour', 'How a pod is born'],
  ] as const) {
    const view = await tab.show(`#${path}`);
    await view.getByRole('main').getByText(new RegExp(text)).first().waitFor({ state: 'attached' });
    expect.soft(await findSeriousViolations(tab.page), path).toEqual([]);
  }
});

test('an empty cluster has no serious violation of accessibility', async () => {
  const tab = await openTab();
  await (await tab.dashboard()).getByRole('heading', { name: 'No pods yet' }).waitFor();
  expect(await findSeriousViolations(tab.page)).toEqual([]);
});

test.for([
  { width: 1440, height: 900 },
  { width: 1366, height: 768 },
  { width: 1920, height: 1080 },
])('at $width pixels, the button that starts the example is in view', async (size) => {
  const tab = await openTab('#/picture');
  await tab.page.setViewportSize(size);
  const view = await tab.dashboard();
  await view.locator('[data-node="node-2"]').waitFor();
  const { y, height } = (await view.getByRole('button', { name: 'Start three pods' }).boundingBox())!;
  expect(y + height).toBeLessThan(size.height);
});

test('why breaks its lines between words', async () => {
  const tab = await openTab();
  await tab.page.setViewportSize({ width: 1024, height: 700 });
  await tab.run('kubectl create deployment broken --image=nginx:nosuch');
  await eventually(async () => {
    const text = await tab.run('wherry why || true');
    expect(text.replace(/\s+/g, ' ')).toContain('the image nginx:nosuch does not exist in its registry.');
  });
});
