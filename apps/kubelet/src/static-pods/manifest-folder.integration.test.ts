import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ManifestFolder } from './manifest-folder.ts';

let home: string;
let dir: string;
let problems: string[];

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'static-pods-'));
  dir = join(home, 'manifests');
  mkdirSync(dir, { mode: 0o755 });
  problems = [];
});
afterEach(() => rmSync(home, { recursive: true }));

const manifest = (name: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers: [{ name, image: 'a' }] } });
const write = (file: string, text: string): void => writeFileSync(join(dir, file), text, { mode: 0o644 });

async function open(path = dir): Promise<() => Promise<string[]>> {
  const problem = (where: string, message: string) => void problems.push(`${basename(where)}: ${message}`);
  const folder = new ManifestFolder({ path, recordFile: join(home, 'record.json'), nodeName: 'n', problem });
  await folder.restore();
  return async () => (await folder.read()).map(({ metadata }) => metadata.name);
}

test('a file with a mistake is reported once, and the other files are read', async () => {
  write('bad.yaml', 'kind: Service');
  write('.hidden', manifest('hidden'));
  write('web.json', manifest('web'));
  mkdirSync(join(dir, 'old'));
  symlinkSync('old', join(dir, 'link'));
  const read = await open();
  expect([await read(), await read()]).toEqual([['web-n'], ['web-n']]);
  expect(problems).toEqual(['bad.yaml: expected apiVersion "v1" and kind "Pod"', 'link: not a regular file']);
});

test('a pod outlives a mistake in its file and a restart, and ends with its file', async () => {
  write('web', manifest('web'));
  const first = await open();
  await first();
  write('web', '{');
  expect(await first()).toEqual(['web-n']);
  const second = await open();
  expect(await second()).toEqual(['web-n']);
  rmSync(dir, { recursive: true });
  expect(await second()).toEqual([]);
  expect(existsSync(join(home, 'record.json'))).toBe(false);
});

test('a copy does not replace a pod, and a renamed file keeps it', async () => {
  write('web', manifest('web'));
  const read = await open();
  await read();
  write('copy', manifest('web'));
  expect(await read()).toEqual(['web-n']);
  expect(problems).toEqual([`copy: ${dir}/web already defines the pod default/web-n`]);
  renameSync(join(dir, 'copy'), join(dir, 'web'));
  renameSync(join(dir, 'web'), join(dir, 'renamed'));
  expect(await read()).toEqual(['web-n']);
});

test.each(['manifests/web', 'manifests', '.'])('nothing is read while others can write %s', async (path) => {
  write('web', manifest('web'));
  chmodSync(join(home, path), 0o777);
  const read = await open();
  expect(await read()).toEqual([]);
  expect(problems).toEqual([expect.stringContaining('can be written by other users than root')]);
  chmodSync(join(home, path), 0o755);
  expect(await read()).toEqual(['web-n']);
});

test('the path can be a single manifest, and a damaged record does not keep it from being read', async () => {
  write('web', manifest('web'));
  writeFileSync(join(home, 'record.json'), '{"version":2}');
  expect(await (await open(join(dir, 'web')))()).toEqual(['web-n']);
  expect(problems).toEqual(['record.json: unknown version 2']);
});
