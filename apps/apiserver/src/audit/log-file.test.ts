import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { LogFile } from './log-file.ts';
import { rotatedFileName } from './log-backups.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-audit-'));
});
afterEach(() => rm(folder, { recursive: true }));

test('if a compressed file cannot be created, the error is reported and the plain file is kept', async () => {
  const backup = rotatedFileName('audit.log', Date.now());
  await writeFile(join(folder, backup), 'old\n');
  // A folder has the name of the compressed file.
  await mkdir(join(folder, `${backup}.gz`));
  const errors: Error[] = [];
  const file = await LogFile.open({
    path: join(folder, 'audit.log'),
    maxBytes: 0,
    maxBackups: 0,
    maxAgeDays: 0,
    compress: true,
    onError: (error) => errors.push(error),
  });
  await eventually(() => expect(errors).toHaveLength(1));
  await file.close();
  expect(errors).toEqual([expect.objectContaining({ code: 'EISDIR', syscall: 'open' })]);
  expect(await readdir(folder)).toContain(backup);
});
