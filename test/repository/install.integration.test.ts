import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { checkoutRoot } from '../harness/programs.ts';
import { ok, type Result, run } from '../harness/run.ts';

const hostPrograms = 'bash cat chown cp dirname find ln ls mkdir readlink rm setpriv sha256sum touch uname';
const asUser = 'setpriv --reuid=4321 --regid=4321 --clear-groups';
let folder = '';
let clone = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-install-'));
  clone = join(folder, 'my clone');
  for (const path of ['scripts', 'apps/wherry/bin', 'package-lock.json'])
    cpSync(join(checkoutRoot, path), join(clone, path), { recursive: true });
  for (const path of ['bin', 'packages/.bin', 'packages/node-linux-x64/bin', 'my clone/apps/wherry/src'])
    mkdirSync(join(folder, path), { recursive: true });
  for (const name of hostPrograms.split(' ')) symlinkSync(`/usr/bin/${name}`, join(folder, 'bin', name));
  writeFileSync(join(clone, 'apps/wherry/src/main.ts'), 'console.log("on the Node of the host");');
  writeProgram('packages/node-linux-x64/bin/node', 'echo pinned');
  writeProgram('bin/npm', 'mkdir -p node_modules && cp -R ../packages/. node_modules');
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeProgram(path: string, script: string): void {
  rmSync(join(folder, path), { force: true });
  writeFileSync(join(folder, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function type(command: string): Promise<Result> {
  return run('/bin/bash', ['-ec', command], { cwd: clone, env: { PATH: join(folder, 'bin') } });
}

test('the pinned Node is linked if npm has not done it, also in a finished installation', async () => {
  const command = 'scripts/install; node_modules/.bin/node; rm -f node_modules/.bin/node ../bin/npm';
  expect(await type(`${command}; ${command}`)).toMatchObject({ code: 0, stdout: 'pinned\npinned\n' });
});

describe.each([
  ['is not installed, as on macOS', () => rmSync(join(folder, 'packages/node-linux-x64'), { recursive: true })],
  ['does not run, as with musl', () => writeProgram('packages/node-linux-x64/bin/node', 'exit 127')],
])('if the pinned Node %s', (_, prepare) => {
  test('an old Node of the host is refused, and Node 24 is used', async () => {
    prepare();
    writeProgram('bin/node', 'echo v22.1.0');
    const command = 'scripts/install --omit=dev; apps/wherry/bin/wherry play';
    expect(await type(command)).toMatchObject({ code: 1, stderr: expect.stringContaining('Install Node 24 or newer') });
    writeProgram('bin/node', `exec '${process.execPath}' "$@"`);
    expect(await type(command)).toMatchObject({ code: 0, stdout: 'on the Node of the host\n' });
  });
});

test.runIf(existsSync('/usr/bin/shasum'))('shasum takes the place of sha256sum, as on macOS', async () => {
  const command = 'scripts/install; rm ../bin/{sha256sum,npm}; ln -s /usr/bin/shasum ../bin; scripts/install';
  expect(await type(command)).toMatchObject({ code: 0 });
});

test.each(['release', 'tarball', 'bundle out', 'programs helm'])(
  'scripts/%s says that it needs Linux',
  async (name) => {
    writeProgram('bin/uname', 'echo Darwin');
    const { stdout, stderr } = await type(`scripts/${name}`);
    expect(stdout + stderr).toContain('needs Linux');
  },
);

describe.runIf(process.getuid?.() === 0)('in the clone of a user', () => {
  beforeEach(async () => void (await ok('chown', ['-hR', '4321:4321', folder])));

  test.each([0, 1])('root leaves no file of its own if npm exits with %i', async (code) => {
    writeProgram('bin/npm', `cp -R ../packages node_modules; mkdir apps/wherry/node_modules; exit ${code}`);
    expect(await type('scripts/install --omit=dev')).toMatchObject({ code });
    expect(await type('find . -user 0')).toMatchObject({ code: 0, stdout: '' });
  });

  test.each([0, 4321])('files that npm 9 gives to the authors of packages go to the owner %i', async (owner) => {
    writeProgram('bin/npm', 'cp -R ../packages node_modules; chown 501 node_modules/*/bin/node');
    const result = await type(`chown -R ${owner} .; scripts/install; find . ! -user ${owner}`);
    expect(result).toMatchObject({ code: 0, stdout: '' });
  });

  test.each(['node_modules', '.reports', '.bundle/release', '.clients'])(
    'the printed command repairs a folder %s that root has left',
    async (path) => {
      const { code, stderr } = await type(`mkdir -p ${path}; ${asUser} scripts/install`);
      expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(/^error: .* Run: sudo .*\n$/) });
      const remedy = stderr.split('Run: sudo ')[1];
      expect(await type(`${remedy} ${asUser} scripts/install; ${asUser} touch ${path}/new`)).toMatchObject({ code: 0 });
    },
  );

  test("if sudo hides the user's npm, the advised installation without sudo is enough", async () => {
    const { stderr } = await type('cp ../bin/npm ..; rm ../bin/npm; SUDO_USER=user scripts/up');
    const remedy = /run "(.*)" without sudo/.exec(stderr)?.[1];
    expect(await type(`PATH=$PATH:${folder} ${asUser} ${remedy}; scripts/up`)).toMatchObject({ stdout: 'pinned\n' });
  });

  test('a user who may not write to the clone is told so', async () => {
    expect((await type(`chown 0 .; ${asUser} scripts/install`)).stderr).toMatch(/^error: you may not write to .*\n$/);
  });
});
