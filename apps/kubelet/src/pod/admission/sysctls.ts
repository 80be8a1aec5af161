import type { Pod } from '@wherry/api';
import type { AdmissionRejection } from './admission-rejection.ts';

/** Upstream's list of safe sysctls, which cannot affect other pods or the node. */
const safeSysctls: readonly string[] = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_wmem',
  'net.ipv4.tcp_slow_start_after_idle',
  'net.ipv4.tcp_notsent_lowat',
];

const namespaced: readonly (readonly [prefix: string, namespace: 'IPC' | 'Net'])[] = [
  ['kernel.shm', 'IPC'],
  ['kernel.msg', 'IPC'],
  ['kernel.sem', 'IPC'],
  ['fs.mqueue.', 'IPC'],
  ['net.', 'Net'],
];

const pattern = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*([a-z0-9][-_a-z0-9]*)?[a-z0-9*]$/;
const maxLength = 253;

/**
 * Parses --allowed-unsafe-sysctls, a list of names and prefixes such as `net.core.*`.
 * @throws {Error} if a name is invalid, or if the sysctl is not namespaced in the kernel
 */
export function parseAllowedSysctls(names: readonly string[]): string[] {
  return names.map((name) => {
    if (name.length > maxLength || !pattern.test(name)) {
      throw new Error(`sysctl "${name}" must have at most ${maxLength} characters and match regex ${pattern.source}`);
    }
    const dotted = sysctlName(name);
    if (namespaceOf(dotted) === undefined) throw new Error(`the sysctls "${name}" are not known to be namespaced`);
    return dotted;
  });
}

/** Checks the sysctls in the pod's security context. Returns upstream's reason and message if one is not allowed. */
export function forbiddenSysctl(pod: Pod, allowedUnsafe: readonly string[]): AdmissionRejection | undefined {
  for (const { name } of pod.spec.securityContext?.sysctls ?? []) {
    const problem = findProblem(pod, sysctlName(name), allowedUnsafe);
    if (problem === undefined) continue;
    return { reason: 'SysctlForbidden', message: `forbidden sysctl: "${sysctlName(name)}" ${problem}` };
  }
  return undefined;
}

function findProblem(pod: Pod, name: string, allowedUnsafe: readonly string[]): string | undefined {
  const allowed = [...safeSysctls, ...allowedUnsafe].some((entry) =>
    entry.endsWith('*') ? name.startsWith(entry.slice(0, -1)) : name === entry,
  );
  if (!allowed) return 'not allowlisted';
  const namespace = namespaceOf(name);
  const isHostNamespace = namespace === 'Net' ? pod.spec.hostNetwork === true : pod.spec.hostIPC === true;
  return isHostNamespace ? `not allowed with host ${namespace} enabled` : undefined;
}

function namespaceOf(name: string): 'IPC' | 'Net' | undefined {
  return namespaced.find(([prefix]) => name.startsWith(prefix))?.[1];
}

/**
 * Converts the name of a sysctl from slashes to dots. In `net/ipv4/conf/eth0.1/forwarding`, the dot belongs to the name
 * of a network interface, and becomes a slash.
 */
export function sysctlName(name: string): string {
  const separator = /[./]/.exec(name)?.[0];
  if (separator !== '/') return name;
  return name.replaceAll(/[./]/g, (character) => (character === '/' ? '.' : '/'));
}
