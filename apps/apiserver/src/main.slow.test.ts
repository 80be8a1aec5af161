import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, mkdirSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allowFirstStart } from '@wherry/store/first-start';
import { mainFileOf } from '@wherry/harness/programs';
import { expect, test } from 'vitest';

test('an apiserver without a certificate names the missing flag', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-apiserver-'));
  const args = [mainFileOf('apiserver'), `--data-dir=${folder.path}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect([status, stdout + stderr]).toEqual([1, expect.stringContaining('--tls-cert-file is required')]);
});

test('with --require-store, an apiserver creates a store only at its first start', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-apiserver-'));
  const start = (): string => {
    const args = [mainFileOf('apiserver'), `--data-dir=${folder.path}`, '--require-store'];
    return spawnSync(process.execPath, args, { encoding: 'utf8' }).output.join('');
  };
  mkdirSync(join(folder.path, 'lost+found'));
  expect(start()).toContain(`has had a store, but ${folder.path} contains none`);
  expect(readdirSync(folder.path)).toEqual(['lost+found']);
  allowFirstStart(folder.path, 'existing');
  expect(start()).toContain('has had a store');
  allowFirstStart(folder.path);
  expect(start()).toContain('opened store');
  expect(readdirSync(folder.path)).not.toContain('first-start');
});
