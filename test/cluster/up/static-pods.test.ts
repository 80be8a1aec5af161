import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { get } from '../../harness/hosts/one-host.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { stays, type Pod } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

const folder = '/etc/wherry/manifests';
const selector = '--selector=app=static';
const mirrors = async (): Promise<Pod[]> => (await get<{ items: Pod[] }>('pods', selector)).items;

test('a kubelet with the rights of a node keeps the mirror pod of a manifest in the default folder', async () => {
  mkdirSync(folder, { mode: 0o755 });
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const metadata = { name: 'static', labels: { app: 'static' } };
  const spec = { terminationGracePeriodSeconds: 1, containers: [stays('c')] };
  writeFileSync(`${folder}/pod.json`, JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }), {
    mode: 0o600,
  });
  const running = () =>
    eventually(
      'the mirror pod',
      async () => (await mirrors()).find(({ status }) => status.phase === 'Running') ?? false,
    );
  const { name, uid } = (await running()).metadata;
  await eventually('the events', async () => (await ok(wherry, ['describe', 'pod', name])).includes('Pulled'));

  await ok(kubectl, ['delete', 'pod', name]);
  expect((await running()).metadata.uid).not.toBe(uid);

  rmSync(`${folder}/pod.json`);
  await eventually('the end of the mirror pod', async () => (await mirrors()).length === 0);
});
