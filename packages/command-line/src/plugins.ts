import { spawn } from 'node:child_process';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { fileErrorReason } from './errors.ts';
import type { Io } from './io.ts';

const prefixes = ['wherry-', 'kubectl-'];
export const programExtension: string = process.platform === 'win32' ? '.exe' : '';

/** A program on PATH whose name starts with `wherry-` or `kubectl-`. */
export interface Plugin {
  readonly path: string;
  readonly name: string;
  readonly executable: boolean;
}

/**
 * Returns all plugins in the folders of PATH, in the order of the folders.
 * @param onUnreadable is called for each folder that cannot be read, with the reason
 */
export async function findPlugins(
  path: string,
  onUnreadable: (folder: string, reason: string) => void = () => {},
): Promise<Plugin[]> {
  const plugins: Plugin[] = [];
  for (const folder of new Set(path.split(delimiter).filter((part) => part.trim() !== ''))) {
    const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
      onUnreadable(folder, fileErrorReason(error));
      return [];
    });
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      if (entry.isDirectory() || !prefixes.some((prefix) => entry.name.startsWith(prefix))) continue;
      const file = join(folder, entry.name);
      plugins.push({ path: file, name: entry.name, executable: await isExecutable(file) });
    }
  }
  return plugins;
}

export async function isExecutable(file: string): Promise<boolean> {
  try {
    await access(file, constants.X_OK);
    return (await stat(file)).isFile();
  } catch {
    // Most folders of PATH do not have the file.
    return false;
  }
}

/**
 * Runs the plugin with the longest name that matches the arguments. For example, `foo bar` runs wherry-foo-bar,
 * kubectl-foo-bar, or wherry-foo with the argument `bar`. Returns the plugin's exit code, or undefined if there is no
 * such plugin.
 */
export async function runPlugin(argv: readonly string[], io: Io): Promise<number | undefined> {
  const flagAt = argv.findIndex((arg) => arg.startsWith('-'));
  const names = argv.slice(0, flagAt < 0 ? undefined : flagAt).map((arg) => arg.replaceAll('-', '_'));
  const folders = (io.env['PATH'] ?? '').split(delimiter).filter((part) => part !== '');
  for (let length = names.length; length > 0; length--) {
    const name = names.slice(0, length).join('-');
    if (name.includes('/')) continue;
    for (const prefix of prefixes) {
      for (const folder of folders) {
        const file = join(folder, prefix + name + programExtension);
        if (await isExecutable(file)) return await execute(file, argv.slice(length), io);
      }
    }
  }
  return undefined;
}

async function execute(file: string, args: readonly string[], io: Io): Promise<number> {
  const env = { ...io.env, KUBECTL_PATH: await io.executablePath?.() };
  return await new Promise((resolve, reject) => {
    const child = spawn(file, [...args], { stdio: 'inherit', env, cwd: io.cwd });
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? (signal ? 1 : 0)));
  });
}
