import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { replacementForWherry, type Start, typedCommand, typedCommandAsRoot } from './typed-command.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'typed-')));
afterAll(() => rmSync(root, { recursive: true }));

/** Creates a program, or a link to one. */
function program(path: string, target?: string): string {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  if (target === undefined) writeFileSync(file, '', { mode: 0o755 });
  else symlinkSync(target, file);
  return file;
}

const clone = program('clone/apps/wherry/bin/wherry');
const tarball = program('lib/wherry/bin/wherry');
const npm = program('nvm/lib/node_modules/wherry/dist/bin/wherry.cjs');
const node = program('nvm/bin/node');
const npmLink = program('nvm/bin/wherry', npm);
program('bin/wherry', tarball);
program('project/node_modules/.bin/wherry', npm);

function start(launcher: string, path: string, more: Partial<Start> = {}): Start {
  const env = { PATH: join(root, path), ...more.env };
  return {
    launcher,
    mainFile: 'main.ts',
    node,
    cwd: join(root, 'clone'),
    uid: 1000,
    sudoPath: join(root, 'bin'),
    ...more,
    env,
  };
}

const withPath = 'sudo env "PATH=$PATH"';
const relative = 'apps/wherry/bin/wherry';
const npx = 'npx --offline wherry';

test.each([
  ['a tarball', start(tarball, 'bin'), 'wherry', 'sudo wherry'],
  ['a clone', start(clone, 'none'), relative, `sudo ${relative}`],
  ['a clone beside a tarball', start(clone, 'bin'), relative, `sudo ${relative}`],
  ['a clone from elsewhere', start(clone, 'none', { cwd: join(root, 'bin') }), clone, `sudo ${clone}`],
  ['a clone on the PATH', start(clone, 'clone/apps/wherry/bin'), 'wherry', `${withPath} wherry`],
  ["npm's global folder of a user", start(npm, 'nvm/bin'), 'wherry', `${withPath} wherry`],
  ["npm's global folder of the system", start(npm, 'nvm/bin', { sudoPath: dirname(node) }), 'wherry', 'sudo wherry'],
  ["npm's link, by its path", start(npm, 'none', { mainFile: npmLink }), npmLink, `${withPath} ${npmLink}`],
  ['npx', start(npm, 'project/node_modules/.bin', { env: { npm_command: 'exec' } }), npx, `${withPath} ${npx}`],
  ['a login of root', start(tarball, 'bin', { uid: 0 }), 'wherry', 'wherry'],
  ['sudo', start(tarball, 'bin', { uid: 0, env: { SUDO_USER: 'ada' } }), 'wherry', 'sudo wherry'],
])('hints name the program as it was started: %s', (_, given, plain, asRoot) => {
  expect([typedCommand(given), typedCommandAsRoot(given)]).toEqual([plain, asRoot]);
});

test('the name is replaced in all messages only if it would not work alone', () => {
  expect(replacementForWherry(start(clone, 'none'))).toBe(relative);
  expect(replacementForWherry(start(clone, 'bin'))).toBeUndefined();
  expect(replacementForWherry(start(tarball, 'bin', { uid: 0, env: { SUDO_USER: 'ada' } }))).toBe('sudo wherry');
  const onNode = 'wherry node exec dev-1 -- wherry';
  expect(replacementForWherry(start(tarball, 'bin', { env: { WHERRY_TYPED_COMMAND: onNode } }))).toBe(onNode);
});
