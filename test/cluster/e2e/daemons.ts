import { isolatedDaemons, isolatedPidFile, runningPid } from './isolation.ts';

export const daemonNames = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
export type DaemonName = (typeof daemonNames)[number];

/** Returns the process id of a daemon. In this suite, two daemons run in their own network namespace. */
export function pidOf(name: DaemonName): number | undefined {
  return runningPid(isolatedDaemons.includes(name) ? isolatedPidFile(name) : `/run/wherry/${name}.pid`, name);
}

/** Kills a daemon with SIGKILL, so that it cannot clean up. */
export function killDaemon(name: DaemonName): void {
  const pid = pidOf(name);
  if (pid === undefined) throw new Error(`${name} does not run`);
  process.kill(pid, 'SIGKILL');
}
