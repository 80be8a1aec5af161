import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { ClusterPaths } from '../host/paths.ts';

/** Kernel settings that the kubelet and kube-proxy change. */
const settings = [
  'net/ipv4/ip_forward',
  'net/ipv4/conf/all/route_localnet',
  'net/bridge/bridge-nf-call-iptables',
  'net/bridge/bridge-nf-call-ip6tables',
];

/** Saves the kernel settings before the first start, so that `restoreSysctls` can restore them. */
export function saveSysctls(paths: ClusterPaths): void {
  const file = recordFile(paths);
  if (existsSync(file)) return;
  const found = settings.filter((name) => existsSync(`/proc/sys/${name}`));
  const values = Object.fromEntries(found.map((name) => [name, readFileSync(`/proc/sys/${name}`, 'utf8').trim()]));
  mkdirSync(dirname(file), { recursive: true });
  writeFileAtomicallySync(file, JSON.stringify(values));
}

/** Restores the kernel settings that `saveSysctls` saved. */
export function restoreSysctls(paths: ClusterPaths): void {
  const file = recordFile(paths);
  if (!existsSync(file)) return;
  const values = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;
  for (const [name, value] of Object.entries(values)) {
    const path = `/proc/sys/${name}`;
    if (settings.includes(name) && existsSync(path) && readFileSync(path, 'utf8').trim() !== value)
      writeFileSync(path, value);
  }
}

function recordFile(paths: ClusterPaths): string {
  return join(paths.state, 'sysctls-before.json');
}
