import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Io } from './io.ts';
import { findPlugins, runPlugin } from './plugins.ts';
import { suggestCommands } from './unknown-command.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-plugins-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const io = (): Io => ({
  stdin: Readable.from([]),
  stdout: new Writable(),
  stderr: new Writable(),
  env: { PATH: `${folder}:/usr/bin:/bin` },
  cwd: folder,
  signal: new AbortController().signal,
  now: () => new Date(0),
});
const plugin = (name: string, script: string, mode = 0o755) =>
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode });

test('the plugin with the longest matching name runs with the remaining arguments', async () => {
  plugin('kubectl-foo', 'exit 3');
  plugin('kubectl-foo-bar', 'test "$*" = "baz -x" && exit 4');
  expect(await runPlugin(['foo', 'bar', 'baz', '-x'], io())).toBe(4);
  expect(await runPlugin(['foo', 'other'], io())).toBe(3);
  expect(await runPlugin(['nope'], io())).toBeUndefined();
  mkdirSync(join(folder, 'kubectl-folder'));
  expect(await runPlugin(['folder'], io())).toBeUndefined();
});

test('wherry- plugins take precedence over kubectl- plugins, and dashes are written as underscores', async () => {
  plugin('kubectl-my_tool', 'exit 3');
  plugin('wherry-my_tool', 'exit 5');
  expect(await runPlugin(['my-tool'], io())).toBe(5);
});

test('a plugin receives the path of this program, and not that of an outer one', async () => {
  plugin('kubectl-foo', 'test "$KUBECTL_PATH" = /opt/wherry');
  const env = { ...io().env, KUBECTL_PATH: '/outer/kubectl' };
  expect(await runPlugin(['foo'], { ...io(), env, executablePath: async () => '/opt/wherry' })).toBe(0);
});

test('all plugins are listed, even if they are not executable', async () => {
  plugin('kubectl-a', '');
  plugin('kubectl-b', '', 0o644);
  plugin('other', '');
  const found = (await findPlugins(folder)).map(({ name, executable }) => ({ name, executable }));
  expect(found).toEqual([
    { name: 'kubectl-a', executable: true },
    { name: 'kubectl-b', executable: false },
  ]);
});

test('folders of PATH that cannot be read are reported once', async () => {
  plugin('kubectl-a', '');
  const [missing, file] = [join(folder, 'missing'), join(folder, 'kubectl-a')];
  const skipped: string[] = [];
  const path = [missing, folder, file, '', missing].join(':');
  const found = await findPlugins(path, (name, reason) => skipped.push(`${name}: ${reason}`));
  expect(found.map(({ name }) => name)).toEqual(['kubectl-a']);
  expect(skipped).toEqual([`${missing}: no such file or directory`, `${file}: not a directory`]);
});

test('similar commands are suggested for a mistyped one', () => {
  expect(suggestCommands('gett', ['get', 'set', 'delete'])).toEqual(['get', 'set']);
  expect(suggestCommands('DELE', ['get', 'delete'])).toEqual(['delete']);
  expect(suggestCommands('zzzzzz', ['get'])).toEqual([]);
});
