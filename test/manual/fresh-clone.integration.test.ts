import { execFile } from 'node:child_process';
import {
  accessSync,
  chmodSync,
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../../', import.meta.url));
const copied = ['scripts', 'deploy/docker/build-bases', 'apps/wherry/bin', 'package.json', 'package-lock.json'];
/** The programs of the host that the scripts need. None of them can change the host. */
const hostPrograms =
  'bash sh env cat chmod cp cut date dirname du find git grep gzip install ln mkdir mktemp mv readlink realpath rm sed sha256sum sort tar uname xargs';
const recorded = ['npm', 'node', 'npx', 'vitest'];

/** These scripts need no npm packages, or only other scripts use them. */
const withoutPackages = [
  'programs',
  'node-path',
  'hand-over',
  'sandbox',
  'release-notes',
  'installer',
  'lint-scripts',
  'folder-cycles.ts',
];
const scripts = readdirSync(join(root, 'scripts')).filter((name) => !withoutPackages.includes(name));
const { scripts: npmScripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  scripts: Record<string, string>;
};

let folder = '';
let clone = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-fresh-'));
  clone = join(folder, 'clone');
  for (const path of copied) cpSync(join(root, path), join(clone, path), { recursive: true });
  for (const name of ['bin', 'home']) mkdirSync(join(folder, name));
  for (const name of hostPrograms.split(' ')) {
    const path = ['/usr/bin', '/bin'].map((place) => join(place, name)).find((file) => existsSync(file));
    if (path !== undefined) symlinkSync(path, join(folder, 'bin', name));
  }
  for (const name of recorded) standIn(join('bin', name), `echo "${name} $*" >> ${folder}/calls`);
  standIn('bin/id', 'echo 0');
  standIn('bin/apt-get', 'exit 0');
  standIn('bin/dpkg-deb', 'exit 0');
});
afterEach(() => rmSync(folder, { recursive: true }));

function standIn(path: string, does: string): void {
  writeFileSync(join(folder, path), `#!/bin/sh\n${does}\n`);
  chmodSync(join(folder, path), 0o755);
}

/** Returns the calls of npm, Node and installed packages, in order. */
async function callsOf(command: string): Promise<string[]> {
  const env = { PATH: join(folder, 'bin'), HOME: join(folder, 'home') };
  // Most commands fail in the end, because nothing is really installed.
  await new Promise((resolve) => {
    execFile('/bin/sh', ['-c', command], { cwd: clone, env, timeout: 20_000 }, resolve);
  });
  const calls = join(folder, 'calls');
  return existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : [];
}

test.each([
  ...scripts.map((name) => `scripts/${name} .bundle`),
  'deploy/docker/build-bases',
  // `prepare` is a program for Node, which is only recorded here. scripts/package-test runs it in a fresh clone.
  ...Object.entries(npmScripts).flatMap(([name, command]) => (name === 'prepare' ? [] : [command])),
])('in a fresh clone `%s` installs the npm packages before it uses any', async (command) => {
  accessSync(join(clone, 'scripts/install'), constants.X_OK);
  const [first] = await callsOf(command);
  expect(first).toMatch(/^npm install /);
});

test('npm pack completes an installation of --omit=dev, and keeps the link to Node', async () => {
  const build = 'apps/npm-package/src/build';
  cpSync(join(root, build, 'prepare.mjs'), join(clone, build, 'prepare.mjs'));
  for (const name of ['esbuild', '.bin']) mkdirSync(join(clone, 'node_modules', name), { recursive: true });
  symlinkSync(join(folder, 'bin/node'), join(clone, 'node_modules/.bin/node'));
  writeFileSync(join(clone, build, 'main.ts'), '');
  const npm10 = `const fs = require('fs'); fs.rmSync('node_modules/.bin/node'); fs.writeFileSync('../calls', 'npm\\n');`;
  writeFileSync(join(clone, 'npm.cjs'), npm10);
  const prepare = `npm_command=pack npm_execpath=npm.cjs ${process.execPath} ${build}/prepare.mjs`;
  expect(await callsOf(`${prepare} && node_modules/.bin/node -v`)).toEqual(['npm', 'node -v']);
});
