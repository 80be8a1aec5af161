import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findOnPath } from './packages.ts';

test('the search on PATH skips folders and files that are not executable, and follows links', () => {
  const dir = mkdtempSync(join(tmpdir(), 'path-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  });
  const folders = ['empty', 'text', 'folder', 'link'].map((name) => join(dir, name));
  for (const folder of folders) mkdirSync(folder);
  writeFileSync(join(dir, 'text/env'), 'export A=1\n');
  mkdirSync(join(dir, 'folder/env'));
  symlinkSync(process.execPath, join(dir, 'link/env'));
  vi.stubEnv('PATH', folders.join(':'));
  expect(findOnPath('env')).toBe(join(dir, 'link/env'));
});
