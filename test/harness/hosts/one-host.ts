import { copyFileSync, readFileSync } from 'node:fs';
import { checkoutRoot, installedBundle, kubectl, programPath, wherry } from '../programs.ts';
import { ok, run } from '../run.ts';

export const daemonNames = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
export type DaemonName = (typeof daemonNames)[number];
/** A flag of `up` and `init`. */
export const shortPeriods = `--config=${import.meta.dirname}/short-periods.yaml`;
const timeoutMs = 280_000;

/** vitest calls this once for a suite whose files share the cluster. The cluster ends with the sandbox. */
export async function setup(): Promise<void> {
  await up(shortPeriods);
  await ok(kubectl, ['wait', 'deployments', '--all', '-A', '--for=condition=Available', '--timeout=110s']);
}

/** Starts the cluster of this host, unless it runs already. $WHERRY_RUNTIME can name a containerd. */
export async function up(...flags: string[]): Promise<string> {
  const runtime = process.env['WHERRY_RUNTIME'] ?? 'docker';
  const args = [...flags];
  const env: NodeJS.ProcessEnv = {};
  if (runtime !== 'docker') {
    args.unshift('--container-runtime=containerd');
    env['PATH'] = `${programPath(runtime)}:${process.env['PATH']}`;
    env['CNI_PATH'] = programPath('cni-plugins');
  }
  const result = await run(...commandOf('up', args), { env, timeoutMs });
  if (result.code !== 0) throw new Error(`up: exit code ${result.code}\n${result.stdout}${result.stderr}`);
  return result.stdout + result.stderr;
}

/** Removes the cluster with the data of its volumes. */
export async function down(): Promise<void> {
  await ok(...commandOf('down', ['--delete-volumes']), { timeoutMs });
}

/** Users of a clone run a script, and users of a package run `wherry`. */
function commandOf(name: 'up' | 'down', args: string[]): [program: string, args: string[]] {
  return installedBundle ? [wherry, [name, ...args]] : [`${checkoutRoot}scripts/${name}`, args];
}

/** Creates a namespace, and makes it the default for the commands of this file. Returns a function that deletes it. */
export async function enterNamespace(name: string): Promise<() => Promise<string>> {
  process.env['KUBECONFIG'] = `/tmp/${name}.kubeconfig`;
  copyFileSync('/etc/wherry/admin.kubeconfig', process.env['KUBECONFIG']);
  await ok(kubectl, ['create', 'namespace', name]);
  await ok(kubectl, ['config', 'set-context', '--current', `--namespace=${name}`]);
  return () => ok(kubectl, ['delete', 'namespace', name, '--wait=false']);
}

/** Returns the parsed JSON of `kubectl get`. */
export async function get<T>(...args: string[]): Promise<T> {
  return JSON.parse(await ok(kubectl, ['get', '-o', 'json', ...args])) as T;
}

export function pidOf(name: DaemonName): number {
  return Number(readFileSync(`/run/wherry/${name}.pid`, 'utf8'));
}

/** Kills a daemon with SIGKILL, so that it cannot clean up. */
export function killDaemon(name: DaemonName): void {
  process.kill(pidOf(name), 'SIGKILL');
}
