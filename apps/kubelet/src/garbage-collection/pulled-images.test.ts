import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { EngineEvent } from '../runtime/docker/engine/events.ts';
import { PulledImages } from './pulled-images.ts';

const log = { debug() {}, info() {}, warn() {}, error() {} };
let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'images-'));
});
afterEach(() => rm(dir, { recursive: true }));

/** Fakes an engine. Each pull brings the image `id-of-NAME`. */
function engine() {
  const ids = new Map<string, string>();
  const docker = {
    listImages: async () => [...ids].map(([name, Id]) => ({ Id, RepoTags: [name], Size: 1 })),
    getImage: (name: string) => ({ inspect: async () => ({ Id: ids.get(name), RepoTags: [name] }) }),
  };
  const pull = (name: string) => async () => void ids.set(name, `id-of-${name}`);
  return { docker: docker as unknown as Docker, pull };
}
const event = (Action: string, ID: string): EngineEvent => ({ Action, Actor: { ID }, timeNano: 1 });

test('pulled images are still known after a restart', async () => {
  const { docker, pull } = engine();
  const images = await PulledImages.open(docker, join(dir, 'images.json'), log, 0);
  await images.record('a:1', 7, pull('a:1'));
  const expected = [{ id: 'id-of-a:1', tags: ['a:1'], pulledAtMs: 7 }];
  expect(images.all).toEqual(expected);
  expect((await PulledImages.open(docker, join(dir, 'images.json'), log, 0)).all).toEqual(expected);
});

test('an image that another user pulls too is no longer recorded', async () => {
  const { docker, pull } = engine();
  const images = await PulledImages.open(docker, join(dir, 'images.json'), log, 0);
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
  const { docker, pull } = engine();
  const images = await PulledImages.open(docker, join(dir, 'images.json'), log, 0);
  for (const action of ['tag', 'load']) {
    await images.record('a:1', 7, pull('a:1'));
    await images.notice(event(action, 'a:1'));
    expect(images.all).toEqual([]);
  }
});

test('a failed pull records nothing, and does not hide the pull of another user', async () => {
  const { docker, pull } = engine();
  const images = await PulledImages.open(docker, join(dir, 'images.json'), log, 0);
  await images.record('a:1', 7, pull('a:1'));
  await images.notice(event('pull', 'a:1'));
  const failing = images.record('a:1', 8, () => Promise.reject(new Error('no network')));
  await expect(failing).rejects.toThrow('no network');
  await images.notice(event('pull', 'a:1'));
  expect(images.all).toEqual([]);
});
