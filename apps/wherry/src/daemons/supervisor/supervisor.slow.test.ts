import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '@wherry/bundle/program-path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { freePort } from '@wherry/harness/free-port';
import { eventually, until } from '@wherry/harness/wait';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { commandLineOf } from '../../host/processes/proc.ts';
import { supervisorCommandLine } from '../../host/processes/processes.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import type { DaemonManager, DaemonState } from '../managers/daemon-manager.ts';
import { supervisorManager } from '../managers/supervisor-manager.ts';
import { removeServiceFile } from '../service-files.ts';
import { runningSupervisor } from './supervisor-state.ts';

/**
 * Script of a test daemon. It logs its start and its signals, and fails while the file `<name>.fail` exists. With
 * --port, it answers on /livez.
 */
const daemon = `
import { appendFileSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';
const [, , home, name, port] = process.argv;
const say = (what) => appendFileSync(home + '/events', what + ' ' + name + '\\n');
const answer = (_, response) => (say('asked'), response.end('ok'));
if (port) createServer(answer).listen(Number(port.slice(7)), '127.0.0.1');
process.on('SIGTERM', () => { say('stop'); process.exit(0); });
console.log('hello from ' + name);
say('start');
if (existsSync(home + '/' + name + '.fail')) process.exit(7);
setInterval(() => {}, 1000);
`;

let home: string;
let paths: ClusterPaths;
let services: DaemonManager;

beforeEach(() => {
  home = temporaryFolder();
  paths = clusterPaths(home);
  writeFileSync(join(home, 'daemon.mjs'), daemon);
  services = servicesWith();
});

function servicesWith(...flags: string[]): DaemonManager {
  const program = join(home, 'daemon.mjs');
  return supervisorManager(paths, {
    of: ({ name, args }) => [process.execPath, program, home, name, ...args],
    supervisor: supervisorCommandLine(paths, '--exit-when-empty', ...flags),
  });
}

afterEach(async () => {
  for (const { name } of await services.list()) await services.remove(name);
});

const component = (name: string, ...args: string[]): Parameters<DaemonManager['ensure']>[0] => ({
  name,
  args,
  health: { url: 'http://127.0.0.1:1', path: '/healthz' },
});

const events = (): string[] =>
  existsSync(join(home, 'events')) ? readFileSync(join(home, 'events'), 'utf8').trim().split('\n') : [];

async function stateOf(name: string): Promise<DaemonState> {
  const found = (await services.list()).find((service) => service.name === name);
  return found ?? expect.fail(`no service ${name}`);
}

async function running(name: string, notPid?: number): Promise<DaemonState & { pid: number }> {
  const state = await until(
    () => stateOf(name),
    ({ pid }) => pid !== undefined && pid !== notPid,
  );
  return state as DaemonState & { pid: number };
}

/** The supervisor may not have written its state file yet when the process appears. */
const startedAnew = (name: string, beforePid: number): Promise<DaemonState> =>
  until(
    () => stateOf(name),
    ({ pid, restarts }) => pid !== undefined && pid !== beforePid && restarts === 1,
  );

