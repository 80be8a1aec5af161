import { readFileSync } from 'node:fs';
import { runProgram } from '@wherry/basics';
import { RestClient, loadKubeconfig } from '@wherry/client';
import { checkoutRoot } from '../../harness/programs.ts';
import { cpuSeconds, residentBytes } from '../../harness/usage.ts';

export const daemons = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
/** The image of the demo, which exists after scripts/up. */
export const testImage = 'wherry/demo:1';

/**
 * Starts the cluster of scripts/up and deletes the demo, but not its image. The cluster keeps running after the
 * benchmark. Returns a client.
 */
export async function cluster(): Promise<RestClient> {
  await runProgram(`${checkoutRoot}scripts/up`, [], { timeoutMs: 600_000 });
  await runProgram(`${checkoutRoot}apps/wherry/bin/wherry`, ['delete', '-f', `${checkoutRoot}deploy/demo`], {
    timeoutMs: 120_000,
  });
  return new RestClient(loadKubeconfig({ path: '/etc/wherry/admin.kubeconfig' }).config);
}

/** Runs Docker's command line. Many calls at once can take minutes. */
export const docker = (...args: string[]): Promise<string> => runProgram('docker', args, { timeoutMs: 300_000 });

type Daemon = (typeof daemons)[number];

export const rssOf = (name: Daemon): Promise<number> => residentBytes(pidOf(name));
export const cpuSecondsOf = (name: Daemon): Promise<number> => cpuSeconds(pidOf(name));

function pidOf(name: Daemon): number {
  return Number(readFileSync(`/run/wherry/${name}.pid`, 'utf8'));
}
