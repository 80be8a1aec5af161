import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { restoreVolumes } from '../../../apps/wherry/src/life-cycle/backups/restore-volumes.ts';
import { HostWithVolumes } from '../../../apps/wherry/src/testing/host-with-volumes.ts';
import { releasedCommits } from '../../harness/released.ts';
import { ok } from '../../harness/run.ts';
import { describeReleased, ReleasedFiles } from './released-files.ts';

const withVolumes = releasedCommits.slice(releasedCommits.indexOf('f5e77c22'));

describeReleased('backups of volumes of a released version', defineTests, withVolumes);

function defineTests(commit: string): void {
  let sources: ReleasedFiles;
  beforeAll(() => {
    sources = ReleasedFiles.sources(commit);
  });
  afterAll(() => sources[Symbol.dispose]());
  const released = ({ paths }: HostWithVolumes, ...args: string[]) =>
    ok(process.execPath, [sources.path('apps/wherry/src/main.ts'), ...args, `--home=${paths.home}`]);

  test('all volumes return, although one has a path that is too long', async () => {
    const host = new HostWithVolumes();
    const file = join(host.paths.home, 'saved');
    const odd = host.addVolume('tenant/odd');
    const orders = host.addVolume('shop/orders');
    host.sh(`mkdir -p ${odd}/${`${'d'.repeat(200)}/`.repeat(21)}`);
    await released(host, 'backup', '--volumes', file);
    host.sh('rm -rf state/local-path');
    await restoreVolumes(host.paths, file, { overwrite: false });
    expect(host.sh(`cat ${odd}/data ${orders}/data`)).toBe('tenant/oddshop/orders');
  });

  test.for([
    ['its directory is used further', 'true'],
    ['its disk is awaited', 'mv usb disk; mkdir -p usb/wherry'],
  ] as const)('after the upgrade, %s', async ([, change]) => {
    const host = new HostWithVolumes();
    host.addVolume('shop/db');
    await released(host, 'backup', '--scheduled');
    host.sh(change);
    const first = await host.wherry('backup', '--scheduled');
    expect(first.err.includes('is gone')).toBe(change !== 'true');
    host.sh('if test -d disk; then rm -r usb; mv disk usb; fi');
    expect(await host.wherry('backup', '--scheduled')).toMatchObject({ code: 0 });
  });

  test('it reads a backup of this version that lacks a volume, and its record', async () => {
    const host = new HostWithVolumes();
    const path = host.addVolume('shop/db');
    const lost = host.addVolume('shop/lost');
    host.sh(`rm -r ${lost}`);
    await host.wherry('backup', '--scheduled');
    const verify = await sources.load<(file: string) => unknown>(
      'apps/wherry/src/store/backups/archive.ts',
      'verifyBackup',
    );
    expect(await verify(host.sh(`ls ${host.directory}/*`).trim())).toMatchObject({ volumes: [{ path }] });
    host.sh(`mkdir ${lost}`);
    await released(host, 'backup', '--scheduled');
  });
}
