import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import type { Document } from 'yaml';
import { readFileIfExists } from '../../host/processes/proc.ts';

/** The rights that a daemon needs because of its flags. */
export interface DaemonNeeds {
  /**
   * The folders for its state, its logs and its backups. Its unit creates them at each start. The apiserver tells by a
   * mark whether the folder of its backups is on the right disk.
   */
  readonly writable: readonly string[];
  readonly hasPrivilegedPort: boolean;
}

const defaultBackupFolder = '/var/lib/wherry/backups';
const firstUnprivilegedPort = 1024;

export function daemonNeeds(command: readonly string[]): DaemonNeeds {
  const flag = flagReader(command);
  const files = ['apiservers-file', 'audit-log-path', 'log-file'].map(flag).filter((file) => !['', '-'].includes(file));
  const folders = [flag('data-dir'), ...files.map(dirname)].filter((folder) => folder !== '');
  if (flag('backup-interval') !== '') folders.push(flag('backup-dir') || defaultBackupFolder);
  const port = Number(flag('secure-port'));
  return {
    writable: [...new Set(folders.map(absolute))],
    hasPrivilegedPort: port > 0 && port < firstUnprivilegedPort,
  };
}

/** Returns a function that looks up a flag in the command line, and then in the file of --config. Unset flags are empty. */
function flagReader(command: readonly string[]): (name: string) => string {
  const given = (name: string): string | undefined =>
    command.findLast((arg) => arg.startsWith(`--${name}=`))?.slice(`--${name}=`.length);
  const configPath = given('config');
  const config = configPath ? readConfig(configPath) : undefined;
  return (name) => {
    const value = given(name) ?? config?.get(name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase()));
    return typeof value === 'string' ? value : '';
  };
}

/** All values of the result are strings. */
function readConfig(path: string): Document {
  // The supervisor imports this file too, and should stay small.
  const { parseDocument } = createRequire(import.meta.url)('yaml') as typeof import('yaml');
  return parseDocument(readFileIfExists(absolute(path)) ?? '', { schema: 'failsafe' });
}

/** Daemons run in the root directory. */
function absolute(path: string): string {
  return resolve('/', path);
}
