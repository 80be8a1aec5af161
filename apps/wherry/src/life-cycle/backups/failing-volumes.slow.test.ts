import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packVolume } from '@wherry/host/volume-tar';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { checkBackups } from '../../checks/cluster/check-backups.ts';
import { packBackup, verifyBackup, volumeEntry } from '../../store/backups/archive.ts';
import { writePrivateFile } from '../../store/read-store.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { omittingFailedVolumes } from './omit-volumes.ts';
import { restoreMissingVolumes, restoreVolumes } from './restore-volumes.ts';
import { UnpreparedVolumesError, VolumeHooks } from './volume-hooks.ts';

let host: HostWithVolumes;
let odd: string;
let orders: string;
let file: string;
beforeEach(() => {
  host = new HostWithVolumes();
  odd = host.addVolume('tenant/odd');
  orders = host.addVolume('shop/orders');
  file = join(host.paths.home, 'saved');
});

const backUp = () => host.wherry('backup', '--volumes', file);

function loseAndRestore(): Promise<void> {
  host.sh('rm -rf state/local-path');
  return restoreVolumes(host.paths, file, { overwrite: false });
}

test('paths that cannot be restored are left out with a warning, and the longest possible one returns', async () => {
  const folder = `${'d'.repeat(200)}/`.repeat(20);
  host.sh(`cd ${odd}; mkdir -p ${folder}; touch ${folder}${'e'.repeat(73)}; ln data ${folder}${'f'.repeat(74)}`);
  expect(await backUp()).toMatchObject({ code: 0, err: expect.stringMatching(/tenant\/odd.*too long/) });
  await loseAndRestore();
  expect(host.sh(`cd ${odd}; ls ${folder}; cat data`)).toBe(`${'e'.repeat(73)}\ntenant/odd`);
});

test('a file with a lease is left out, and the command and the status name it', async () => {
  host.sh(`echo held > ${odd}/leased`);
  // 1024 is F_SETLEASE, and 1 is F_WRLCK.
  const script = '$SIG{IO} = "IGNORE"; open F, "leased"; fcntl F, 1024, 1 or die; syswrite STDOUT, "x"; <STDIN>';
  const holder = spawn('perl', ['-e', script], { cwd: odd });
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, 'data');
  const warning = expect.stringMatching(/tenant\/odd.*leased/);
  expect(await backUp()).toMatchObject({ code: 0, err: warning });
  await host.wherry('backup', '--scheduled');
  expect(await checkBackups(host.paths, { list: async () => [] }, new Date())).toMatchObject([{ note: warning }]);
  await loseAndRestore();
  expect(host.sh(`cat ${odd}/data ${orders}/data`)).toBe('tenant/oddshop/orders');
});

test('a backup without an unreadable volume has the others, and replaces no earlier file', async () => {
  await backUp();
  host.sh(`rm -r ${odd}; touch ${odd}`);
  expect(await backUp()).toMatchObject({ code: 1, err: expect.stringContaining('tenant/odd') });
  expect((await verifyBackup(file)).volumes).toHaveLength(2);
  expect((await verifyBackup(`${file}.partial`)).volumes).toEqual([{ path: orders, claim: 'shop/orders' }]);
});

test('a volume that cannot be restored stops neither the others nor the restore of a host', async () => {
  await backUp();
  const manifest = await verifyBackup(file);
  const entries = manifest.volumes!.map((volume) => ({
    name: volumeEntry(volume),
    content: volume.path === odd ? [Buffer.alloc(1e6, 'no archive')] : packVolume(orders, expect.unreachable),
  }));
  await writePrivateFile(file, packBackup(manifest, entries));
  await expect(loseAndRestore()).rejects.toThrow('cannot be written');
  expect([odd, orders].map(existsSync)).toEqual([false, true]);
  host.sh('rm -rf state/local-path');
  expect(await restoreMissingVolumes(host.paths, file, manifest.volumes!)).toEqual([
    expect.stringContaining('--claim=tenant/odd'),
  ]);
  expect([odd, orders].map(existsSync)).toEqual([false, true]);
});

test('a backup is not repeated for a volume that it has left out already', async () => {
  const volumes = [{ path: odd, claim: 'tenant/odd' }];
  const error = new UnpreparedVolumesError(volumes, 'the hook has failed');
  const save = vi.fn().mockRejectedValueOnce(error).mockRejectedValueOnce(error);
  const wanted = { volumes, hasStore: true, hooks: new VolumeHooks(host.paths) };
  await expect(omittingFailedVolumes(host.paths, wanted, save)).rejects.toBe(error);
  expect(save).toHaveBeenCalledTimes(2);
});
