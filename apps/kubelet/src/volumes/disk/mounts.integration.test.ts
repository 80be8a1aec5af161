import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { mountTmpfs, unmount } from './mounts.ts';

test.runIf(process.getuid?.() === 0).each([0, 1 << 20])(
  'a tmpfs of %d bytes is never swapped, if the kernel can prevent that',
  async (sizeBytes) => {
    using dir = mkdtempDisposableSync(join(tmpdir(), 'secret-'));
    const isSupported = spawnSync('mount', ['-t', 'tmpfs', '-o', 'noswap', 'tmpfs', dir.path]).status === 0;
    if (isSupported) await unmount(dir.path);
    await mountTmpfs(dir.path, sizeBytes);
    const mounts = readFileSync('/proc/self/mountinfo', 'utf8').split('\n');
    await unmount(dir.path);
    const line = mounts.find((one) => one.includes(dir.path));
    expect(line?.includes('noswap')).toBe(isSupported);
    expect(line?.includes('size=1024k')).toBe(sizeBytes > 0);
  },
);
