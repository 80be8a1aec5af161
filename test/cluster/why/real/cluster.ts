import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutRoot, run, up } from '../../../harness/run.ts';
import type { Target } from '../test-set-ups.ts';

export function realTarget(kubeconfig: string): Target {
  return { kubeconfig, now: () => new Date(), pause: () => sleep(500) };
}

export async function startRealCluster(): Promise<Target> {
  await up();
  return realTarget('/etc/wherry/admin.kubeconfig');
}

export async function stopRealCluster(): Promise<void> {
  await run(`${checkoutRoot}scripts/down`, ['--delete-volumes'], { timeoutMs: 280_000 });
}
