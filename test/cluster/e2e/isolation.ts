import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parse } from 'yaml';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';
import { ok, run } from '../../harness/run.ts';

/**
 * A network namespace for the scheduler and the controller-manager, from which only the apiserver can be reached. The
 * end-to-end suite runs this way, which proves that these daemons need only REST and watches.
 */
export const namespace = 'wherry-isolated';
const link = 'wherry-e2e';
const hostAddress = '198.18.255.1';
const insideAddress = '198.18.255.2';
export const isolatedDaemons: readonly string[] = ['scheduler', 'controller-manager'];

const inside = (...command: string[]): [string, string[]] => ['nsenter', [`--net=/run/netns/${namespace}`, ...command]];

/** Stops the two daemons that `up` has started, and starts the same programs in the namespace. */
export async function isolate(): Promise<void> {
  await ensureNamespace();
  for (const name of isolatedDaemons) {
    const onHost = runningPid(`/run/wherry/${name}.pid`, name);
    const pidFile = isolatedPidFile(name);
    if (runningPid(pidFile, name) === undefined) {
      if (onHost === undefined) throw new Error(`${name} does not run on the host`);
      const command = readFileSync(`/proc/${onHost}/cmdline`, 'utf8').split('\0').slice(0, -1);
      const kubeconfigs = [
        `--kubeconfig=${isolatedKubeconfig(name)}`,
        `--manifests-kubeconfig=${isolatedKubeconfig('admin')}`,
      ];
      const replaced = (word: string): string =>
        kubeconfigs.find((flag) => word.startsWith(`${flag.split('=')[0]}=`)) ?? word;
      const log = openSync(`/var/log/wherry/${name}.log`, 'a');
      const [program, args] = inside(...command.map(replaced));
      const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log] });
      closeSync(log);
      child.unref();
      writeFileSync(pidFile, `${child.pid}\n`);
    }
    if (onHost !== undefined) process.kill(onHost, 'SIGTERM');
  }
}

/** Stops the daemons in the namespace and removes it. */
export async function endIsolation(): Promise<void> {
  for (const name of isolatedDaemons) {
    const pid = runningPid(isolatedPidFile(name), name);
    if (pid !== undefined) process.kill(pid, 'SIGKILL');
    for (const file of [isolatedPidFile(name), isolatedKubeconfigFile(name)]) rmSync(file, { force: true });
  }
  rmSync(isolatedKubeconfigFile('admin'), { force: true });
  if (existsSync(`/run/netns/${namespace}`)) await ok('ip', ['netns', 'delete', namespace]);
}

export function isolatedPidFile(name: string): string {
  return `/tmp/wherry-isolated-${name}.pid`;
}

function isolatedKubeconfigFile(name: string): string {
  return `/tmp/wherry-isolated-${name}.kubeconfig`;
}

export function runningPid(file: string, name: string): number | undefined {
  const text = readFileIfExists(file);
  if (text === undefined) return undefined;
  const pid = Number(text);
  return readFileIfExists(`/proc/${pid}/cmdline`)?.includes(`/${name}/src/main.ts`) ? pid : undefined;
}

/**
 * Creates the namespace. All packets except those to the port of the apiserver are rejected, so that attempts fail
 * immediately.
 */
async function ensureNamespace(): Promise<void> {
  if (existsSync(`/run/netns/${namespace}`)) return;
  await ok('ip', ['netns', 'add', namespace]);
  await ok('ip', ['link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', namespace]);
  await ok('ip', ['address', 'add', `${hostAddress}/30`, 'dev', link]);
  await ok('ip', ['link', 'set', link, 'up']);
  for (const command of [
    ['ip', 'link', 'set', 'lo', 'up'],
    ['ip', 'address', 'add', `${insideAddress}/30`, 'dev', 'eth0'],
    ['ip', 'link', 'set', 'eth0', 'up'],
    ['ip', 'route', 'add', 'default', 'via', hostAddress],
    ['iptables', '-A', 'OUTPUT', '-o', 'lo', '-j', 'ACCEPT'],
    ['iptables', '-A', 'OUTPUT', '-p', 'tcp', '-d', hostAddress, '--dport', '6443', '-j', 'ACCEPT'],
    ['iptables', '-A', 'OUTPUT', '-j', 'REJECT'],
  ]) {
    await ok(...inside(...command));
  }
}

/** Copies the kubeconfig of a daemon, with the address of the apiserver inside the namespace. */
function isolatedKubeconfig(name: string): string {
  const path = isolatedKubeconfigFile(name);
  const file = parse(readFileSync(`/etc/wherry/${name}.kubeconfig`, 'utf8')) as { clusters: { cluster: object }[] };
  for (const entry of file.clusters)
    entry.cluster = { ...entry.cluster, server: `https://${hostAddress}:6443`, 'tls-server-name': 'kubernetes' };
  writeFileSync(path, JSON.stringify(file), { mode: 0o600 });
  return path;
}

/** Tries to connect from the namespace. Returns the exit code of the attempt. */
export async function tryFromInside(host: string, port: number): Promise<number> {
  const script = `require('net').connect(${port}, '${host}').on('connect', () => process.exit(0)).on('error', () => process.exit(9))`;
  const [program, args] = inside(process.execPath, '-e', script);
  return (await run(program, args)).code;
}
export const hostAddressInside = hostAddress;
