import { mkdtempDisposableSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeVolumeFiles } from './atomic-writer.ts';

const files = new Map([['key', { data: Buffer.from('value'), mode: 0o644 }]]);

test('a write succeeds after a crash has left the temporary link', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'atomic-writer-'));
  symlinkSync('..earlier', join(folder.path, '..data_tmp'));
  await writeVolumeFiles(folder.path, files, undefined);
  expect(readFileSync(join(folder.path, 'key'), 'utf8')).toBe('value');
});

test('a write of the same files adds the names that a crash has left out', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'atomic-writer-'));
  await writeVolumeFiles(folder.path, files, undefined);
  rmSync(join(folder.path, 'key'));
  await writeVolumeFiles(folder.path, files, undefined);
  expect(readFileSync(join(folder.path, 'key'), 'utf8')).toBe('value');
});
