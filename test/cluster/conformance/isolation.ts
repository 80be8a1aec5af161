import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parse } from 'yaml';
import { Daemon } from '../../harness/daemon.ts';
import { pidOf, setup as startCluster } from '../../harness/hosts/one-host.ts';
import { ok, run } from '../../harness/run.ts';

/**
 * A network namespace for the scheduler and the controller-manager, from which only the apiserver can be reached. The
 * whole suite runs this way, which proves that these daemons need only REST and watches.
 */
const namespace = 'wherry-isolated';
const link = 'wherry-e2e';
const hostAddress = '198.18.255.1';
const insideAddress = '198.18.255.2';

const inside = (...command: string[]): [string, string[]] => ['nsenter', [`--net=/run/netns/${namespace}`, ...command]];

/** Starts the cluster, stops the two daemons, and starts the same programs in the namespace. */
export async function setup(): Promise<() => Promise<unknown>> {
  await startCluster();
  await createNamespace();
  const daemons = (['scheduler', 'controller-manager'] as const).map((name) => {
    const command = readFileSync(`/proc/${pidOf(name)}/cmdline`, 'utf8')
      .split('\0')
      .slice(0, -1);
    const words = command.map((word) => word.replace(/(?<=kubeconfig=).*/, isolatedKubeconfig));
    process.kill(pidOf(name), 'SIGTERM');
    return new Daemon(`/var/log/wherry/${name}.log`, inside(...words).flat()).start();
  });
  return () => Promise.all(daemons.map((daemon) => daemon.kill()));
}

/**
 * Creates the namespace. All packets except those to the port of the apiserver are rejected, so that attempts fail
 * immediately.
 */
async function createNamespace(): Promise<void> {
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
function isolatedKubeconfig(original: string): string {
  const path = `/tmp/isolated-${basename(original)}`;
  const file = parse(readFileSync(original, 'utf8')) as { clusters: { cluster: object }[] };
  for (const entry of file.clusters)
    entry.cluster = { ...entry.cluster, server: `https://${hostAddress}:6443`, 'tls-server-name': 'kubernetes' };
  writeFileSync(path, JSON.stringify(file), { mode: 0o600 });
  return path;
}

/** Tries to connect from the namespace. Returns the exit code of the attempt. */
export async function tryFromInside(port: number): Promise<number> {
  const script = `require('net').connect(${port}, '${hostAddress}').on('connect', () => process.exit(0)).on('error', () => process.exit(9))`;
  const [program, args] = inside(process.execPath, '-e', script);
  return (await run(program, args)).code;
}
