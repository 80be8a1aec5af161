import { setTimeout as sleep } from 'node:timers/promises';
import { programPath } from '@wherry/bundle/program-path';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { LivenessMonitor } from '../../daemons/supervisor/liveness-monitor.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { findRunningProcess, startProcess, stopProcess, watchdogProcess } from '../../host/processes/processes.ts';

const intervalMs = 4_000;

/** Starts the watchdog of a cluster of `wherry up`. It replaces a running one, which may be of another version. */
export async function startWatchdog(home: string | undefined): Promise<void> {
  const paths = clusterPaths(home);
  const running = findRunningProcess(paths, watchdogProcess.name, watchdogProcess.flag);
  if (running !== undefined) await stopProcess(running, ['SIGKILL']);
  const flags = [watchdogProcess.flag, ...(home === undefined ? [] : [`--home=${paths.home}`])];
  startProcess(paths, watchdogProcess.name, [process.execPath, programPath('wherry'), 'supervise', ...flags]);
}

/** Restarts daemons that hang, until the cluster is removed. A daemon that has ended stays stopped. */
export async function runWatchdog(paths: ClusterPaths, timeoutMs: number, log: (line: string) => void): Promise<void> {
  const monitor = new LivenessMonitor(timeoutMs);
  for (;;) {
    await sleep(Math.min(intervalMs, timeoutMs / 4));
    const daemons = await chooseDaemonManager(paths).list();
    if (daemons.length === 0) return;
    const running = daemons.flatMap(({ name, pid, command, health, startedAt }) =>
      pid === undefined ? [] : [{ name, pid, command, url: health.url, startedAt: startedAt?.getTime() ?? 0 }],
    );
    const hanging = monitor.findHanging(running);
    for (const daemon of running.filter(({ name }) => hanging.includes(name))) {
      log(`${daemon.name} no longer answers on /livez and is restarted`);
      // A process whose event loop hangs does not handle SIGTERM.
      await stopProcess(daemon, ['SIGKILL']);
      startProcess(paths, daemon.name, daemon.command);
    }
  }
}
