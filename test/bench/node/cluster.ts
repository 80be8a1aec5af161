import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { RestClient, loadKubeconfig } from '@wherry/client';
import { residentBytes } from '../processes/apiserver-process.ts';
import { cpuSeconds } from '../processes/cpu-time.ts';

const run = promisify(execFile);
const checkoutRoot = fileURLToPath(new URL('../../../', import.meta.url));
export const daemons = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
/** The image of the demo, which exists after scripts/up. */
export const testImage = 'wherry/demo:1';

/**
 * Starts the cluster of scripts/up and deletes the demo, but not its image. The cluster keeps running after the
 * benchmark. Returns a client.
 */
export async function cluster(): Promise<RestClient> {
  await run(`${checkoutRoot}scripts/up`, [], { timeout: 600_000 });
  await run(`${checkoutRoot}apps/wherry/bin/wherry`, ['delete', '-f', `${checkoutRoot}deploy/demo`], {
    timeout: 120_000,
  });
  return new RestClient(loadKubeconfig({ path: '/etc/wherry/admin.kubeconfig' }).config);
}

type Daemon = (typeof daemons)[number];

export const rssOf = (name: Daemon): Promise<number> => residentBytes(pidOf(name));
export const cpuSecondsOf = (name: Daemon): Promise<number> => cpuSeconds(pidOf(name));

function pidOf(name: Daemon): number {
  return Number(readFileSync(`/run/wherry/${name}.pid`, 'utf8'));
}
