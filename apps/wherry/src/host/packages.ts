import { existsSync, statSync } from 'node:fs';
import type { ClusterConfiguration } from '../config/cluster-configuration.ts';
import { familiesOf } from '../config/cluster-ranges.ts';
import { proxyModeOf } from '../config/proxy-mode.ts';

/** The package of each program that a node needs, for the package managers of Debian and Ubuntu, Fedora, and Arch. */
const packageNames = {
  dockerd: { 'apt-get': 'docker.io', dnf: 'moby-engine', pacman: 'docker' },
  containerd: { 'apt-get': 'containerd', dnf: 'containerd', pacman: 'containerd' },
  podman: { 'apt-get': 'podman', dnf: 'podman', pacman: 'podman' },
  'CNI plugins': {
    'apt-get': 'containernetworking-plugins',
    dnf: 'containernetworking-plugins',
    pacman: 'cni-plugins',
  },
  'CA certificates': { 'apt-get': 'ca-certificates', dnf: 'ca-certificates', pacman: 'ca-certificates' },
  'iptables-restore': { 'apt-get': 'iptables', dnf: 'iptables-nft', pacman: 'iptables' },
  'ip6tables-restore': { 'apt-get': 'iptables', dnf: 'iptables-nft', pacman: 'iptables' },
  nft: { 'apt-get': 'nftables', dnf: 'nftables', pacman: 'nftables' },
  'mount.nfs': { 'apt-get': 'nfs-common', dnf: 'nfs-utils', pacman: 'nfs-utils' },
  exportfs: { 'apt-get': 'nfs-kernel-server', dnf: 'nfs-utils', pacman: 'nfs-utils' },
  ipvsadm: { 'apt-get': 'ipvsadm', dnf: 'ipvsadm', pacman: 'ipvsadm' },
  ip: { 'apt-get': 'iproute2', dnf: 'iproute', pacman: 'iproute2' },
  nsenter: { 'apt-get': 'util-linux', dnf: 'util-linux', pacman: 'util-linux' },
  mount: { 'apt-get': 'mount', dnf: 'util-linux', pacman: 'util-linux' },
  conntrack: { 'apt-get': 'conntrack', dnf: 'conntrack-tools', pacman: 'conntrack-tools' },
  rsync: { 'apt-get': 'rsync', dnf: 'rsync', pacman: 'rsync' },
  wg: { 'apt-get': 'wireguard-tools', dnf: 'wireguard-tools', pacman: 'wireguard-tools' },
  'wireguard-go': { 'apt-get': 'wireguard-go', dnf: 'wireguard-go', pacman: 'wireguard-go' },
} as const;

/** The first boot of a cloud machine often installs updates for several minutes. */
export const lockWaitSeconds = 600;

export type HostProgram = keyof typeof packageNames;
export type PackageManager = keyof (typeof packageNames)[HostProgram];

/** Returns the programs that a node of a cluster needs with every container runtime. */
export function hostPrograms(cluster: ClusterConfiguration): HostProgram[] {
  return [...proxyPrograms(cluster), 'ip', 'nsenter', 'mount', 'conntrack'];
}

/** Returns the programs that write the rules of a cluster, which depend on its proxy mode and IP families. */
export function proxyPrograms(cluster: ClusterConfiguration): HostProgram[] {
  const mode = proxyModeOf(cluster);
  if (mode === 'nftables') return ['nft'];
  const iptables = familiesOf(cluster.networking).map((family) =>
    family === 4 ? 'iptables-restore' : 'ip6tables-restore',
  );
  return mode === 'ipvs' ? [...iptables, 'ipvsadm'] : iptables;
}

export function findPackageManager(): PackageManager | undefined {
  return (['apt-get', 'dnf', 'pacman'] as const).find(isOnPath);
}

/** Returns the packages with these programs. Hosts with another package manager get Debian's names. */
export function packagesOf(programs: readonly HostProgram[], manager: PackageManager = 'apt-get'): string[] {
  return [...new Set(programs.map((program) => packageNames[program][manager]))];
}

/** Returns the command with which a user installs a program. */
export function installHint(program: HostProgram, manager: PackageManager | undefined): string {
  const [name] = packagesOf([program], manager);
  if (manager === undefined) return `install the package with ${program} (on Debian: ${name})`;
  if (manager === 'apt-get') return `apt-get install ${name} -o DPkg::Lock::Timeout=${lockWaitSeconds}`;
  return `${manager} ${manager === 'pacman' ? '-S' : 'install'} ${name}`;
}

/** Returns the arguments that install packages without questions, and remove none. */
export function installArguments(manager: PackageManager, packages: readonly string[]): string[] {
  if (manager === 'dnf') return ['-q', '-y', 'install', ...packages];
  // pacman's lists are not refreshed, because Arch does not support that without an upgrade of all packages.
  if (manager === 'pacman') return ['-S', '--needed', '--noconfirm', ...packages];
  return ['-qq', 'install', '-y', '--no-remove', '--no-install-recommends', ...packages];
}

/** Returns whether this host has the public authorities, with which a container runtime verifies registries. */
export function hasTrustStore(): boolean {
  return ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/ca-trust', '/etc/ssl/ca-bundle.pem'].some(existsSync);
}

export function isOnPath(program: string): boolean {
  return findOnPath(program) !== undefined;
}

export function findOnPath(program: string, path: string = process.env['PATH'] ?? ''): string | undefined {
  const folders = `${path}:/usr/sbin:/sbin`.split(':').filter((folder) => folder !== '');
  return folders.map((folder) => `${folder}/${program}`).find(isProgram);
}

/** A program that only root may run counts too, because doctor also runs without root. */
function isProgram(path: string): boolean {
  if (!existsSync(path)) return false;
  const stats = statSync(path);
  return stats.isFile() && (stats.mode & 0o111) !== 0;
}
