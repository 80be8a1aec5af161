import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { removeFiles } from '../../life-cycle/remove/remove-files.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';
import { stopRunningDaemons } from './processes.ts';

let folder: string;
let paths: ClusterPaths;
let children: ChildProcess[];

beforeEach(() => {
  folder = temporaryFolder();
  paths = clusterPaths(join(folder, 'home'));
  children = [];
  // `up` creates these folders for a cluster with one control plane.
  for (const path of [join(paths.state, 'apiserver'), paths.run]) mkdirSync(path, { recursive: true });
});

afterEach(() => {
  for (const child of children) child.kill('SIGKILL');
});

/** Starts a harmless program whose path looks like that of a daemon in another checkout or version. */
async function startElsewhere(main: string, home: ClusterPaths, name: string): Promise<number> {
  const path = join(folder, main);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, "process.stdout.write('runs');\nsetInterval(() => {}, 1000);\n");
  const flag =
    name === 'apiserver'
      ? `--data-dir=${join(home.state, name)}`
      : `--kubeconfig=${join(home.config, name)}.kubeconfig`;
  const child = spawn(process.execPath, [path, flag], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  await once(child.stdout, 'data');
  return child.pid!;
}

const writePidFile = (name: string, pid: number): void => writeFileSync(join(paths.run, `${name}.pid`), `${pid}\n`);

async function runningServices(of = paths): Promise<Record<string, number | undefined>> {
  const running = (await chooseDaemonManager(of).list()).filter(({ state }) => state === 'running');
  return Object.fromEntries(running.map(({ name, pid }) => [name, pid]));
}

test('a running daemon is found from every checkout and version', async () => {
  const apiserver = await startElsewhere('clone/apps/apiserver/src/main.ts', paths, 'apiserver');
  const scheduler = await startElsewhere('lib/scheduler.mjs', paths, 'scheduler');
  writePidFile('apiserver', apiserver);
  writePidFile('scheduler', scheduler);
  expect(await runningServices()).toEqual({ apiserver, scheduler });
});

test('a daemon is found without its PID file, and through a symbolic link to its home folder', async () => {
  const scheduler = await startElsewhere('clone/apps/scheduler/src/main.ts', paths, 'scheduler');
  expect(await runningServices()).toEqual({ scheduler });
  symlinkSync(paths.home, join(folder, 'link'));
  expect(await runningServices(clusterPaths(join(folder, 'link')))).toEqual({ scheduler });
});

test('processes that reuse the PID of a daemon, and daemons of other home folders, are ignored', async () => {
  const other = clusterPaths(join(folder, 'other'));
  const scheduler = await startElsewhere('clone/apps/scheduler/src/main.ts', other, 'scheduler');
  writePidFile('scheduler', scheduler);
  writePidFile('kubelet', process.pid);
  expect(await runningServices()).toEqual({});
  expect(await stopRunningDaemons(paths)).toEqual([]);
  expect(children[0]!.exitCode ?? children[0]!.signalCode).toBeNull();
});

test('no files are deleted while a daemon runs, even without its PID file', async () => {
  const pid = await startElsewhere('clone/apps/apiserver/src/main.ts', paths, 'apiserver');
  const remove = () => removeFiles({ paths, customHome: true, deleteVolumes: true });
  expect(remove).toThrow(`files cannot be deleted while daemons are running: apiserver (process ${pid})`);
  expect(existsSync(join(paths.state, 'apiserver'))).toBe(true);
  expect(await stopRunningDaemons(paths)).toEqual(['apiserver']);
  remove();
  expect(existsSync(paths.state)).toBe(false);
});
