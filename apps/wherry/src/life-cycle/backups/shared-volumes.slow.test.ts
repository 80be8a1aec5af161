import { randomUUID } from 'node:crypto';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { recordExportedFolder } from '@wherry/host/nfs-export';
import { beforeEach, expect, test } from 'vitest';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { cleanUpVolumes } from '../remove/volume-data.ts';
import { restoreVolumes } from './restore-volumes.ts';

const claim = 'shop/uploads';
let host: HostWithVolumes;
let path: string;
let file: string;
beforeEach(() => {
  host = new HostWithVolumes();
  const folder = join(host.paths.home, 'disk/wherry-shared/volumes');
  path = join(folder, `pvc-${randomUUID()}`);
  file = join(host.paths.home, 'saved');
  host.sh(`mkdir -p ${path}; echo photo > ${path}/data; echo ${claim} > ${path}.claim`);
  recordExportedFolder(host.paths.kubeletRoot, folder);
});

test('a shared volume returns to a new disk with its claim', async () => {
  expect(await host.wherry('backup', '--volumes', file)).toMatchObject({ code: 0 });
  host.sh('rm -r disk state/kubelet/exported-folders');
  await restoreVolumes(host.paths, file, { overwrite: false });
  expect(host.sh(`cat ${path}/data; stat -c %a disk/wherry-shared`)).toBe('photo\n700\n');
  expect(listLocalVolumes(host.paths)).toEqual([{ path, claim }]);
});

test('without the disk, backups fail and keep the last copy until the owner gives the folder up', async () => {
  host.addVolume('shop/orders');
  await host.wherry('backup', '--scheduled');
  const [complete = ''] = globSync(`${host.directory}/*.backup`);
  host.sh('rm -r disk');
  for (let round = 0; round < 4; round++) await host.wherry('backup', '--scheduled');
  expect(existsSync(complete)).toBe(true);
  const { code, err } = await host.wherry('backup', '--volumes', file);
  expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('wherry-shared/volumes is missing') });
  host.sh(/rm \S+\.json/.exec(err)![0]);
  expect(await host.wherry('backup', '--volumes', file)).toMatchObject({ code: 0 });
});

test('a link in the export is neither saved nor restored to', async () => {
  await host.wherry('backup', '--volumes', file);
  host.sh(`rm -r ${path}; ln -s ${host.paths.pki} ${path}`);
  expect(listLocalVolumes(host.paths)).toEqual([]);
  await expect(restoreVolumes(host.paths, file, { overwrite: true })).rejects.toThrow('is a link');
});

test('a reset lists shared volumes, and a later one with --delete-volumes leaves nothing', () => {
  host.sh('rm -r state/copies state/*.json');
  expect(cleanUpVolumes(host.paths.state, false)).toEqual({ volumes: [{ path, claim, isMounted: false }], others: [] });
  expect(cleanUpVolumes(host.paths.state, true)).toEqual({ volumes: [], others: [] });
  expect(host.sh('ls -A disk')).toBe('');
  expect(existsSync(host.paths.state)).toBe(false);
});
