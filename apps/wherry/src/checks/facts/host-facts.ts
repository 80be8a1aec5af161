import type { PackageManager, HostProgram } from '../../host/packages.ts';
import type { RuntimeFacts } from '../../runtimes/engine-facts.ts';
import type { ContainerFacts } from './gather-container.ts';

/** Facts about a host that can be read without changing it. */
export interface HostFacts {
  root: boolean;
  hasCluster: boolean;
  /** Effective capabilities of this process, from /proc/self/status. */
  capabilities: bigint;
  isInUserNamespace?: boolean;
  /** Undefined unless this host is a system container. */
  container?: ContainerFacts | undefined;
  /** Kernel release, as `uname -r` prints it. */
  kernel: string;
  /** Kernel settings below /proc/sys that exist on this host. */
  sysctls: Readonly<Record<string, { value: string; writable: boolean }>>;
  /** Whether the kernel has these modules or can load them; undefined if this is unknown. */
  modules: Readonly<Record<'br_netfilter' | 'vxlan' | 'overlay', boolean | undefined>>;
  engine: RuntimeFacts;
  /** Whether the programs that the daemons need are on PATH. */
  programs: Readonly<Record<string, boolean>>;
  hasTrustStore: boolean;
  packageManager: PackageManager | undefined;
  /** Required ports that are already in use. */
  portsTaken: readonly PortInUse[];
  memory: { totalBytes: number; swapBytes: number };
  /** Whether the host has swap space, and cannot keep a tmpfs out of it; undefined if this could not be tested. */
  canSwapSecrets?: boolean | undefined;
  cpus: number;
  disks: readonly DiskFacts[];
  /** Whether the kubelet evicts pods if a disk is nearly full. In clusters of `up`, it does not. */
  evictsForDisk: boolean;
  node: { name: string; ip: string };
  /** IP addresses to which the host's own name resolves. */
  hostname: { name: string; addresses: readonly string[] };
  /** Network interfaces. The MTU is undefined if it is unknown. */
  links: readonly { name: string; mtu: number | undefined; addresses: readonly string[] }[];
  cgroup: { version: 1 | 2; controllers: readonly string[] };
  now: Date;
}

export interface IptablesFacts {
  version: string;
  /** Backend of the program `iptables`. */
  backend: 'nf_tables' | 'legacy';
  problem?: string | undefined;
  /** Number of rules in each backend; undefined if its program is not installed. */
  rules: Readonly<Record<'nf_tables' | 'legacy', number | undefined>>;
}

export interface PortInUse {
  port: number;
  /** Process that uses the port; undefined if it is not visible, for example without root permissions. */
  holder?: { pid: number; name: string; ours: boolean } | undefined;
}

export interface DiskFacts {
  path: string;
  freeBytes: number;
  totalBytes: number;
  /** Whether the disk has the images and containers of the runtime. */
  hasImages: boolean;
}

export const requiredPrograms: readonly { name: HostProgram; fatal: boolean; without: string }[] = [
  { name: 'ip', fatal: true, without: 'the pod network cannot be set up' },
  { name: 'nsenter', fatal: true, without: 'the pod network cannot be set up' },
  { name: 'mount', fatal: true, without: 'volumes cannot be mounted' },
  { name: 'conntrack', fatal: false, without: 'UDP clients may keep sending to pods that no longer exist' },
];
