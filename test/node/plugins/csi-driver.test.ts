// The driver of examples/csi-loop without a cluster: the calls that only the stock sidecars make, and repeated calls.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { GrpcClient } from '@wherry/grpc';
import { nodeService } from '@wherry/grpc/kubelet-plugins/csi';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { controllerService } from '../../../examples/csi-loop/protocol.ts';
import { Daemon } from '../../harness/daemon.ts';
import { examplePath } from '../../harness/node/csi-driver.ts';
import { detachLoopDevices, loopDevicesIn } from '../../harness/node/loop-devices.ts';
import { eventually } from '../../harness/wait.ts';

const mebibyte = 2 ** 20;
const folder = mkdtempSync(join(tmpdir(), `plugins-${process.env['WHERRY_RUN'] ?? ''}-`));
const pool = join(folder, 'pool');
const volumeCapability = { mount: {}, accessMode: { mode: 'SINGLE_NODE_WRITER' } } as const;
const volumeCapabilities = [volumeCapability];
const controller = new GrpcClient(`unix://${folder}/controller.sock`, controllerService, 120_000);
const node = new GrpcClient(`unix://${folder}/node.sock`, nodeService, 120_000);
const daemon = (name: string, ...flags: string[]): Daemon =>
  new Daemon(join(folder, `${name}.log`), [
    process.execPath,
    examplePath('main.ts'),
    `--pool-dir=${pool}`,
    `--csi-address=${folder}/${name}.sock`,
    ...flags,
  ]);
const daemons = [daemon('controller'), daemon('node', '--node-id=a', `--plugin-registration-path=${folder}`)];

const create = (name: string, more: object = {}) =>
  controller.call('CreateVolume', { name, volumeCapabilities, ...more });

/** Returns the calls that make a volume usable at a path, and those that undo them. */
function stepsOf(volumeId: string) {
  // The space shows that the driver reads the kernel's table of mounts correctly.
  const [stagingTargetPath, targetPath] = [join(folder, `${volumeId}-staging`), join(folder, `${volumeId} target`)];
  const request = { volumeId, nodeId: 'a', volumeCapability, stagingTargetPath, targetPath };
  const up = [
    () => controller.call('ControllerPublishVolume', request),
    () => node.call('NodeStageVolume', request),
    () => node.call('NodePublishVolume', request),
  ];
  const down = [
    () => node.call('NodeUnpublishVolume', request),
    () => node.call('NodeUnstageVolume', request),
    () => controller.call('ControllerUnpublishVolume', request),
  ];
  return { up, down, request, file: join(targetPath, 'file') };
}

/** Makes each call twice while a volume is used. */
async function use<T>(volumeId: string, work: (file: string) => T | Promise<T>): Promise<T> {
  const { up, down, file } = stepsOf(volumeId);
  for (const step of up) await step().then(step);
  const result = await work(file);
  for (const step of down) await step().then(step);
  return result;
}

async function startDaemons(): Promise<void> {
  for (const one of daemons) one.start();
  await eventually('the driver answers', () =>
    Promise.all([controller.call('ControllerGetCapabilities', {}), node.call('NodeGetInfo', {})]),
  );
}

beforeAll(async () => {
  mkdirSync(pool);
  await startDaemons();
});
afterEach(async () => {
  expect(await loopDevicesIn(pool)).toEqual([]);
  expect(readFileSync('/proc/self/mounts', 'utf8')).not.toContain(folder);
});
afterAll(async () => {
  await Promise.all(daemons.map((one) => one.kill()));
  for (const client of [controller, node]) client[Symbol.dispose]();
  await detachLoopDevices(pool);
});

