import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { Component } from '../../config/host.ts';
import { unlessFailing } from '../expected-errors.ts';
import type { ClusterPaths } from '../paths.ts';
import { commandLineOf, startTimeOf } from './proc.ts';

/** Programs that use the files of a cluster, in start order. */
const programs = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'];
/** Without root permissions, the processes of other users and their file systems are not visible. */
const notPermitted = ['EACCES', 'EPERM'];
const mainFile = new RegExp(`(?:^|/)(${programs.join('|')})(?:/src/main\\.ts|\\.mjs)$`);

export interface RunningDaemon {
  /** Name of the program's folder in apps/. */
  app: string;
  pid: number;
  command: string[];
  startedAt: number;
}

/**
 * Returns the running daemons of a cluster in start order. They are recognized by the data directory or kubeconfig on
 * their command line, regardless of PID files and of the version that they were started from.
 */
export function findRunningDaemons(paths: ClusterPaths): RunningDaemon[] {
  const pids = readdirSync('/proc').filter((entry) => /^\d+$/.test(entry));
  const found = pids.flatMap((pid) => identifyDaemon(paths, Number(pid)) ?? []);
  return found.sort((a, b) => programs.indexOf(a.app) - programs.indexOf(b.app) || a.startedAt - b.startedAt);
}

export function identifyDaemon(paths: ClusterPaths, pid: number): RunningDaemon | undefined {
  const command = unlessFailing(notPermitted, () => commandLineOf(pid)) ?? [];
  const app = command.map((arg) => mainFile.exec(arg)?.[1]).find((name) => name !== undefined);
  if (app === undefined) return undefined;
  const folders: [flag: string, folder: string][] = [
    ['data-dir', paths.state],
    ['root-dir', paths.state],
    ['kubeconfig', paths.config],
  ];
  const isOwn = folders.some(([flag, folder]) => {
    const path = flagValue(command, flag);
    return path !== undefined && [path, dirname(path)].some((actualPath) => isSameFolder(pid, actualPath, folder));
  });
  const startedAt = startTimeOf(pid);
  return isOwn && startedAt !== undefined ? { app, pid, command, startedAt } : undefined;
}

/** Returns whether a process is the given component, and not another instance of the same program. */
export function matchesComponent({ app, command }: RunningDaemon, component: Component): boolean {
  const folderFlags = (args: readonly string[]): string[] =>
    ['data-dir', 'secure-port'].map((flag) => basename(flagValue(args, flag) ?? ''));
  return (
    app === (component.app ?? component.name) && folderFlags(command).join() === folderFlags(component.args).join()
  );
}

function flagValue(args: readonly string[], name: string): string | undefined {
  const index = args.findIndex((arg) => arg === `--${name}` || arg.startsWith(`--${name}=`));
  const arg = args[index];
  return arg?.includes('=') === true ? arg.slice(arg.indexOf('=') + 1) : arg && args[index + 1];
}

/**
 * Returns whether a path of another process refers to the given folder. A process in a container can have a different
 * folder at the same path, and links can give one folder several paths.
 */
export function isSameFolder(pid: number, actualPath: string, expectedPath: string): boolean {
  const path = resolve('/', actualPath);
  const isSame = unlessFailing(notPermitted, () => {
    const actualInode = inodeOf(`/proc/${pid}/root${path}`);
    const expectedInode = inodeOf(expectedPath);
    if (actualInode !== undefined || expectedInode !== undefined) return actualInode === expectedInode;
    // The folder was deleted while the daemon was running.
    return path === expectedPath && inodeOf(`/proc/${pid}/root/`) === inodeOf('/');
  });
  return isSame ?? path === expectedPath;
}

function inodeOf(path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  return found && `${found.dev}:${found.ino}`;
}
