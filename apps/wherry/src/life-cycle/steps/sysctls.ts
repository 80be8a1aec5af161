import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { Family } from '../../config/cluster-ranges.ts';
import { readJsonOrWarn } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { forwardingSetting, handOverForwarding, isForwardingBorrowed } from './forwarding.ts';

/** Timeouts that kube-proxy changes, with the kernel's defaults. They exist only while nf_conntrack is loaded. */
const conntrackDefaults = {
  'net/netfilter/nf_conntrack_tcp_timeout_established': '432000',
  'net/netfilter/nf_conntrack_tcp_timeout_close_wait': '60',
};
/** Kernel settings that the kubelet and kube-proxy change. */
const settings = [
  forwardingSetting,
  'net/ipv4/conf/all/route_localnet',
  'net/bridge/bridge-nf-call-iptables',
  'net/bridge/bridge-nf-call-ip6tables',
  ...Object.keys(conntrackDefaults),
];
const ipv6Devices = 'net/ipv6/conf';
/** The kubelet turns on IPv6 forwarding, and changes accept_ra so that the host still accepts router advertisements. */
const ipv6Setting = /^net\/ipv6\/conf\/[^/]+\/(forwarding|accept_ra)$/;

/** Saves the kernel settings before the first start, so that `restoreSysctls` can restore them. */
export function saveSysctls(paths: ClusterPaths, families: readonly Family[]): void {
  const file = recordFile(paths);
  const saved = readJsonOrWarn<Record<string, string>>(file, 'the current kernel settings are saved instead');
  // The records of older versions lack the timeouts, which these versions did not change.
  const timeouts = Object.keys(conntrackDefaults);
  if (saved !== undefined && timeouts.every((name) => name in saved)) return;
  const values = saved ?? readSysctls(families.includes(6) ? [...settings, ...ipv6Settings()] : settings);
  if (saved === undefined && isForwardingBorrowed()) values[forwardingSetting] = '0';
  mkdirSync(dirname(file), { recursive: true });
  writeFileAtomicallySync(file, JSON.stringify({ ...conntrackDefaults, ...readSysctls(timeouts), ...values }));
}

/** Restores the kernel settings that `saveSysctls` saved. */
export async function restoreSysctls(paths: ClusterPaths): Promise<void> {
  const values =
    readJsonOrWarn<Record<string, string>>(recordFile(paths), 'the kernel settings stay until a reboot') ?? {};
  for (const [name, value] of Object.entries(values)) {
    if (name === forwardingSetting && value === '0' && (await handOverForwarding())) continue;
    const path = `/proc/sys/${name}`;
    const isKnown = settings.includes(name) || ipv6Setting.test(name);
    if (isKnown && existsSync(path) && readFileSync(path, 'utf8').trim() !== value) writeFileSync(path, value);
  }
}

function readSysctls(names: readonly string[]): Record<string, string> {
  const found = names.filter((name) => existsSync(`/proc/sys/${name}`));
  return Object.fromEntries(found.map((name) => [name, readFileSync(`/proc/sys/${name}`, 'utf8').trim()]));
}

/**
 * Returns the settings in the order in which they are restored. `all` overwrites the forwarding of each device, and
 * accept_ra may be lowered only when a device no longer forwards.
 */
function ipv6Settings(): string[] {
  const devices = [...new Set(['all', ...readdirSync(`/proc/sys/${ipv6Devices}`)])];
  return ['forwarding', 'accept_ra'].flatMap((name) => devices.map((device) => `${ipv6Devices}/${device}/${name}`));
}

function recordFile(paths: ClusterPaths): string {
  return join(paths.state, 'sysctls-before.json');
}
