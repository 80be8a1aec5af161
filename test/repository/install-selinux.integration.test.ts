import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { afterEach, beforeEach, expect, test } from 'vitest';

const deploy = join(import.meta.dirname, '../../deploy');

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'install-'));
  const script = readFileSync(`${deploy}/install.sh`, 'utf8');
  write('files/install.sh', script.replace('/sys/fs/selinux/enforce', `${dir}/enforce`));
  cpSync(`${deploy}/selinux`, `${dir}/files/deploy/selinux`, { recursive: true });
  for (const name of ['version', 'build', 'bin/node', 'lib/wherry.mjs']) write(`files/${name}`, '1');
  write('files/arch', process.arch === 'x64' ? 'amd64' : process.arch);
  mock('files/bin/wherry', 'echo run >> calls');
  mock('mocks/id', 'echo 0');
  mock('mocks/chown', 'exit 0');
  mock('mocks/chcon', 'echo label >> calls');
  mock('mocks/semodule', '[ "$1" = --install ] || exec cat loaded; sha256sum "$2" > loaded; echo load >> calls');
});
afterEach(() => rmSync(dir, { recursive: true }));

function write(name: string, text: string): void {
  mkdirSync(dirname(join(dir, name)), { recursive: true });
  writeFileSync(join(dir, name), text, { mode: 0o755 });
}

const mock = (name: string, script: string) => write(name, `#!/bin/sh\n${script}\n`);

/** Runs install.sh, and returns its calls of the mocks. */
async function install(): Promise<string[]> {
  write('calls', '');
  const env = { PATH: `${dir}/mocks:${process.env['PATH']}` };
  await runProgram('sh', ['files/install.sh', `--prefix=${dir}/prefix`], { cwd: dir, env });
  return readFileSync(`${dir}/calls`, 'utf8').trim().split('\n');
}

test('with SELinux, Node is labeled before it runs, and only a changed module is loaded again', async () => {
  write('enforce', '1');
  expect(await install()).toEqual(['load', 'label', 'run']);
  // The last call repairs the label of the installed copy.
  expect(await install()).toEqual(['label', 'run', 'label']);
  write('files/deploy/selinux/wherry.cil', '; changed');
  expect(await install()).toContain('load');
});

test('without SELinux, none of its programs runs', async () => {
  expect(await install()).toEqual(['run']);
});
