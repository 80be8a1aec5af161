import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readNodeCredentials } from './node-credentials.ts';

let folder: string;
const configOf = (user: string): string => JSON.stringify({ auths: { 'r.example.com': { auth: btoa(`${user}:p`) } } });
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'logins-'));
  mkdirSync(join(folder, '.docker'));
  writeFileSync(join(folder, '.docker/config.json'), configOf('home'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('the file in the root directory has priority over the login of the user, and is only for its registries', async () => {
  const users = async (image: string): Promise<string[]> =>
    (await readNodeCredentials(image, folder, { warn() {} }, folder)).map(({ username }) => username);
  expect(await users('r.example.com/web')).toEqual(['home']);
  writeFileSync(join(folder, 'config.json'), configOf('kubelet'));
  expect([await users('r.example.com/web'), await users('other.example.com/web')]).toEqual([['kubelet'], []]);
});

test('a damaged file is skipped, and reported without its content', async () => {
  const path = join(folder, 'config.json');
  writeFileSync(path, '{"password": hunter2}');
  const warn = vi.fn();
  expect(await readNodeCredentials('r.example.com/web', folder, { warn }, folder)).toMatchObject([
    { username: 'home' },
  ]);
  expect(warn.mock.calls).toEqual([[{ path, reason: 'invalid JSON' }, 'registry logins not read']]);
});

test('the logins of registries.yaml come first, and those of * serve registries without an entry', async () => {
  const entry = (registry: string, server: string) => ({
    registry,
    logins: [{ server, username: 'file', password: 'p' }],
  });
  const registries = [entry('*', 'mirror'), entry('r.example.com', 'near'), entry('nas', 'nas')];
  writeFileSync(join(folder, 'registry-logins.json'), JSON.stringify({ version: 1, registries }));
  const logins = async (image: string): Promise<string[]> =>
    (await readNodeCredentials(image, folder, { warn() {} }, folder)).map((one) => `${one.username}@${one.server}`);
  expect(await logins('r.example.com/web')).toEqual(['file@near', 'home@r.example.com']);
  for (const image of ['r.example.com:5000/web', 'nas/on-docker-hub'])
    expect(await logins(image)).toEqual(['file@mirror']);
});
