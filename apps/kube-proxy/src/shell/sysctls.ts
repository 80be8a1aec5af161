import { existsSync, readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import type { IpFamily } from '@wherry/service-rules';
import type { ProxyFlags } from '../flags.ts';

/** A sysctl with the value that kube-proxy needs. */
export interface Sysctl {
  /** Path below /proc/sys. */
  readonly path: string;
  readonly value: string;
  /** The feature that needs the sysctl, for log messages. */
  readonly needed: string;
}

export type SysctlOutcome =
  | { readonly kind: 'present' }
  | { readonly kind: 'set'; readonly before: string }
  | { readonly kind: 'failed'; readonly reason: string };

/** The iptables mode opens 127.0.0.0/8 to other hosts, and guards it with a rule (CVE-2020-8558). */
export const closedLoopback: Sysctl = { path: 'net/ipv4/conf/all/route_localnet', value: '0', needed: 'the mode none' };

/**
 * Returns the sysctls that must be set for the rules of a family to work. Forwarding of IPv6 is left to the kubelet: it
 * makes a host ignore router advertisements, and thus lose its default route, unless its interfaces are prepared.
 */
export function requiredSysctls(family: IpFamily, localhostNodePorts: boolean): Sysctl[] {
  if (family === 6)
    return [
      {
        path: 'net/bridge/bridge-nf-call-ip6tables',
        value: '1',
        needed: 'a pod that reaches a pod of the same node through a Service',
      },
    ];
  return [
    { path: 'net/ipv4/ip_forward', value: '1', needed: 'traffic between pods, and from outside to pods' },
    {
      path: 'net/bridge/bridge-nf-call-iptables',
      value: '1',
      needed: 'a pod that reaches a pod of the same node through a Service',
    },
    ...(localhostNodePorts
      ? [{ path: 'net/ipv4/conf/all/route_localnet', value: '1', needed: 'NodePorts on 127.0.0.1' }]
      : []),
  ];
}

/** Returns the timeouts of connection tracking. They exist after the first rule has loaded the module nf_conntrack. */
export function conntrackSysctls(
  flags: Pick<ProxyFlags, 'conntrackTcpTimeoutEstablished' | 'conntrackTcpTimeoutCloseWait'>,
): Sysctl[] {
  const timeouts = {
    established: flags.conntrackTcpTimeoutEstablished,
    close_wait: flags.conntrackTcpTimeoutCloseWait,
  };
  return Object.entries(timeouts)
    .filter(([, timeoutMs]) => timeoutMs > 0)
    .map(([state, timeoutMs]) => ({
      path: `net/netfilter/nf_conntrack_tcp_timeout_${state}`,
      value: String(Math.ceil(timeoutMs / 1000)),
      needed: 'idle connections to Services',
    }));
}

/** @throws {Error} with a remedy if this host cannot use IPv6 */
export async function checkIpv6IsOn(root = '/proc/sys'): Promise<void> {
  const file = `${root}/net/ipv6/conf/all/disable_ipv6`;
  const problem = 'the flags ask for IPv6, but';
  if (!existsSync(file))
    throw new Error(`${problem} this kernel has none: remove ipv6.disable=1 from its command line`);
  if ((await readFile(file, 'utf8')).trim() !== '0')
    throw new Error(`${problem} it is switched off on this host: run "sysctl -w net.ipv6.conf.all.disable_ipv6=0"`);
}

/**
 * Sets a sysctl unless it already has the value. Errors are returned and not thrown, because some kernels lack the
 * sysctl or do not allow the change.
 */
export async function ensureSysctl(sysctl: Sysctl, root = '/proc/sys'): Promise<SysctlOutcome> {
  const file = `${root}/${sysctl.path}`;
  try {
    // This runs after each sync. A read of /proc waits for no disk, and the thread pool would cost ten wake-ups.
    const before = readFileSync(file, 'utf8').trim();
    if (before === sysctl.value) return { kind: 'present' };
    await writeFile(file, sysctl.value);
    return { kind: 'set', before };
  } catch (error) {
    return { kind: 'failed', reason: error instanceof Error ? error.message : String(error) };
  }
}
