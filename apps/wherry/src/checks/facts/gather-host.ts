import { lookup } from 'node:dns/promises';
import { accessSync, constants, existsSync, readFileSync, statfsSync } from 'node:fs';
import { cpus, hostname, networkInterfaces, release, tmpdir, totalmem } from 'node:os';
import { dirname } from 'node:path';
import { ProgramError, runProgram } from '@wherry/basics';
import { isInUserNamespace, supportsTmpfsNoswap } from '@wherry/host';
import { succeeds } from '../../host/expected-errors.ts';
import { hasCluster } from '../../host/find-clusters.ts';
import { findPackageManager, hasTrustStore, isOnPath } from '../../host/packages.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { effectiveCapabilities, readFileIfExists } from '../../host/processes/proc.ts';
import { gatherRuntime, type RuntimeFacts } from '../../runtimes/engine-facts.ts';
import { gatherContainer } from './gather-container.ts';
import { gatherKernelModules } from './gather-kernel.ts';
import { findPortsInUse } from './gather-ports.ts';
import { requiredPrograms, type DiskFacts, type HostFacts } from './host-facts.ts';

const sysctls = ['net/ipv4/ip_forward', 'net/bridge/bridge-nf-call-iptables'];
const lookupTimeoutMs = 3_000;
const linksTimeoutMs = 5_000;

export interface HostQuery {
  paths: ClusterPaths;
  nodeName: string;
  nodeIp: string;
  runtimeEndpoint: string;
  ports: readonly number[];
  /** Whether the host has, or will have, a kubelet with upstream's eviction thresholds. */
  evictsForDisk: boolean;
}

/** Reads the facts about this host, as seen from the network namespace of this process. */
export async function gatherHost(question: HostQuery): Promise<HostFacts> {
  const { paths, ports, runtimeEndpoint } = question;
  const [engine, modules, addresses] = await Promise.all([
    gatherRuntime(runtimeEndpoint),
    gatherKernelModules(),
    addressesOf(hostname()),
  ]);
  return {
    root: process.getuid?.() === 0,
    hasCluster: hasCluster(paths),
    capabilities: effectiveCapabilities(),
    isInUserNamespace: isInUserNamespace(),
    container: await gatherContainer(),
    kernel: release(),
    sysctls: Object.fromEntries(sysctls.flatMap(sysctl)),
    modules,
    engine,
    programs: Object.fromEntries(
      [...requiredPrograms, { name: 'ctr' }, { name: 'podman' }].map(({ name }) => [name, isOnPath(name)]),
    ),
    hasTrustStore: hasTrustStore(),
    packageManager: findPackageManager(),
    portsTaken: findPortsInUse(ports, paths),
    memory: { totalBytes: totalmem(), swapBytes: swapBytes() },
    canSwapSecrets: await canSwapSecrets(),
    cpus: cpus().length,
    disks: gatherDisks(paths, engine),
    evictsForDisk: question.evictsForDisk,
    node: { name: question.nodeName, ip: question.nodeIp },
    hostname: { name: hostname(), addresses },
    links: await links(),
    cgroup: cgroup(),
    now: new Date(),
  };
}

function sysctl(name: string): [string, { value: string; writable: boolean }][] {
  const path = `/proc/sys/${name}`;
  const value = readFileIfExists(path)?.trim();
  return value === undefined ? [] : [[name, { value, writable: isWritable(path) }]];
}

function isWritable(path: string): boolean {
  return succeeds(['EACCES', 'EROFS', 'EPERM', 'ENOENT'], () => accessSync(path, constants.W_OK));
}

/** Resolves a host name, with a time limit in case the DNS server does not respond. */
async function addressesOf(name: string): Promise<string[]> {
  const found = lookup(name, { all: true }).then(
    (all) => [...new Set(all.map(({ address }) => address))],
    () => [],
  );
  const late = new Promise<string[]>((resolve) => {
    setTimeout(() => resolve([]), lookupTimeoutMs).unref();
  });
  return await Promise.race([found, late]);
}

async function canSwapSecrets(): Promise<boolean | undefined> {
  if (swapBytes() === 0) return false;
  try {
    return !(await supportsTmpfsNoswap(tmpdir()));
  } catch (error) {
    // The test needs root and a writable disk, which other checks report.
    if (error instanceof ProgramError || (error as NodeJS.ErrnoException).syscall === 'mkdtemp') return undefined;
    throw error;
  }
}

function swapBytes(): number {
  const kib = /^SwapTotal:\s*(\d+) kB$/m.exec(readFileSync('/proc/meminfo', 'utf8'))?.[1];
  return Number(kib ?? 0) * 1024;
}

/**
 * Returns the free space of the file systems with the cluster's data and with that of the runtime. For a missing
 * folder it uses the nearest parent that exists.
 */
export function gatherDisks(paths: Pick<ClusterPaths, 'state'>, engine: RuntimeFacts): DiskFacts[] {
  const found = new Map<string, DiskFacts>();
  for (const folder of [paths.state, ...(engine.answers ? [engine.imageRoot] : [])]) {
    let path = folder;
    while (!existsSync(path) && dirname(path) !== path) path = dirname(path);
    const { bavail, blocks, bsize, type, files } = statfsSync(path);
    const key = `${type} ${blocks} ${files}`;
    const hasImages = folder !== paths.state;
    const earlier = found.get(key);
    if (earlier !== undefined) earlier.hasImages ||= hasImages;
    else found.set(key, { path: folder, freeBytes: bavail * bsize, totalBytes: blocks * bsize, hasImages });
  }
  return [...found.values()];
}

/** Returns the network interfaces. /sys is not used, because it may show another network namespace. */
async function links(): Promise<HostFacts['links']> {
  const mtus = new Map<string, number>();
  if (isOnPath('ip')) {
    const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
    const stdout = await runProgram('ip', ['-json', 'link', 'show'], { timeoutMs: linksTimeoutMs, env });
    for (const { ifname, mtu } of JSON.parse(stdout) as { ifname: string; mtu: number }[]) mtus.set(ifname, mtu);
  }
  return Object.entries(networkInterfaces()).map(([name, addresses]) => ({
    name,
    mtu: mtus.get(name),
    addresses: (addresses ?? []).map(({ address }) => address),
  }));
}

function cgroup(): HostFacts['cgroup'] {
  const unified = readFileIfExists('/sys/fs/cgroup/cgroup.controllers');
  if (unified !== undefined) return { version: 2, controllers: unified.trim().split(' ') };
  const lines = readFileSync('/proc/self/cgroup', 'utf8').trim().split('\n');
  return { version: 1, controllers: lines.flatMap((line) => (line.split(':')[1] ?? '').split(',')) };
}
