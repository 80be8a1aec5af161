import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localPath } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import { beforeAll, expect, test } from 'vitest';
import { wherry } from '../../../harness/programs.ts';
import { ok } from '../../../harness/run.ts';
import { claim, object, pod, withVolume } from '../objects.ts';
import { Commands } from '../test-set-ups.ts';
import { realTarget } from './cluster.ts';

const mebibyte = 2 ** 20;
const namespace = 'photos';
const commands = new Commands(realTarget());
const kubectl = (line: string): Promise<string> => commands.ok(namespace, line.split(' '));

beforeAll(async () => {
  const disk = await mkdtemp(join(tmpdir(), 'wherry-disk-'));
  await ok('mount', ['-t', 'tmpfs', '-o', 'size=32m', 'tmpfs', disk]);
  await commands.apply(namespace, [
    object('storage.k8s.io/v1', 'StorageClass', 'small', {
      provisioner: localPath.provisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
      parameters: { nodePath: disk },
    }),
    claim('data', { storageClassName: 'small' }),
    pod('web', withVolume({ persistentVolumeClaim: { claimName: 'data' } })),
  ]);
  await kubectl('wait pod/web --for=condition=Ready --timeout=120s');
  return async () => {
    await kubectl(`delete namespace/${namespace} storageclass/small`);
    await ok('umount', ['--lazy', disk]);
    await rm(disk, { recursive: true });
    commands.close();
  };
});

async function list(): Promise<{ node: string }[]> {
  const args = ['volume', 'list', '-n', namespace, '-o', 'json', `--kubeconfig=${realTarget().kubeconfig}`];
  return JSON.parse(await ok(wherry, args)) as { node: string }[];
}

async function runRepairOf(target: string, reason: string, cause: string): Promise<void> {
  const repair = await commands.eventually(async () => {
    const { notes } = await commands.report(namespace, [target]);
    expect(notes).toMatchObject([{ reason, cause: expect.stringContaining(cause) }]);
    return notes[0]!.repair;
  });
  await commands.repair(namespace, `wherry() { ${shellWord(wherry)} "$@"; }\n${repair} | grep '^photos  *data'`);
}

test('the list, the metrics, the summary and why report the files of a volume', { timeout: 400_000 }, async () => {
  const volume = await kubectl('get pvc/data -o jsonpath={.spec.volumeName}');
  const path = await kubectl(`get pv/${volume} -o jsonpath={.spec.hostPath.path}`);
  const usedBytes = 3 * mebibyte;
  await writeFile(join(path, 'own'), Buffer.alloc(usedBytes));
  await writeFile(join(path, '../other'), Buffer.alloc(28 * mebibyte));
  await runRepairOf('pod/web', 'VolumeAlmostFull', 'that has only 1Mi free. Its own files take 3Mi.');

  const rows = await list();
  expect(rows).toMatchObject([{ claim: 'data', path, request: '1Mi', usedBytes, freeBytes: mebibyte }]);
  const get = (page: string): Promise<string> => kubectl(`get --raw /api/v1/nodes/${rows[0]!.node}/proxy/${page}`);
  const metrics = await get('metrics');
  for (const [name, bytes] of Object.entries({ used: usedBytes, available: mebibyte, capacity: 32 * mebibyte }))
    expect(metrics).toContain(`_stats_${name}_bytes{namespace="photos",persistentvolumeclaim="data"} ${bytes}\n`);
  const { pods } = JSON.parse(await get('stats/summary')) as { pods: { volume: object[] }[] };
  const pvcRef = { name: 'data', namespace };
  expect(pods.flatMap((one) => one.volume)).toContainEqual(expect.objectContaining({ pvcRef, usedBytes }));

  await kubectl('delete pod/web');
  await rm(join(path, '../other'));
  await runRepairOf('pvc/data', 'VolumeOverRequest', 'uses 3Mi, but requests only 1Mi');
  await rm(join(path, 'own'));
  await commands.eventually(async () => expect((await commands.report(namespace)).notes).toEqual([]));
  expect(await list()).toMatchObject([{ usedBytes: 0 }]);
});
