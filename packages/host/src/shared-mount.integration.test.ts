import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { readMountTable } from './mount-table.ts';
import { makeShared, sharedMountDraft } from './shared-mount.ts';

describe.runIf(process.getuid?.() === 0)('a folder on a private mount', () => {
  let top: string;
  let dir: string;
  const sh = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: dir });
  const mounts = (): string[] =>
    readMountTable()
      .filter(({ path }) => path.startsWith(dir))
      .map(({ path, isShared }) => `.${path.slice(dir.length)} ${isShared ? 'shared' : 'private'}`)
      .sort();
  const allShared = ['. shared', './secret shared', './secret/inner shared', './sub-path shared'];

  beforeEach(() => {
    top = mkdtempSync(join(tmpdir(), 'wherry-shared-'));
    execFileSync('mount', ['-t', 'tmpfs', '--make-private', 'tmpfs', top]);
    dir = join(top, 'root dir');
    mkdirSync(dir);
    sh(`mkdir secret; mount -t tmpfs tmpfs secret; mkdir secret/inner; mount -t tmpfs tmpfs secret/inner
      echo key > secret/inner/file; touch sub-path; mount --bind secret/inner/file sub-path`);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    execFileSync('umount', ['--lazy', top]);
    rmdirSync(top);
  });

  test('becomes shared once, and its mounts keep their content and can be removed', async () => {
    expect([await makeShared(dir), await makeShared(dir)]).toEqual([true, false]);
    expect(mounts()).toEqual(allShared);
    expect(readFileSync(join(dir, 'sub-path'), 'utf8')).toBe('key\n');
    sh('umount sub-path secret/inner secret');
    for (const name of ['sub-path', 'secret']) rmSync(join(dir, name), { recursive: true });
    expect(readdirSync(dir)).toEqual([]);
  });

  test('becomes shared after an interrupted attempt', async () => {
    const draft = sharedMountDraft;
    sh(`mkdir ${draft}; mount --bind . ${draft}; mount --move secret ${draft}/secret`);
    await makeShared(dir);
    expect(mounts()).toEqual(allShared);
  });

  test('gets its mounts back if one of them cannot be moved', async () => {
    const before = mounts();
    const script = `#!/bin/sh\ncase $3 in */sub-path) exit 1 ;; esac\nPATH='${process.env['PATH']}' exec mount "$@"\n`;
    writeFileSync(join(top, 'mount'), script, { mode: 0o755 });
    // Deeper mounts are moved first.
    sh('mkdir moved-earlier; mount -t tmpfs tmpfs moved-earlier');
    vi.stubEnv('PATH', `${top}:${process.env['PATH']}`);
    await expect(makeShared(dir)).rejects.toThrow('sub-path');
    expect(mounts()).toEqual(['./moved-earlier private', ...before]);
  });

  test('gets no further mount if it is a mount point, or if the mount around it is shared', async () => {
    await makeShared(join(dir, 'secret'));
    expect(mounts()).toEqual(['./secret shared', './secret/inner shared', './sub-path private']);
    execFileSync('mount', ['--make-shared', top]);
    expect(await makeShared(dir)).toBe(false);
  });
});
