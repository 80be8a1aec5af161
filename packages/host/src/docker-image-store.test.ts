import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findImageStore } from './docker-image-store.ts';

const layers = 'io.containerd.snapshotter.v1.overlayfs';
const info = {
  DockerRootDir: '/docker',
  Driver: 'overlayfs',
  DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']],
  Containerd: { Address: '/run/containerd/containerd.sock' },
};
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'image-store-'));
  for (const store of ['var/lib/containerd', 'data', 'docker/containerd/daemon'])
    mkdirSync(join(root, store, layers), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true }));

test("images in containerd's store are in the directory of containerd", () => {
  expect(findImageStore(info, root)).toBe(`/var/lib/containerd/${layers}`);
  expect(findImageStore({ ...info, DriverStatus: [['Backing Filesystem', 'extfs']] }, root)).toBe('/docker');
});

test.each([
  ['version = 2\nroot = "/data" # second disk\n[grpc]\n', '/data'],
  ["root='/data'", '/data'],
  ['#root = "/data"\n[plugins.one]\n  root = "/data"\n', '/var/lib/containerd'],
])('the configuration %j of containerd puts the images in %s', (text, store) => {
  mkdirSync(join(root, 'etc/containerd'), { recursive: true });
  writeFileSync(join(root, 'etc/containerd/config.toml'), text);
  expect(findImageStore(info, root)).toBe(`${store}/${layers}`);
});

test('a containerd that Docker has started keeps the images in the directory of Docker', () => {
  const Containerd = { Address: '/var/run/docker/containerd/containerd.sock' };
  expect(findImageStore({ ...info, Containerd }, root)).toBe(`/docker/containerd/daemon/${layers}`);
});
