import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { ok, start } from '../../harness/run.ts';

let home: string;
let volume: string;
const sh = (script: string) =>
  ok('sh', ['-ec', script], { cwd: home, env: { V: volume, W: wherry }, timeoutMs: 600_000 });
const backup = '"$W" backup --volumes --home=. saved';
const restore = '"$W" restore --volumes --overwrite --home=. saved';

beforeEach(() => {
  home = mkdtempSync('/tmp/disks-');
  volume = `${home}/state/local-path/pvc-${randomUUID()}`;
  mkdirSync(volume, { recursive: true });
});

async function useSmallDisk(): Promise<void> {
  await sh('mount -t tmpfs -o size=100m tmpfs .; mkdir -p $V');
}

test('a backup stops before the disk is full, and the earlier file stays', async () => {
  await useSmallDisk();
  const state = 'ls -A; sha256sum saved';
  const before = await sh(`${backup} >&2; head -c 49M /dev/urandom > $V/file; ${state}`);
  await expect(sh(backup)).rejects.toThrow(/\nerror: the disk of \S+ is too full: 5 MiB must stay free.*\n$/);
  expect(await sh(state)).toBe(before);
  await sh(`truncate --size=40M $V/file; ${backup}`);
});

test('a restore stops before the disk is full, and the volume stays', async () => {
  await useSmallDisk();
  await sh(`head -c 40M /dev/urandom > $V/file; ${backup}; echo newer > $V/note`);
  await expect(sh(restore)).rejects.toThrow('is too full');
  expect(await sh('cat $V/note; ls -d $V*')).toBe(`newer\n${volume}\n`);
});

test('owners and special modes return, and a mounted file system is neither saved nor moved', async () => {
  await sh(
    'cd $V; touch file; chown 70000:71 . file; chmod 6750 file; mkdir disk; mount -t tmpfs x disk; touch disk/x',
  );
  expect(await sh(`${backup} 2>&1`)).toContain('does not contain other file systems');
  await expect(sh(restore)).rejects.toThrow('unmount it first');
  expect(await sh(`umount $V/disk; ${restore}; cd $V; stat -c '%u %g %a' . file; ls disk`)).toBe(
    '70000 71 755\n70000 71 6750\n',
  );
});

test('a directory that turns into a link during the backup does not lead outside', async () => {
  await sh('mkdir outside $V/a; for i in $(seq 500); do echo private > outside/$i; echo own > $V/a/$i; done');
  const swap =
    "for (;;) { fs.renameSync('a', 'b'); fs.symlinkSync('../../../outside', 'a'); fs.unlinkSync('a'); fs.renameSync('b', 'a'); }";
  await sh(backup);
  const { child } = start(process.execPath, ['-e', `process.chdir(process.argv[1]); ${swap}`, volume]);
  onTestFinished(() => void child.kill());
  // A backup may fail because of the change.
  for (let round = 0; round < 10; round++) await sh(`${backup} || true; ! grep private saved`);
});

test('the memory does not grow with the size of a volume', async () => {
  await sh('yes | head -c 1G > $V/file');
  for (const command of [backup, restore])
    expect(Number(await sh(`/usr/bin/time -f %M -o peak ${command} >&2; cat peak`))).toBeLessThan(400 * 1024);
  await sh('cmp $V/file $V.before-restore-*/file; rm -r saved state');
});

test('a volume that is too large for the disk is left out, and the others are saved', async () => {
  await useSmallDisk();
  // The disk fills while the small volume has given more bytes than the large one.
  const large = 'state/local-path/pvc-ffffffff-ffff-ffff-ffff-ffffffffffff';
  await sh(`mkdir ${large}; head -c 20M /dev/urandom > $V/file; head -c 50M /dev/urandom > ${large}/file`);
  await expect(sh(backup)).rejects.toThrow(/ffff was not saved: .* is too full/);
  expect(await sh(`rm -r state; ${restore} 2>&1; test -s $V/file`)).toMatch(/this backup lacks \S+ffff;/);
});

test('a volume that does not fit returns with the printed command when there is room', async () => {
  await useSmallDisk();
  const message = await sh(`head -c 40M /dev/urandom > $V/file; mkdir -p state/kubelet/persistent-volumes
    printf '{"path":"%s","claim":"shop/db"}' $V > state/kubelet/persistent-volumes/$(basename $V)
    ${backup}; ! ${restore} 2>&1`);
  await sh(`truncate --size=1 $V/file; "$W" ${message.split('run: wherry ')[1]}`);
  expect(await sh('stat -c %s $V/file')).toBe(`${40 * 2 ** 20}\n`);
});

test('a folder so deep that it would crash tar stops neither the backup nor the restore', async () => {
  await sh(`cd $V; echo kept > file; perl -e 'mkdir "d" and chdir "d" for 1..30000'`);
  expect(await sh(`${backup} 2>&1`)).toContain('too long');
  expect(await sh(`rm -rf $V; ${restore}; cat $V/file; rm -rf $V`)).toBe('kept\n');
});
