import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { show, startPlay, type Play } from './play.ts';

let play: Play;
// The tests use the samples of the view Create.
beforeAll(async () => {
  play = await startPlay('--programs');
  const { page } = play;
  await page.getByRole('link', { name: 'Create a sample' }).click();
  const samples = page.getByRole('group', { name: 'Samples' });
  await samples.waitFor();
  for (const sample of await samples.getByRole('button').all()) {
    await sample.click();
    await page.getByRole('button', { name: 'Create', exact: true }).click();
    await page.getByText('Paste or drop YAML here.').waitFor();
  }
  await play.shell('kubectl rollout status deployment/web && kubectl wait pod/client --for=condition=Ready');
  // The editor's dry run of a sample can arrive after its creation, and the browser logs that conflict.
  expect(play.errors.splice(0).filter((error) => !error.includes('409'))).toEqual([]);
});
afterAll(() => play[Symbol.asyncDispose]());

const sentence = (text: RegExp): Promise<void> =>
  play.page.getByLabel('Connections of the last minute').getByText(text).first().waitFor();

/** Whether the front canvas has a line that ends at the tile of the client. */
const hasLine = `(() => {
  const canvas = document.querySelector('canvas.above');
  const [origin, tile] = [canvas, document.querySelector('[data-pod="default/client"]')].map((one) => one.getBoundingClientRect());
  return canvas.getContext('2d').getImageData(tile.x - origin.x, tile.bottom - origin.y, tile.width, 4).data.some(Boolean);
})()`;

test('every sample gets healthy and does its work', async () => {
  const { page, shell } = play;
  await shell('kubectl wait job/greeting --for=condition=Complete');
  expect(await shell('kubectl logs job/greeting')).toMatch(/^Hello from greeting-\w+\n$/);
  await eventually(async () => expect(await shell('kubectl logs client')).toContain('Welcome to nginx'));
  await show(page, '/');
  await page.getByRole('heading', { name: 'No problem found' }).waitFor();
  await page.getByText(/^Not examined: .*logs of ready containers/).waitFor();
  expect(play.errors.splice(0)).toEqual([]);
});

test('the command for an empty namespace starts a pod there', async () => {
  const { page, shell } = play;
  await show(page, '/?namespace=kube-public');
  await shell(await page.locator('.notice code').innerText());
  await page.getByRole('heading', { name: 'No problem found' }).waitFor();
});

test('a simulated pod has a shell', async () => {
  const { page } = play;
  await show(page, '/objects/core/v1/pods/default/client?tab=shell');
  const screen = page.locator('.xterm-rows');
  await screen.getByText(/[#$]/).first().waitFor();
  await page.keyboard.type('echo "I am $(hostname)"x');
  await page.keyboard.press('Backspace');
  await page.keyboard.press('Enter');
  await screen.getByText('I am client', { exact: true }).waitFor();
  await page.keyboard.type('exit 3\n');
  await page.getByText('The shell has ended with exit code 3.').waitFor();
  expect(play.errors.splice(0)).toEqual([]);
});

test('the picture shows connections that succeed, are dropped and are refused', async () => {
  const { page, shell } = play;
  await show(page, '/picture');
  await sentence(/Pod client connected to pod.* web.* through Service default\/web on port 80\./);
  await eventually(async () => expect(await page.evaluate(hasLine)).toBe(true));
  await page.locator('.picture-legend').getByText('dropped').waitFor();
  await shell('kubectl get --raw /api/v1/namespaces/default/services/web:80/proxy/');
  await sentence(/Your machine connected to pod web-/);
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'deny' },
    spec: { podSelector: {} },
  };
  await shell(`echo '${JSON.stringify(policy)}' | kubectl create -f -`);
  await sentence(/from pod client .* was dropped: .*NetworkPolic/);
  await shell('kubectl scale deployment/web --replicas=0');
  await sentence(/from pod client to Service default\/web on port 80 was refused: .*endpoint/);
  expect(play.errors.splice(0)).toEqual([]);
});
