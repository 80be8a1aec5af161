import { accessSync, constants, realpathSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join, relative } from 'node:path';
import process from 'node:process';
import { shellWord } from '@wherry/basics/shell-word';
import { launcherPath } from './program-path.ts';

/** The facts about how the user has started this program. */
export interface Start {
  readonly launcher: string;
  /** The file that Node has run. For the npm package, this is npm's link to the launcher. */
  readonly mainFile: string;
  readonly node: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly uid: number | undefined;
  /** The PATH that sudo gives to a command. */
  readonly sudoPath: string;
}

/** `wherry node exec` passes the words that lead to a node in this variable. */
export const typedCommandVariable = 'WHERRY_TYPED_COMMAND';

// Outside the project, npx would otherwise download the name from npm's registry, where it is not Wherry's.
export const throughNpx = 'npx --offline wherry';

/** Returns the words with which the user starts this installation, such as `wherry` or `apps/wherry/bin/wherry`. */
export function typedCommand(start: Start = thisStart()): string {
  const { launcher, mainFile, cwd, env } = start;
  const given = env[typedCommandVariable];
  if (given) return given;
  if (isStartedByNpm(start)) return throughNpx;
  if (process.platform === 'win32' || isSameFile(findProgram('wherry', env['PATH']), launcher)) return 'wherry';
  const file = isSameFile(mainFile, launcher) ? mainFile : launcher;
  const near = relative(cwd, file);
  if (near.startsWith('..') || cwd === '/') return shellWord(file);
  return shellWord(near.includes('/') ? near : `./${near}`);
}

/** Like `typedCommand`, for a command that needs root. It has sudo, unless the user has logged in as root. */
export function typedCommandAsRoot(start: Start = thisStart()): string {
  const { launcher, node, env, uid, sudoPath } = start;
  const command = typedCommand(start);
  if (env[typedCommandVariable] || (uid === 0 && env['SUDO_USER'] === undefined)) return command;
  const lacksWherry = command === 'wherry' && !isSameFile(findProgram('wherry', sudoPath), launcher);
  // The other installations bring their own Node.
  const lacksNode = isNpmPackage(start) && !isSameFile(findProgram('node', sudoPath), node);
  return lacksWherry || lacksNode ? `sudo env "PATH=$PATH" ${command}` : `sudo ${command}`;
}

/** Returns the words that must replace `wherry` in help and messages, if that name alone would not work for the user. */
export function replacementForWherry(start: Start = thisStart()): string | undefined {
  const { env, uid } = start;
  if (uid === 0 && env['SUDO_USER'] !== undefined) return typedCommandAsRoot(start);
  const isFound = !env[typedCommandVariable] && !isStartedByNpm(start) && findProgram('wherry', env['PATH']);
  return isFound ? undefined : typedCommand(start);
}

function thisStart(): Start {
  return {
    launcher: launcherPath(),
    mainFile: process.argv[1] ?? '',
    node: process.execPath,
    cwd: process.cwd(),
    env: process.env,
    uid: process.getuid?.(),
    sudoPath: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  };
}

function isNpmPackage({ launcher }: Start): boolean {
  return launcher.endsWith('.cjs');
}

/** npm puts the programs of a project on the PATH only for the commands that it runs. */
function isStartedByNpm(start: Start): boolean {
  if (!isNpmPackage(start) || start.env['npm_command'] === undefined) return false;
  const found = findProgram('wherry', start.env['PATH']);
  return found !== undefined && /node_modules.\.bin$/.test(dirname(found));
}

function findProgram(name: string, path = ''): string | undefined {
  const files = path.split(delimiter).filter(isAbsolute);
  return files.map((folder) => join(folder, name)).find((file) => executableFile(file) !== undefined);
}

function isSameFile(one: string | undefined, other: string): boolean {
  const file = one === undefined ? undefined : executableFile(one);
  return file !== undefined && file === executableFile(other);
}

/** Returns the file to which a path leads, if this user can run it. */
function executableFile(path: string): string | undefined {
  try {
    accessSync(path, constants.X_OK);
    return realpathSync.native(path);
  } catch {
    // A shell skips such an entry of the PATH too.
    return undefined;
  }
}
