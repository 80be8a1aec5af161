import { mkdtempDisposable, mkdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { test, expect } from 'vitest';
import { overlayLayers, DockerImages } from './docker-images.ts';

test('the layers of an image are named by their short links, but only with the storage driver overlay2', async () => {
  await using root = await mkdtempDisposable(join(tmpdir(), 'overlay-'));
  for (const layer of ['1', '2', '3']) {
    await mkdir(join(root.path, layer));
    await writeFile(join(root.path, layer, 'link'), `L${layer}`);
  }
  const Data = { UpperDir: `${root.path}/3/diff`, LowerDir: `${root.path}/2/diff:${root.path}/1/diff` };
  expect(await overlayLayers({ Name: 'overlay2', Data })).toEqual({ root: root.path, paths: ['l/L3', 'l/L2', 'l/L1'] });
  expect(await overlayLayers({ Name: 'btrfs', Data: null })).toBeUndefined();
  expect(await overlayLayers(undefined)).toBeUndefined();
});

test('an image without names has no tags and digests', async () => {
  const listed = { Id: 'a', ParentId: 'b', RepoTags: ['<none>:<none>'], RepoDigests: null, Size: 5 };
  const docker = { listImages: async () => [listed] } as unknown as Docker;
  expect(await new DockerImages({ docker, dockerWithoutTimeout: docker }).list()).toEqual([
    { id: 'a', parentId: 'b', tags: [], digests: [], sizeBytes: 5 },
  ]);
});
