// Runs as root in the virtual machine, because many kernels lack project quotas. 09-size-limits bundles it.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, statfsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { enforceSizeAnnotation } from '@wherry/api';
import { packVolume } from '@wherry/host/volume-tar';
import { applySizeLimit, removeSizeLimit } from '../../../apps/kubelet/src/volumes/disk/size-limit.ts';
import type { TaskContext } from '../../../apps/kubelet/src/volumes/move/move-context.ts';
import { moveTasks } from '../../../apps/kubelet/src/volumes/move/move-tasks.ts';

const full = /No space left on device|Disk quota exceeded/;

for (const type of ['xfs', 'ext4']) {
  await describe(type, async () => {
    const disk = mkdtempSync('/var/tmp/size limits-');
    const sh = (script: string, cwd = disk): string =>
      execSync(script, { cwd, env: { ...process.env, disk }, encoding: 'utf8', stdio: 'pipe' });
    const volumeOf = (name: string, storage: string) => ({
      metadata: { name, annotations: { [enforceSizeAnnotation]: 'true' } },
      spec: { capacity: { storage }, hostPath: { path: `${disk}/${name}` } },
    });
    const apply = (folder: string, storage: string): Promise<void> =>
      applySizeLimit(`${disk}/${folder}`, volumeOf(folder, storage));
    // Root in an unprivileged container lacks this capability.
    const write = (file: string, sizeMiB: number): string =>
      sh(`setpriv --bounding-set=-sys_resource dd if=/dev/zero of=${file} bs=1M count=${sizeMiB} conv=fsync`);
    const sizeMiB = (folder: string): number => {
      const { blocks, bsize } = statfsSync(`${disk}/${folder}`);
      return (blocks * bsize) / 2 ** 20;
    };
    const projectOf = (folder: string): number => Number.parseInt(sh(`lsattr -dp ${folder}`), 10);
    const mountAgain = (option: string, between = ':'): string =>
      sh(`umount "$disk" && ${between} && mount -o ${option} "$disk.raw" "$disk"`, '/');

    before(() => sh(`truncate -s 320M "$disk.raw" && mkfs.${type} -q "$disk.raw" && mount "$disk.raw" "$disk"`, '/'));
    after(() => {
      sh('umount "$disk" && rmdir "$disk"', '/');
      rmSync(`${disk}.raw`);
    });

    await test('a disk is refused until it enforces quotas', async () => {
      sh('mkdir a');
      await assert.rejects(apply('a', '4Mi'), /project quotas are off/);
      // These mounts count the use, and enforce nothing.
      if (type === 'xfs') mountAgain('pqnoenforce');
      else mountAgain('defaults', 'tune2fs -O project -Q prjquota "$disk.raw"');
      await assert.rejects(apply('a', '4Mi'), /project quotas are off/);
      mountAgain('prjquota');
      await apply('a', '4Mi');
      write('a/first', 3);
      assert.throws(() => write('a/second', 2), full);
    });

    await test('a limit grows, does not shrink, and stays on the disk', async () => {
      await Promise.all([apply('a', '8Mi'), apply('a', '6Mi')]);
      write('a/second', 2);
      const id = projectOf('a');
      mountAgain('prjquota');
      await apply('a', '4Mi');
      assert.deepEqual([projectOf('a'), sizeMiB('a')], [id, 8]);
    });

    await test('a moved folder keeps its limit, and the old one does not count', async () => {
      sh('mv a a.old && mkdir -p a.incoming/data');
      await apply('a.incoming/data', '8Mi');
      write('a.incoming/data/first', 7);
      sh('mv a.incoming/data a');
      await apply('a', '8Mi');
      await removeSizeLimit(`${disk}/a.old`);
      assert.equal(sizeMiB('a.old'), sizeMiB('.'));
      assert.throws(() => write('a/second', 2), full);
    });

    await test('restored files count, even above the limit, and links are not followed', async () => {
      sh('mkdir -p b/sub outside && ln -s ../outside b/link && mkfifo b/pipe');
      write('b/sub/first', 5);
      await apply('b', '4Mi');
      assert.throws(() => write('b/sub/second', 1), full);
      assert.equal(projectOf('outside'), 0);
      sh('rm b/sub/first && sync -f .');
      write('b/sub/second', 1);
    });

    await test('the backup of a lost node is restored above the limit', async () => {
      sh('mkdir saved');
      write('saved/first', 5);
      const archive = await buffer(packVolume(`${disk}/saved`, assert.fail));
      const context = {
        volume: volumeOf('restored', '4Mi'),
        rootDir: `${disk}/kubelet`,
        evictionBytes: () => 0,
        stream: new PassThrough().end(archive),
        query: new URLSearchParams({ size: String(archive.length), sha256: hash('sha256', archive) }),
        signal: new AbortController().signal,
        onProgress: () => undefined,
      } as unknown as TaskContext;
      await moveTasks.unpack(context);
      await moveTasks.activate(context);
      sh('cmp saved/first restored/first');
      assert.throws(() => write('restored/second', 1), full);
    });

    await test('an interrupted assignment is completed', async () => {
      await removeSizeLimit(`${disk}/b`);
      sh('chattr -p 0 b/sub/second');
      await apply('b', '4Mi');
      assert.deepEqual([projectOf('b/sub/second'), sizeMiB('b')], [projectOf('b'), 4]);
    });

    await test('a folder with the project of another volume does not change that limit', async () => {
      sh('mkdir c');
      await apply('c', '4Mi');
      sh(`rm a/* && sync -f . && chattr -p ${projectOf('a')} c`);
      const refusal = await apply('c', '20Mi').then(() => '', String);
      assert.match(refusal, /is not in its project/);
      await removeSizeLimit(`${disk}/c`);
      sh(refusal.replace(/.* run: /, ''));
      await apply('c', '20Mi');
      assert.deepEqual([sizeMiB('a'), sizeMiB('c')], [8, 20]);
    });

    await test('a folder in a project of the administrator is refused', async () => {
      sh('mkdir own && chattr +P -p 7 own && mkdir own/d');
      await assert.rejects(apply('own/d', '4Mi'), /inside the project 7/);
      assert.equal(projectOf('own/d'), 7);
    });

    await test('the exceptions in the manual exist', () => {
      const privileged = (): string => sh('fallocate -l 30M c/privileged');
      if (type === 'xfs') assert.throws(privileged, full);
      else privileged();
      if (type === 'ext4') assert.throws(() => renameSync(`${disk}/b/link`, `${disk}/b/renamed`), /EXDEV/);
      sh('mv b/link b/renamed && chmod 777 b');
      sh(`setpriv --reuid=1000 sh -ec 'touch b/own; chattr -p 0 b/own; fallocate -l 30M b/own'`);
      assert.throws(() => sh('unshare --map-root-user chattr -p 0 b/sub/second'), /Invalid argument/);
    });
  });
}
