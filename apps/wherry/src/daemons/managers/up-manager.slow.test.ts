import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@wherry/harness/wait';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Component } from '../../config/host.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { findCompleteHost, readJoinedHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { hasEnded } from '../../host/processes/proc.ts';
import { readLastLines, readPid, startProcess, supervisorCommandLine } from '../../host/processes/processes.ts';
import { stopDaemons } from '../../life-cycle/remove/tear-down.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { hostDaemon } from '../host-daemons.ts';
import { runningSupervisor } from '../supervisor/supervisor-state.ts';
import type { DaemonManager } from './daemon-manager.ts';
import { supervisorManager } from './supervisor-manager.ts';
import { upManager } from './up-manager.ts';

/** A daemon with the real log and signal handlers. Its shutdown takes too long, so it exits with an error. */
const daemon = `import { runDaemon } from '${new URL('../../../../../packages/daemon/src/index.ts', import.meta.url).href}';
const run = () => new Promise(() => setInterval(() => {}, 1000));
runDaemon({ name: 'test', description: '', flags: {}, stopTimeoutMs: 10, run }, []);`;
/** A daemon that is still loading, and has no signal handlers. */
const loading = 'console.log(`"pid":${process.pid},`); setInterval(() => {}, 1000);';

let paths: ClusterPaths;
let daemons: DaemonManager;

const commandOf = ({ name, args }: Component) => [process.execPath, join(paths.home, `${name}.mjs`), ...args];
const component = (name: string) => hostDaemon(paths, findCompleteHost(paths)!, name);
const ensure = (name: string) => daemons.ensure(component(name));
const stateOf = async (name: string) => (await daemons.list([name]))[0]!;
const down = () => stopDaemons(async (_, work) => void (await work()), paths);
const started = (name: string, oldPid?: number): Promise<number> =>
  eventually(`${name} has started`, () => {
    const pid = readPid(paths, name) ?? false;
    return pid !== oldPid && readLastLines(paths, name).join().includes(`"pid":${pid},`) && pid;
  });

async function crashAndReturn(name: string): Promise<void> {
  const pid = await started(name);
  process.kill(pid, 'SIGKILL');
  await started(name, pid);
}

beforeEach(async () => {
  paths = clusterPaths(temporaryFolder());
  mkdirSync(join(paths.state, 'apiserver'), { recursive: true });
  // The lock keeps the maintenance away from this machine.
  await lockHost(paths);
  writeFileSync(join(paths.home, 'scheduler.mjs'), daemon);
  for (const name of ['kube-proxy', 'apiserver', 'wherry']) writeFileSync(join(paths.home, `${name}.mjs`), loading);
  const supervisor = supervisorCommandLine(paths, '--exit-when-empty');
  daemons = upManager(paths, undefined, supervisorManager(paths, { of: commandOf, supervisor }));
});

afterEach(async () => {
  await down();
});

test.each([
  ['kube-proxy', 'SIGTERM'],
  ['scheduler', 'SIGTERM'],
  ['scheduler', 'SIGTERM under the next supervisor'],
  ['scheduler', 'stop'],
])('%s stays stopped after %s, while a daemon that crashes comes back', async (name, how) => {
  await ensure(name);
  const pid = await started(name);
  if (how.includes('next')) await daemons.replaceSupervisor({ always: true });
  await ensure('apiserver');
  if (how === 'stop') await daemons.stop(name);
  else process.kill(pid, 'SIGTERM');
  await eventually(() => hasEnded(pid));
  await crashAndReturn('apiserver');
  expect(await stateOf(name)).toMatchObject({ state: 'stopped' });
  expect(await ensure(name)).toBe('started');
  await crashAndReturn(name);
});

test('the daemons of version 0.2 are adopted, and its watchdog ends', async () => {
  const watchdog = startProcess(paths, 'watchdog', [process.execPath, `${paths.home}/wherry.mjs`, '--only-hanging'])!;
  const pids = ['apiserver', 'kube-proxy'].map((name) => startProcess(paths, name, commandOf(component(name))));
  expect(await ensure('apiserver')).toBe('already running');
  expect([await started('apiserver'), await started('kube-proxy')]).toEqual(pids);
  expect(hasEnded(watchdog)).toBe(true);
  expect(readJoinedHost(paths)).toBeUndefined();
  await crashAndReturn('kube-proxy');
  await down();
  expect(runningSupervisor(paths)).toBeUndefined();
  expect(await stateOf('kube-proxy')).toMatchObject({ state: 'stopped' });
});

test('after a reboot, no daemon starts with its old flags', async () => {
  await ensure('kube-proxy');
  const pids = [runningSupervisor(paths)!.pid, await started('kube-proxy')];
  for (const pid of pids) process.kill(pid, 'SIGKILL');
  await eventually(() => pids.every(hasEnded) && runningSupervisor(paths) === undefined);
  await ensure('apiserver');
  expect(await stateOf('kube-proxy')).toMatchObject({ state: 'stopped' });
});
