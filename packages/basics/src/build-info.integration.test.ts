import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { buildInfo, describeBuild, readCheckout } from './build-info.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'wherry-build-info-'));
  writeFileSync(join(root, 'package.json'), '{ "version": "1.2.3" }');
});
afterEach(() => rmSync(root, { recursive: true }));

test('the build information of a checkout contains version, commit and commit date', async () => {
  const env = { ...process.env, GIT_COMMITTER_DATE: '2026-01-02T03:04:05Z' };
  const git = (...args: string[]): string => {
    const identity = ['-c', 'user.name=tester', '-c', 'user.email=tester@example.com'];
    return execFileSync('git', ['-C', root, ...identity, ...args], { env, encoding: 'utf8' }).trim();
  };
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message=first');
  const build = await readCheckout(root);
  const gitCommit = git('rev-parse', 'HEAD');
  expect(build).toEqual({ version: '1.2.3', gitCommit, gitTreeState: 'clean', buildDate: '2026-01-02T03:04:05Z' });
  expect(describeBuild(build)).toBe(`1.2.3 (commit ${gitCommit.slice(0, 7)})`);
});

test('sources without a git repository have a version', async () => {
  const build = await readCheckout(root);
  expect(build).toMatchObject({ version: '1.2.3', gitCommit: '' });
  expect(describeBuild(build)).toBe('1.2.3');
});

test('a program in the checkout has the version of the root, because workspaces have none', async () => {
  const manifest = readFileSync(join(import.meta.dirname, '../../../package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  expect(version).toMatch(/^\d+\.\d+\.\d+/);
  expect(await buildInfo()).toMatchObject({ version });
});
