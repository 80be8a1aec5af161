import type { CriProperties } from '@wherry/cri';
import type { PackageManager } from '../../host/packages.ts';

/** Facts about a host that can be read without changing it. */
export interface HostFacts {
  root: boolean;
  /** Effective capabilities of this process, from /proc/self/status. */
  capabilities: bigint;
  /** Kernel release, as `uname -r` prints it. */
  kernel: string;
  /** Kernel settings below /proc/sys that exist on this host. */
  sysctls: Readonly<Record<string, { value: string; writable: boolean }>>;
  /** Whether the kernel has these modules or can load them; undefined if this is unknown. */
  modules: Readonly<Record<'br_netfilter' | 'vxlan' | 'overlay', boolean | undefined>>;
  engine: RuntimeFacts;
  /** Whether the programs that the daemons need are on PATH. */
  programs: Readonly<Record<string, boolean>>;
  packageManager: PackageManager | undefined;
  /** Required ports that are already in use. */
  portsTaken: readonly PortInUse[];
  memory: { totalBytes: number; swapBytes: number };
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

export type RuntimeFacts = DockerEngineFacts | CriFacts;

export interface CriFacts {
  answers: true;
  version: string;
  imageRoot: string;
  cri: CriProperties;
}

export type DockerEngineFacts =
  | {
      answers: true;
      version: string;
      apiVersion: string;
      cgroupDriver: string;
      storageDriver: string;
      /** The folder with the images, which can be that of containerd. */
      imageRoot: string;
      swapLimit: boolean;
      /** Whether containers keep running while the engine restarts. */
      liveRestore: boolean;
      unusable?: UnusableEngine | undefined;
    }
  | { answers: false; endpoint: string; problem: string };

/** The reason why an engine that answers cannot run pods. */
export interface UnusableEngine {
  problem: string;
  remedy: string;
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

/** Difference between the clock of another machine and the clock of this host, with its maximum error. */
export interface ClockDifference {
  source: string;
  aheadMs: number;
  uncertaintyMs: number;
}

export interface UnknownClock {
  source: string;
  problem: string;
}

/** Result of one check of a host. */
export interface Finding {
  /** Short name of the check for tables, such as `root`, `Docker` or `port 6443`. */
  check: string;
  ok: boolean;
  /** Detected value, which is also shown if the check succeeds. */
  found?: string | undefined;
  problem?: string | undefined;
  /** Suggested fix, as a command if possible. */
  remedy?: string | undefined;
  /** Whether a cluster cannot work on this host until the problem is fixed. */
  fatal: boolean;
}

const secondMs = 1_000;

/**
 * Compares a server's clock with the clock of this host, by the Date header of a response. The header has a resolution
 * of one second, and was written between the request and the response.
 */
export function compareClock(
  date: unknown,
  requestedAt: number,
  respondedAt: number,
): Omit<ClockDifference, 'source'> | undefined {
  const at = typeof date === 'string' ? Date.parse(date) : Number.NaN;
  if (Number.isNaN(at)) return undefined;
  const aheadMs = at + secondMs / 2 - (requestedAt + respondedAt) / 2;
  return { aheadMs, uncertaintyMs: (secondMs + respondedAt - requestedAt) / 2 };
}