describe('the supervisor', { timeout: 60_000 }, () => {
  test('keeps a daemon running, and starts no second one, if its files are damaged', async () => {
    await services.ensure(component('kubelet'));
    const { pid } = await running('kubelet');
    await eventually(() => expect(events()).toEqual(['start kubelet']));
    for (const [file, damage] of damageCases([
      'run/kubelet.pid',
      'run/supervisor.json',
      'state/services/kubelet.json',
    ])) {
      damages[damage](join(home, file));
      // The supervisor has seen the damage when it has applied a later change.
      await services.ensure(component('scheduler', file, damage));
      expect(await services.ensure(component('kubelet')), `${file} is ${damage}`).toBe('already running');
      expect(await stateOf('kubelet')).toMatchObject({ pid });
    }
    expect(events().filter((event) => event.endsWith('kubelet'))).toEqual(['start kubelet']);
  });

  test('leaves no spare supervisor behind, which would take over after the cluster was removed', async () => {
    await services.ensure(component('kubelet'));
    const first = runningSupervisor(paths)!.pid;
    process.kill(first, 'SIGSTOP');
    rmSync(join(paths.run, 'supervisor.json'));
    // The spare one starts to load only when the first has applied the change.
    const applied = `until grep -qs scheduler ${paths.run}/supervisor.json; do sleep 0.01; done`;
    const script = `echo $$ > ${home}/spare; kill -CONT ${first}; ${applied}; exec "$@"`;
    await supervisorManager(paths, {
      of: ({ name }) => [process.execPath, join(home, 'daemon.mjs'), home, name],
      supervisor: ['sh', '-c', script, 'sh', ...supervisorCommandLine(paths, '--exit-when-empty')],
    }).ensure(component('scheduler'));
    expect(commandLineOf(Number(readFileSync(join(home, 'spare'), 'utf8')))).toBeUndefined();
    expect(runningSupervisor(paths)?.pid).toBe(first);
  });

  test('starts, changes, restarts, stops and removes a daemon, and exits when none is left', async () => {
    expect(await services.ensure(component('kubelet'))).toBe('started');
    const first = await running('kubelet');
    expect(await services.ensure(component('kubelet'))).toBe('already running');
    expect(await stateOf('kubelet')).toMatchObject({ state: 'running', pid: first.pid, restarts: 0 });
    expect(Math.abs(first.startedAt!.getTime() - Date.now())).toBeLessThan(60_000);

    expect(await services.ensure(component('kubelet', '--v=2'))).toBe('restarted');
    const second = await running('kubelet', first.pid);
    expect(commandLineOf(second.pid)?.at(-1)).toBe('--v=2');

    expect(await services.restart('kubelet')).toBe(true);
    await running('kubelet', second.pid);
    expect(await services.restart('nobody')).toBe(false);

    expect(await services.stop('kubelet')).toBe(true);
    expect(await stateOf('kubelet')).toMatchObject({ state: 'stopped', pid: undefined });
    expect(await services.stop('kubelet')).toBe(false);
    expect(await services.ensure(component('kubelet'))).toBe('started');
    await running('kubelet');
    await until(
      () => services.logTail('kubelet', 1),
      (text) => text === 'hello from kubelet',
    );

    await services.remove('kubelet');
    await services.remove('kubelet');
    expect(await services.list()).toEqual([]);
    expect(runningSupervisor(paths)).toBeUndefined();
    expect(existsSync(join(paths.run, 'supervisor.json'))).toBe(false);
    expect(existsSync(join(paths.run, 'kubelet.pid'))).toBe(false);
  });

  test.each([
    ['SIGKILL', 'signal SIGKILL'],
    ['SIGTERM', 'exit code 0'],
  ])('restarts a daemon after %s and counts the restart', async (signal, end) => {
    await services.ensure(component('kubelet'));
    const { pid } = await running('kubelet');
    await until(events, (seen) => seen.length === 1);
    process.kill(pid, signal);
    await startedAnew('kubelet', pid);
    expect(runningSupervisor(paths)?.lastEnds['kubelet']).toBe(end);
  });

  test('restarts a daemon that hangs, and no other', async () => {
    services = servicesWith('--liveness-timeout-ms=4000');
    const ports = [await freePort(), await freePort()];
    for (const [index, name] of ['scheduler', 'kubelet'].entries()) {
      const health = { url: `http://127.0.0.1:${ports[index]}`, path: '/healthz' };
      await services.ensure({ name, args: [`--port=${ports[index]}`], health });
    }
    const [scheduler, kubelet] = [await running('scheduler'), await running('kubelet')];
    // A daemon that has never answered is still starting. With the second request, the first answer has arrived.
    await until(events, (seen) => seen.filter((event) => event === 'asked kubelet').length === 2);
    process.kill(kubelet.pid, 'SIGSTOP');
    await startedAnew('kubelet', kubelet.pid);
    expect((await running('scheduler')).pid).toBe(scheduler.pid);
  });

  test('waits for daemons if it was started manually, and exits when the last one is removed', async () => {
    const args = [programPath('wherry'), 'supervise', `--home=${home}`];
    const byHand = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    expect(String(await once(byHand.stderr, 'data'))).toMatch(
      /^Waiting for daemons to run, because this host does not/,
    );
    await eventually(() => runningSupervisor(paths)?.pid === byHand.pid);
    await services.ensure(component('kubelet'));
    await running('kubelet');
    expect(runningSupervisor(paths)?.pid).toBe(byHand.pid);
    await services.remove('kubelet');
    await eventually(() => byHand.exitCode === 0);
  });

  test('increases the delay for a daemon that exits at once, and reacts to changes immediately', async () => {
    writeFileSync(join(home, 'kubelet.fail'), '');
    await services.ensure(component('kubelet'));
    await eventually(() => (runningSupervisor(paths)?.services['kubelet']?.failures ?? 0) >= 3);
    expect(await stateOf('kubelet')).toMatchObject({ state: 'waiting' });
    expect(runningSupervisor(paths)?.lastEnds['kubelet']).toBe('exit code 7');
    rmSync(join(home, 'kubelet.fail'));
    await services.ensure(component('kubelet'));
    await running('kubelet');
    expect(runningSupervisor(paths)?.services['kubelet']?.failures).toBe(0);
  });

  test('leaves the daemons running if it is killed, and the next supervisor adopts them', async () => {
    await services.ensure(component('apiserver'));
    await services.ensure(component('kubelet'));
    const [apiserver, kubelet] = [await running('apiserver'), await running('kubelet')];
    await until(events, (seen) => seen.length === 2);
    const first = runningSupervisor(paths)!.pid;
    process.kill(first, 'SIGKILL');
    await eventually(() => runningSupervisor(paths) === undefined);
    // Without the PID file, the daemon is recognized by its command line and log file.
    rmSync(join(paths.run, 'kubelet.pid'));

    expect(await services.ensure(component('apiserver'))).toBe('already running');
    expect(runningSupervisor(paths)!.pid).not.toBe(first);
    expect((await running('apiserver')).pid).toBe(apiserver.pid);
    expect((await running('kubelet')).pid).toBe(kubelet.pid);
    expect(events()).toHaveLength(2);
    process.kill(kubelet.pid, 'SIGKILL');
    await startedAnew('kubelet', kubelet.pid);
  });

  test('stops all daemons on SIGTERM in reverse order, and starts them again the next time', async () => {
    for (const name of ['kube-proxy', 'apiserver', 'kubelet']) await services.ensure(component(name));
    await until(events, (seen) => seen.length === 3);
    process.kill(runningSupervisor(paths)!.pid, 'SIGTERM');
    await eventually(() => runningSupervisor(paths) === undefined);
    expect(events().slice(3)).toEqual(['stop kube-proxy', 'stop kubelet', 'stop apiserver']);
    expect((await services.list()).map(({ state }) => state)).toEqual(['stopped', 'stopped', 'stopped']);
    expect(await services.ensure(component('apiserver'))).toBe('started');
    for (const name of ['apiserver', 'kubelet', 'kube-proxy']) await running(name);
  });

  test('runs only once per home folder, even if it is started several times at once', async () => {
    const names = ['apiserver', 'scheduler', 'kubelet', 'kube-proxy'];
    await Promise.all(names.map((name) => services.ensure(component(name))));
    for (const name of names) await running(name);
    await until(events, (seen) => seen.length === names.length);
    expect(events().toSorted()).toEqual(names.map((name) => `start ${name}`).toSorted());
  });

  test('is replaced with another version while the daemons continue to run', async () => {
    await services.ensure(component('kubelet'));
    const { pid } = await running('kubelet');
    const before = runningSupervisor(paths)!.pid;
    await services.replaceSupervisor();
    expect(runningSupervisor(paths)!.pid).toBe(before);
    await services.replaceSupervisor({ always: true });
    expect(await services.ensure(component('kubelet'))).toBe('already running');
    expect(runningSupervisor(paths)!.pid).not.toBe(before);
    const newer = servicesWith('--liveness-timeout-ms=90000');
    await newer.replaceSupervisor();
    expect(runningSupervisor(paths)).toBeUndefined();
    expect(await newer.ensure(component('kubelet'))).toBe('already running');
    expect((await running('kubelet')).pid).toBe(pid);
    expect(commandLineOf(runningSupervisor(paths)!.pid)).toContain('--liveness-timeout-ms=90000');
  });

  test('limits the size of the logs', async () => {
    await services.ensure(component('kubelet'));
    const log = join(paths.log, 'kubelet.log');
    await eventually(() => readFileSync(log, 'utf8').includes('hello'));
    appendFileSync(log, Buffer.alloc((32 << 20) + 1, 'x'));
    await until(() => existsSync(`${log}.1`), Boolean);
    await eventually(() => readFileSync(log).length === 0);
  });

  test('stops a daemon without a supervisor too', async () => {
    await services.ensure(component('kubelet'));
    const { pid } = await running('kubelet');
    process.kill(runningSupervisor(paths)!.pid, 'SIGKILL');
    await eventually(() => runningSupervisor(paths) === undefined);
    await services.remove('kubelet');
    expect(commandLineOf(pid)).toBeUndefined();
    removeServiceFile(paths, 'kubelet');
    expect(runningSupervisor(paths)).toBeUndefined();
  });
});
