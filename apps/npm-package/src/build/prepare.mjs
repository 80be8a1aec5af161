// npm runs this program when it packs a checkout or installs Wherry from git. It is JavaScript and imports no packages,
// because it also runs on an older Node, and before the dependencies are installed.
import { spawnSync } from 'node:child_process';
import { existsSync, readlinkSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = realpathSync.native(fileURLToPath(new URL('../../../../', import.meta.url)));
const { npm_command: command, npm_config_local_prefix: project, npm_execpath: npm } = process.env;

// npm also runs the program after `npm install` in a checkout, where dist/ is not needed.
if ((command === 'install' || command === 'ci') && project && realpathSync.native(project) === root) process.exit(0);
if (!existsSync(join(root, 'node_modules/typescript'))) install();
run(findNode(), [fileURLToPath(new URL('main.ts', import.meta.url))]);

/** npm 10 removes the link to the pinned Node when it skips the Node of the other architecture. */
function install() {
  const link = join(root, 'node_modules/.bin/node');
  const target = existsSync(link) && readlinkSync(link);
  run(process.execPath, [npm, 'install', '--ignore-scripts', '--no-save', '--no-dry-run', '--loglevel=error']);
  if (target && !existsSync(link)) symlinkSync(target, link);
}

/** Returns a Node that runs TypeScript. On Linux, the dependencies contain one. */
function findNode() {
  if (Number.parseInt(process.versions.node, 10) >= 24) return process.execPath;
  const pinned = join(root, `node_modules/node-${process.platform}-${process.arch}/bin/node`);
  if (existsSync(pinned)) return pinned;
  process.stderr.write(`error: Wherry needs Node 24 or newer; this is Node ${process.versions.node}\n`);
  return process.exit(1);
}

/** Runs a program with its output on standard error, because `npm pack` prints the name of the tarball. */
function run(program, args) {
  const { status, error } = spawnSync(program, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
