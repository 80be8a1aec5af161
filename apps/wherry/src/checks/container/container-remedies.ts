import type { Finding } from '../../host/finding.ts';
import { isSystemContainer } from '../facts/gather-container.ts';

/** Returns a remedy that names one setting of a container for each manager. From inside, they look alike. */
export function configure({ proxmox, lxc, incus }: Record<'proxmox' | 'lxc' | 'incus', string>): string {
  return `set "${proxmox}" in Proxmox's /etc/pve/lxc/ID.conf (LXC: "${lxc}"; Incus: "${incus}"), and restart the container`;
}

export function loadOnOuterHost(module: string): string {
  return `on the outer host, run "modprobe ${module}", and add the line ${module} to /etc/modules-load.d/wherry.conf`;
}

/** Replaces the remedies that cannot work in a system container, which shares the kernel and the clock of the outer host. */
export function withContainerRemedies(findings: readonly Finding[], isContainer = isSystemContainer()): Finding[] {
  return findings.map((found) =>
    isContainer && found.remedy !== undefined ? { ...found, remedy: adapt(found.check, found.remedy) } : found,
  );
}

function adapt(check: string, remedy: string): string {
  const module = check === 'WireGuard' ? 'wireguard' : /modprobe (\w+)/.exec(remedy)?.[1];
  if (module !== undefined) return loadOnOuterHost(module);
  if (remedy.includes('swapoff'))
    return configure({ proxmox: 'swap: 0', lxc: 'lxc.cgroup2.memory.swap.max = 0', incus: 'limits.memory.swap=false' });
  if (['kernel', 'cgroups', 'clock'].includes(check) || remedy.includes('ipv6.disable'))
    return `on the outer host, ${remedy}`;
  return remedy;
}
