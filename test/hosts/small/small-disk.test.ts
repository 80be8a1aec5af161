import { type ChildProcess, spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodes } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ok } from '../../harness/run.ts';
import { type KubeletNode, netns, startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const mb = 1_000_000;
const registryAddress = '127.0.0.1:5000';
/** The default threshold for the disk with the images. */
const minFreeShare = 0.15;

/** A node with an engine and a disk of its own, and upstream's thresholds for the disk. */
let disk: string;
let node: KubeletNode;
let registry: ChildProcess | undefined;
const temporary = process.env['TMPDIR'];

beforeAll(async () => {
  disk = mkdtempSync(join(tmpdir(), 'small-disk-'));
  await ok('mount', ['-t', 'tmpfs', '-o', 'size=800m', 'tmpfs', disk]);
  process.env['TMPDIR'] = disk;
  node = await startKubeletNode(['--minimum-image-ttl-duration=0s', '--eviction-pressure-transition-period=5s']);
  await node.docker('import', join(node.rootDir, 'image.tar'), 'built:1');
  await startRegistry();
  await node.startKubelet(['--eviction-hard=nodefs.available<10%,imagefs.available<15%']);
}, 300_000);
afterAll(async () => {
  registry?.kill();
  await node?.close();
  if (temporary === undefined) delete process.env['TMPDIR'];
  else process.env['TMPDIR'] = temporary;
  await ok('umount', [disk]);
  rmSync(disk, { recursive: true });
}, 300_000);

/** Serves an image with a file of 60 MB. */
async function startRegistry(): Promise<void> {
  const [archive, large] = [join(node.rootDir, 'large.tar'), join(node.rootDir, 'large')];
  copyFileSync(join(node.rootDir, 'image.tar'), archive);
  writeFileSync(large, Buffer.alloc(60 * mb, 1));
  await ok('tar', ['--append', '-C', node.rootDir, '-f', archive, 'large']);
  rmSync(large);
  const program = fileURLToPath(new URL('../../harness/node/registry.ts', import.meta.url));
  const command = [`--net=/run/netns/${netns}`, process.execPath, program, archive, '5000'];
  registry = spawn('setpriv', ['--pdeathsig=KILL', 'nsenter', ...command], { stdio: 'inherit' });
  await eventually('the registry answers', () => node.docker('pull', `${registryAddress}/first:1`));
  await node.docker('rmi', `${registryAddress}/first:1`);
}

const images = async (): Promise<string[]> =>
  (await node.docker('images', '--format', '{{.Repository}}')).split('\n').filter((name) => name !== '');

/** Lets a pod write until 20 MB less than the threshold are free. */
async function fill(pod: string): Promise<void> {
  const { bavail, blocks, bsize } = statfsSync(disk);
  const count = Math.ceil((bavail * bsize - minFreeShare * blocks * bsize) / mb) + 20;
  const script = `i=0; while [ $i -lt ${count} ]; do printf '%01000000d' 0; i=$((i+1)); done >> /file`;
  expect(await node.exec(pod, ['sh', '-c', script])).toMatchObject({ status: { status: 'Success' } });
}

const hasPressure = async (): Promise<boolean> => {
  const { status } = await node.client.resource(nodes).get('node');
  return status?.conditions?.find(({ type }) => type === 'DiskPressure')?.status === 'True';
};

test('a full disk costs unused images first, then the pod that fills it, and nothing else', async () => {
  await node.create('short', {
    containers: [{ name: 'app', image: `${registryAddress}/pulled:1`, command: ['sleep', '1000'] }],
  });
  for (const name of ['quiet', 'filler']) await node.create(name, {});
  for (const name of ['short', 'quiet', 'filler']) await node.pod(name, ({ status }) => status?.phase === 'Running');
  await node.client.raw({ method: 'DELETE', path: '/api/v1/namespaces/default/pods/short' });
  await node.gone('short');
  const quiet = (await node.pod('quiet', () => true)).status?.containerStatuses?.[0]?.containerID;
  expect(await images()).toContain(`${registryAddress}/pulled`);

  await fill('filler');
  await eventually('the unused image is removed', async () => {
    if ((await images()).includes(`${registryAddress}/pulled`)) throw new Error('it is still there');
  });
  expect((await node.pod('filler', () => true)).status?.phase).toBe('Running');

  await fill('filler');
  const { status } = await node.pod('filler', (pod) => pod.status?.phase === 'Failed');
  expect(status?.reason).toBe('Evicted');
  expect(status?.message).toMatch(/^The node was low on resource: ephemeral-storage\. /);
  await eventually('the node recovers', async () => {
    if (await hasPressure()) throw new Error('DiskPressure');
  });
  const kept = await node.pod('quiet', (pod) => pod.status?.phase === 'Running');
  expect(kept.status?.containerStatuses?.[0]).toMatchObject({ containerID: quiet, restartCount: 0 });
  expect(await images()).toEqual(expect.arrayContaining(['built', 'kubelet-test']));
}, 600_000);
