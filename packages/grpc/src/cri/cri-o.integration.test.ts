import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import type { Cri } from './connect.ts';
import { readCrioSettings } from './crio-settings.ts';
import { qualifiedName } from './images.ts';
import { loadImages } from './load-images.ts';
import { writeImageArchive } from './write-archive.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'cri-o-'));
  return () => {
    vi.unstubAllEnvs();
    return rm(folder, { recursive: true });
  };
});

test('a short name means Docker Hub, and other names stay as they are', () => {
  expect(['web:1', 'team/web'].map(qualifiedName)).toEqual(['docker.io/library/web:1', 'docker.io/team/web']);
  const others = ['quay.io/web', 'host:5000/web', 'localhost/web', 'sha256:ab', 'a'.repeat(64)];
  expect(others.map(qualifiedName)).toEqual(others);
});

test('an image that podman has loaded gets the name under which pods look for it', async () => {
  const script = `#!/bin/sh\n[ $1 = load ] && exec cat > /dev/null\necho "$@" >> ${folder}/calls\n`;
  await writeFile(join(folder, 'podman'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  const calls = () => readFile(join(folder, 'calls'), 'utf8');
  const status = async (_: string, { image }: { image: { image: string } }) => ({
    image: { id: new RegExp(`^tag -- (\\w+) ${image.image} `).exec(await calls())![1] },
    info: {},
  });
  const cri = { runtime: { call: async () => ({ runtimeName: 'cri-o' }) }, images: { call: status } } as unknown as Cri;
  const [id] = await loadImages(cri, writeImageArchive([{ names: ['web:1'], configuration: {}, layers: [] }]));
  expect(await calls()).toContain(`${id} docker.io/library/web:1 localhost/web:1\nuntag -- ${id} localhost/web:1\n`);
});

test('the folders of CNI and the pause image are read from the configuration on the socket', async () => {
  const text = '[crio]\n  pause_image_auth_file = "/a"\n  pause_image = "r.test/p:1"\n  plugin_dirs = ["/b/", "/c"]\n';
  await using server = createServer((_, response) => response.end(text));
  await once(server.listen(join(folder, 's')), 'listening');
  expect(await readCrioSettings(`unix://${folder}/s`)).toEqual({
    cniConfigFolder: '/etc/cni/net.d',
    cniPluginFolders: ['/b', '/c'],
    sandboxImage: 'r.test/p:1',
  });
});