test('a snapshot of a volume in use becomes a larger volume with the data of that moment', async () => {
  await create('source');
  const request = { name: 'snapshot', sourceVolumeId: 'source' };
  const { snapshot } = await use('source', async (file) => {
    writeFileSync(file, 'old', { flush: true });
    const response = await eventually('the volume is at rest', () => controller.call('CreateSnapshot', request));
    writeFileSync(file, 'new');
    return response;
  });
  expect(snapshot).toMatchObject({ sourceVolumeId: 'source', sizeBytes: 300 * mebibyte, readyToUse: true });
  await expect(controller.call('CreateSnapshot', { ...request, sourceVolumeId: 'other' })).rejects.toThrow(
    'AlreadyExists',
  );
  await controller.call('DeleteVolume', { volumeId: 'source' });
  expect(await controller.call('CreateSnapshot', request)).toEqual({ snapshot });

  const volumeContentSource = { snapshot: { snapshotId: 'snapshot' } };
  const { volume } = await create('restored', {
    volumeContentSource,
    capacityRange: { requiredBytes: 400 * mebibyte },
  });
  expect(volume?.contentSource).toMatchObject(volumeContentSource);
  await use('restored', async (file) => {
    expect(readFileSync(file, 'utf8')).toBe('old');
    const { usage } = await node.call('NodeGetVolumeStats', { volumeId: 'restored', volumePath: join(file, '..') });
    expect(usage[0]?.total).toBeGreaterThan(300 * mebibyte);
  });
  await controller.call('DeleteSnapshot', { snapshotId: 'snapshot' });
  await controller.call('DeleteVolume', { volumeId: 'restored' });
  expect(readdirSync(pool, { recursive: true, withFileTypes: true }).filter((one) => !one.isDirectory())).toEqual([]);
});

test('a repeated CreateVolume keeps the data, and a volume is full at its size', async () => {
  await create('full');
  await use('full', (file) => writeFileSync(file, 'data'));
  await create('full');
  await use('full', async (file) => {
    expect(readFileSync(file, 'utf8')).toBe('data');
    await expect(runProgram('fallocate', ['--length=300M', `${file}-large`])).rejects.toThrow('No space left');
  });
  await expect(create('full', { capacityRange: { requiredBytes: 400 * mebibyte } })).rejects.toThrow('AlreadyExists');
  await controller.call('ControllerExpandVolume', {
    volumeId: 'full',
    capacityRange: { requiredBytes: 400 * mebibyte },
  });
  await controller.call('ControllerExpandVolume', { volumeId: 'full', capacityRange: { requiredBytes: 1 } });
  expect(statSync(join(pool, 'v1/volumes/full')).size).toBe(400 * mebibyte);
});

test.each([
  ['InvalidArgument', { name: '../escape' }],
  ['InvalidArgument', { parameters: { speed: 'high' } }],
  ['InvalidArgument', { volumeCapabilities: [{ ...volumeCapability, mount: { fsType: 'ext4' } }] }],
  ['InvalidArgument', { volumeCapabilities: [{ mount: {}, accessMode: { mode: 'MULTI_NODE_MULTI_WRITER' } }] }],
  ['InvalidArgument', { volumeContentSource: { volume: { volumeId: '../../../escape' } } }],
  ['NotFound', { volumeContentSource: { snapshot: { snapshotId: 'missing' } } }],
  ['OutOfRange', { capacityRange: { requiredBytes: 2 ** 40 } }],
  ['OutOfRange', { capacityRange: { limitBytes: mebibyte } }],
  ['ResourceExhausted', { accessibilityRequirements: { requisite: [{ segments: { zone: 'far' } }] } }],
])('CreateVolume answers %s to %j', async (status, request) => {
  await expect(create('wrong', request)).rejects.toMatchObject({ status });
  expect(existsSync(join(pool, 'v1/volumes/wrong'))).toBe(false);
});

test('steps in the wrong order are rejected', async () => {
  await create('order');
  const { request } = stepsOf('order');
  const isRejected = (call: Promise<unknown>) => expect(call).rejects.toMatchObject({ status: 'FailedPrecondition' });
  await isRejected(node.call('NodeStageVolume', request));
  await isRejected(node.call('NodePublishVolume', request));
  await use('order', async () => {
    await isRejected(controller.call('ControllerPublishVolume', { ...request, nodeId: 'b' }));
    await isRejected(controller.call('DeleteVolume', request));
  });
  const { confirmed } = await controller.call('ValidateVolumeCapabilities', { volumeId: 'order', volumeCapabilities });
  expect(confirmed).toMatchObject({ volumeCapabilities });
});

test('a call that is killed while it works is completed by its repetition', async () => {
  const { up, down, file } = stepsOf('killed');
  const append = async () => writeFileSync(file, 'data', { flag: 'a' });
  for (const step of [() => create('killed'), ...up, append, ...down]) {
    // The kill lands at another point of the call in each run, and the result must not depend on that point.
    const first = Promise.allSettled([step()]);
    if (step === append) continue;
    await Promise.all([controller.call('ControllerGetCapabilities', {}), node.call('NodeGetInfo', {})]);
    await Promise.all([...daemons.map((one) => one.kill()), first]);
    await startDaemons();
    await eventually('the repetition succeeds', step);
  }
  expect(await use('killed', (path) => readFileSync(path, 'utf8'))).toBe('data');
});
