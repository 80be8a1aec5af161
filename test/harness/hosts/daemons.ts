import { eventually } from '../wait.ts';
import type { Host } from './host.ts';

export interface Daemon {
  host: Host;
  name: (typeof ofControlPlane)[number];
}

export const ofWorker = ['kubelet', 'kube-proxy'] as const;
export const ofControlPlane = ['apiserver', 'controller-manager', 'scheduler', ...ofWorker] as const;

export function pidOf({ host, name }: Daemon): Promise<number> {
  return host.systemd!.pidOf(host.unitOf(name));
}

/** Stops a daemon as an upgrade does, and waits until a new process serves. */
export async function restart(daemon: Daemon): Promise<void> {
  const before = await pidOf(daemon);
  process.kill(before, 'SIGTERM');
  await eventually(`${daemon.name} on ${daemon.host.name} runs anew`, async () => {
    return (await pidOf(daemon)) !== before && (await isWell(daemon));
  });
}

export async function healthy(daemon: Daemon): Promise<void> {
  const { host, name } = daemon;
  await eventually(`${name} on ${host.name} is well`, () => isWell(daemon));
}

async function isWell({ host, name }: Daemon): Promise<boolean> {
  const { code } = await host.run(['curl', '-sfk', '--max-time', '2', '-o', '/dev/null', health[name]]);
  return code === 0;
}

const health: Record<Daemon['name'], string> = {
  apiserver: 'https://127.0.0.1:6443/readyz',
  'controller-manager': 'https://127.0.0.1:10257/healthz',
  scheduler: 'https://127.0.0.1:10259/healthz',
  kubelet: 'http://127.0.0.1:10248/healthz',
  'kube-proxy': 'http://127.0.0.1:10256/healthz',
};
