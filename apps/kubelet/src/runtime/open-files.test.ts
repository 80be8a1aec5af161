import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openFilesLimit } from './open-files.ts';

test.each([
  { kernel: 2 ** 30, own: 524_288, canRaise: true, limit: 1_048_576 },
  { kernel: 2 ** 30, own: 2 ** 30, canRaise: false, limit: 1_048_576 },
  { kernel: 2 ** 30, own: 20_000, canRaise: false, limit: undefined },
  { kernel: 65_536, own: 4096, canRaise: true, limit: 65_536 },
  { kernel: 1_048_576, own: 524_288, canRaise: true, limit: 1_048_576 },
])('containers get the usual limit of open files if it can be set: %j', async (host) => {
  const root = mkdtempSync(join(tmpdir(), 'open-files-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const folder of ['proc/sys/fs', 'proc/self']) mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(join(root, 'proc/sys/fs/nr_open'), `${host.kernel}\n`);
  writeFileSync(
    join(root, 'proc/self/limits'),
    `Max processes  9  9  processes\nMax open files  1024  ${host.own}  files\n`,
  );
  expect(await openFilesLimit(host.canRaise, root)).toBe(host.limit);
});
