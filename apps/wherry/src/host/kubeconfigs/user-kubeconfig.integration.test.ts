import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';
import { type CallingUser, callingUser } from './calling-user.ts';
import { mergeIntoUserKubeconfig, removeFromUserKubeconfig } from './user-kubeconfig.ts';

const admin = 'contexts: [{ name: wherry, context: { cluster: wherry, user: wherry } }]\n';
let folder: string;
let paths: ClusterPaths;
let caller: CallingUser;
let homeBefore: string | undefined;

beforeEach(() => {
  folder = temporaryFolder();
  chmodSync(folder, 0o755);
  paths = clusterPaths(join(folder, 'cluster'));
  caller = { uid: 65_534, gid: 65_534, home: join(folder, 'nobody') };
  for (const path of [paths.config, caller.home, join(folder, 'root')]) mkdirSync(path, { recursive: true });
  writeFileSync(paths.adminKubeconfig, admin);
  homeBefore = process.env['HOME'];
  process.env['HOME'] = join(folder, 'root');
});
afterEach(() => {
  process.env['HOME'] = homeBefore;
});

test('a damaged kubeconfig of the user is named and kept, and does not prevent the removal of a cluster', () => {
  const path = mergeIntoUserKubeconfig(paths);
  writeFileSync(path, 'clusters: [');
  expect(() => mergeIntoUserKubeconfig(paths)).toThrow(`${path} is not a kubeconfig file`);
  removeFromUserKubeconfig(paths);
  expect(readFileSync(path, 'utf8')).toBe('clusters: [');
});

test('the context of a named cluster keeps the namespace that the user has set', () => {
  const source = { ...paths, context: 'wherry-dev' };
  writeFileSync(paths.adminKubeconfig, admin.replaceAll('wherry', 'wherry-dev'));
  const path = mergeIntoUserKubeconfig(source);
  writeFileSync(path, readFileSync(path, 'utf8').replace(/^( +)user: wherry-dev$/m, '$&\n$1namespace: mine'));
  mergeIntoUserKubeconfig(source);
  expect(readFileSync(path, 'utf8')).toContain('namespace: mine');
});

const config = (home: string): string => join(folder, home, '.kube/config');

describe.skipIf(process.getuid?.() !== 0)('the kubeconfig of a user who calls sudo', () => {
  beforeEach(() => chownSync(caller.home, caller.uid, caller.gid));

  test('is written to the home directory of this user and belongs to the user, until the cluster is removed', () => {
    expect(mergeIntoUserKubeconfig(paths, caller)).toBe(config('nobody'));
    const { uid, gid, mode } = statSync(config('nobody'));
    expect([uid, gid, mode & 0o777]).toEqual([caller.uid, caller.gid, 0o600]);
    expect(readFileSync(config('nobody'), 'utf8')).toBe(readFileSync(config('root'), 'utf8'));
    removeFromUserKubeconfig(paths);
    expect([existsSync(config('nobody')), existsSync(config('root'))]).toEqual([false, false]);
  });

  test('is removed from a folder that is a mount point, which stays', () => {
    const mounted = join(folder, 'root/.kube');
    mkdirSync(mounted);
    execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', mounted]);
    try {
      mergeIntoUserKubeconfig(paths, caller);
      removeFromUserKubeconfig(paths);
      expect([existsSync(config('root')), existsSync(mounted)]).toEqual([false, true]);
    } finally {
      execFileSync('umount', [mounted]);
    }
  });

  test('does not redirect root to files that the user may not write', () => {
    const secret = join(folder, 'secret');
    writeFileSync(secret, 'a: b\n', { mode: 0o600 });
    mkdirSync(join(caller.home, '.kube'));
    chownSync(join(caller.home, '.kube'), caller.uid, caller.gid);
    symlinkSync(secret, config('nobody'));
    expect(mergeIntoUserKubeconfig(paths, caller)).toBe(config('root'));
    expect(readFileSync(secret, 'utf8')).toBe('a: b\n');
    expect(process.geteuid?.()).toBe(0);
  });

  test('is restored if it existed before', () => {
    process.env['HOME'] = caller.home;
    mkdirSync(join(caller.home, '.kube'));
    writeFileSync(config('nobody'), 'current-context: mine\n');
    for (const path of [join(caller.home, '.kube'), config('nobody')]) chownSync(path, caller.uid, caller.gid);
    expect(mergeIntoUserKubeconfig(paths, caller)).toBe(config('nobody'));
    expect(readFileSync(config('nobody'), 'utf8')).toContain('wherry');
    removeFromUserKubeconfig(paths);
    expect(readFileSync(config('nobody'), 'utf8')).toBe('current-context: mine\n');
    expect(existsSync(config('root'))).toBe(false);
  });

  test('is found through the user database', () => {
    const env = { SUDO_UID: '65534', SUDO_GID: '7', HOME: '/elsewhere' };
    expect(callingUser(env, () => 'nobody:x:65534:65534:nobody:/home/nobody:/bin/sh')).toEqual({
      uid: 65_534,
      gid: 7,
      home: '/home/nobody',
    });
    expect(callingUser(env, () => undefined)).toBeUndefined();
    expect(callingUser({ ...env, SUDO_UID: '0' })).toBeUndefined();
    expect(callingUser({})).toBeUndefined();
  });
});

describe('a kubeconfig that was saved on Windows', () => {
  const text = '\uFEFFcontexts:\r\n- name: café\r\n';
  function save(bytes: Buffer): void {
    mkdirSync(join(folder, 'root/.kube'));
    writeFileSync(config('root'), bytes);
  }

  test.each(['utf8', 'utf16le'] as const)('keeps its contexts (%s)', (encoding) => {
    save(Buffer.from(text, encoding));
    mergeIntoUserKubeconfig(paths);
    expect(readFileSync(config('root'), 'utf8')).toMatch(/name: café\n.*name: wherry\n/);
    removeFromUserKubeconfig(paths);
    expect(readFileSync(config('root'), 'utf8')).toBe(encoding === 'utf8' ? text : 'contexts:\n- name: café\n');
  });

  test('is not changed if it has another encoding', () => {
    const bytes = Buffer.from(text.slice(1), 'latin1');
    save(bytes);
    expect(() => mergeIntoUserKubeconfig(paths)).toThrow(/\.kube\/config": line 2 contains invalid UTF-8/);
    expect(readFileSync(config('root'))).toEqual(bytes);
  });
});
