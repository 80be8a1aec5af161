import { setTimeout as sleep } from 'node:timers/promises';
import type { Target } from '../test-set-ups.ts';

export function realTarget(kubeconfig = '/etc/wherry/admin.kubeconfig'): Target {
  return { kubeconfig, now: () => new Date(), pause: () => sleep(500) };
}
