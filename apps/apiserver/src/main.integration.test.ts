import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('an apiserver without a certificate names the missing flag', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-apiserver-'));
  const args = [join(import.meta.dirname, 'main.ts'), `--data-dir=${folder.path}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect([status, stdout + stderr]).toEqual([1, expect.stringContaining('--tls-cert-file is required')]);
});
