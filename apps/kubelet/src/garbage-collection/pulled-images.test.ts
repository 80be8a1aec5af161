import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ImageService, ImageEvent } from '../runtime/image-service.ts';
import { PulledImages } from './pulled-images.ts';

const log = { debug() {}, info() {}, warn() {}, error() {} };
let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'images-'));
});
afterEach(() => rm(dir, { recursive: true }));

/** Fakes the images of a node. Each pull brings the image `id-of-NAME`. */
function fakeImages() {
  const ids = new Map<string, string>();
  const service = {
    list: async () => [...ids].map(([name, id]) => ({ id, tags: [name] })),
    status: async (name: string) => ({ id: ids.get(name), tags: [name] }),
  };
  const pull = (name: string) => async () => void ids.set(name, `id-of-${name}`);
  return { service: service as unknown as ImageService, pull };
}
const event = (action: ImageEvent['action'], name: string): ImageEvent => ({ action, name, timeMs: 1 });

test('pulled images are still known after a restart', async () => {
  const { service, pull } = fakeImages();
  const images = await PulledImages.open(service, join(dir, 'images.json'), log, 0);
  await images.record('a:1', 7, pull('a:1'));
  const expected = [{ id: 'id-of-a:1', tags: ['a:1'], pulledAtMs: 7 }];
  expect(images.all).toEqual(expected);
  expect((await PulledImages.open(service, join(dir, 'images.json'), log, 0)).all).toEqual(expected);
});

test('an image that another user pulls too is no longer recorded', async () => {
  const { service, pull } = fakeImages();
  const images = await PulledImages.open(service, join(dir, 'images.json'), log, 0);
  await images.record('docker.io/library/a:1', 7, pull('docker.io/library/a:1'));
  await pull('a:1')();
  await images.record('a:1', 7, pull('a:1'));
  // One event for each of the pulls of this kubelet.
  await images.notice(event('pull', 'a:1'));
  await images.notice(event('pull', 'a:1'));
  expect(images.all).toHaveLength(1);
  await images.notice(event('pull', 'docker.io/library/a:1'));
  expect(images.all).toEqual([]);
});

test('an image that another user tags or loads is no longer recorded', async () => {
  const { service, pull } = fakeImages();
  const images = await PulledImages.open(service, join(dir, 'images.json'), log, 0);
  for (const action of ['tag', 'load'] as const) {
    await images.record('a:1', 7, pull('a:1'));
    await images.notice(event(action, 'a:1'));
    expect(images.all).toEqual([]);
  }
});

test('a failed pull records nothing, and does not hide the pull of another user', async () => {
  const { service, pull } = fakeImages();
  const images = await PulledImages.open(service, join(dir, 'images.json'), log, 0);
  await images.record('a:1', 7, pull('a:1'));
  await images.notice(event('pull', 'a:1'));
  const failing = images.record('a:1', 8, () => Promise.reject(new Error('no network')));
  await expect(failing).rejects.toThrow('no network');
  await images.notice(event('pull', 'a:1'));
  expect(images.all).toEqual([]);
});
