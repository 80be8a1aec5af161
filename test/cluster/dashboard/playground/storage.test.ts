import { expect, test } from 'vitest';
import { isFirefox, openTab, startFirefox, Tab, url } from './tab.ts';

const fill = (name: string) =>
  `head -c 900000 /dev/urandom > /tmp/big && kubectl create secret generic ${name} --from-file=/tmp/big`;

/** Runs statements with `store`, the table of the saved records. */
const inDatabase = (statements: string, version = 1) => `new Promise((resolve) => {
  indexedDB.open('wherry:${new URL(url).pathname}', ${version}).onsuccess = ({ target: { result } }) => {
    const store = result.transaction('records', 'readwrite').objectStore('records');
    const request = ${statements};
    store.transaction.oncomplete = () => resolve(request.result);
    result.close();
  };
})`;

test('objects, volumes, files and the clock survive a reload, but no reset', async () => {
  const tab = await openTab();
  const ready = 'kubectl wait --for=condition=Ready pod/db --timeout=2m';
  await tab.run(`cat > db.yaml <<EOF
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: db },
  spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: db }, spec: {
  volumes: [{ name: db, persistentVolumeClaim: { claimName: db } }],
  containers: [{ name: db, image: nginx, volumeMounts: [{ name: db, mountPath: /db }] }] } }
EOF
kubectl apply -f db.yaml && ${ready} && kubectl exec db -- sh -c 'echo kept > /db/row'`);
  await tab.sees('cat /var/lib/wherry/volumes/*.json | grep -c kept', '1');
  await tab.choose('Clock', 'Skip 1 hour');
  await tab.run('kubectl create configmap last');
  await tab.page.reload();
  expect(await tab.run('kubectl get configmap last && kubectl get -f db.yaml')).toMatch(/Running +0 +6\dm/);
  await tab.sees('kubectl exec db -- cat /db/row', 'kept');
  await (await tab.show('/objects/core/v1/pods')).getByText(/^6\dm$/).waitFor();
  await tab.reset();
});

test('the cluster moves between two tabs with every write that it has answered', async () => {
  const first = await openTab();
  await first.paste('for i in $(seq 9999); do k create cm c$i && echo $i > last; done\n');
  await first.shows('created');
  const second = await Tab.open(first.page.context());
  await first.page.getByText('has moved to another tab').waitFor();
  await second.run('k get cm c1 c$(cat last) && k create cm second');
  await first.page.bringToFront();
  await first.click('Use it here');
  await second.page.getByText('has moved to another tab').waitFor();
  await first.run('k get cm second');
  await first.reset();
});

// Playwright cannot run a script in a worker of Firefox.
test.skipIf(isFirefox)('a tab that slept for a day loses no node', async () => {
  const tab = await openTab();
  await tab.run('kubectl run web --image=nginx');
  await tab.choose('Clock', 'Skip 1 minute');
  await tab.page.workers()[0]!.evaluate(`for (const clock of [Date, performance]) {
    const now = clock.now.bind(clock);
    clock.now = () => now() + 86_400_000;
  }`);
  await tab.choose('Clock', 'Skip 6 minutes');
  expect(await tab.run('kubectl get events -A; kubectl get nodes')).not.toContain('NotReady');
  expect(await tab.run('kubectl get pods')).toMatch(/1\/1 +Running +0 +24h/);
});

test('with full storage, the cluster goes on, and a reload finds the last saved state', async () => {
  await using small = isFirefox
    ? await startFirefox({ 'dom.quotaManager.temporaryStorage.fixedLimit': 8_192 })
    : undefined;
  const tab = small ? await Tab.open(await small.newContext()) : await openTab('licenses.txt');
  if (!small) {
    const session = await tab.page.context().newCDPSession(tab.page);
    await session.send('Storage.overrideQuotaForOrigin', { origin: new URL(url).origin, quotaSize: 8 << 20 });
    await tab.page.goto(`${url}#/`);
    // A text file names no icon, so the browser has looked for one.
    tab.problems.length = 0;
  }
  await tab.run(`kubectl create configmap early && for i in $(seq 9); do ${fill('s$i')}; done`);
  await tab.page.getByText("The browser's storage for this page is full").waitFor();
  await tab.run('kubectl create configmap late');
  await tab.page.reload();
  await tab.run('kubectl get configmap early && ! kubectl get configmap late');
  await tab.reset();
});

// Chromium has this setting only in a profile on disk.
test.runIf(isFirefox)('with forbidden storage, the cluster and the exercises work', async () => {
  await using strict = await startFirefox({ 'network.cookie.cookieBehavior': 2 });
  const tab = await Tab.open(await strict.newContext(), '#exercise=crash');
  await tab.click(/^Start$/);
  await tab.page.getByText('The browser does not let this page store data').waitFor();
  await (await tab.dashboard()).getByText('Not yet.').waitFor();
  await tab.reset();
});

test.for([
  ['damaged data', inDatabase("store.put(new Uint8Array(9), 'state/damaged')"), 'The cluster cannot start'],
  ['data of a newer version', inDatabase('store.count()', 2), 'A newer version of this page'],
] as const)('the page names %s, and can be reset', async ([, change, message]) => {
  const tab = await openTab();
  await tab.run('kubectl run web --image=nginx');
  await tab.page.evaluate(change);
  await tab.page.reload();
  await tab.page.getByText(message).waitFor();
  await tab.reset();
});

test('100,000 replicas end at a limit, and there is room again after them', async () => {
  const tab = await openTab('#/picture');
  await tab.run('kubectl create deployment many --image=nginx --replicas=100000');
  await tab.page.getByRole('alert').getByText('at most 300 pods').waitFor();
  await tab.sees('kubectl get pods -o name | wc -l', /^300$/);
  await tab.run('kubectl scale deployment many --replicas=290');
  await tab.sees('kubectl run one-more --image=nginx', 'created');
  await tab.reset();
});

test('endless ConfigMaps end at a limit', async () => {
  const tab = await openTab('#/kinds');
  await tab.run('head -c 750000 /dev/zero | base64 > /tmp/big');
  for (let count = 0; (await tab.run(`k create cm c${count} --from-file=/tmp/big || :`)).endsWith('created'); count++)
    expect(count).toBeLessThan(70);
  await tab.page.getByRole('alert').getByText('at most 64 MiB').waitFor();
  await tab.reset();
});
