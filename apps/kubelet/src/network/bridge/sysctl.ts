import { existsSync, readFileSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing, runProgram } from '@wherry/basics';
import type { Logger } from '../../logger.ts';
import { podNetworkNames } from './pod-network-names.ts';

const ipv6Devices = 'net/ipv6/conf';

/** Sets a sysctl, such as `net/ipv4/ip_forward`, unless it already has the value. */
export async function setSysctl(name: string, value: string, log: Logger): Promise<void> {
  const path = join('/proc/sys', name);
  const before = readFileSync(path, 'utf8').trim();
  if (before === value) return;
  await writeFile(path, value);
  log.info({ name: name.replaceAll('/', '.'), before, value }, 'sysctl set');
}

/** Makes the host forward the packets of pods, and filter those on bridges. Every network needs both. */
export async function enableForwarding(families: readonly (4 | 6)[], log: Logger): Promise<void> {
  if (families.includes(4)) await setSysctl('net/ipv4/ip_forward', '1', log);
  if (families.includes(6)) await enableIpv6Forwarding(log);
  if (!existsSync('/proc/sys/net/bridge')) await loadBridgeFilter();
  for (const family of families)
    await setSysctl(`net/bridge/bridge-nf-call-${family === 4 ? 'iptables' : 'ip6tables'}`, '1', log);
}

/** @throws {Error} with a remedy, if the module cannot be loaded */
export async function loadBridgeFilter(): Promise<void> {
  try {
    await runProgram('modprobe', ['br_netfilter']);
  } catch (error) {
    throw new Error(
      `no pod can start without the kernel module br_netfilter (${(error as Error).message}): run "modprobe br_netfilter" as root on the host, outside any container, and add the line br_netfilter to its /etc/modules-load.d/wherry.conf`,
    );
  }
}

/**
 * Returns the sysctls for IPv6 on a device of the pod network. No pod may become its router, and the kubelet knows that
 * its addresses are unique. A device is switched on last, because the kernel then begins to use the other settings.
 */
export function ipv6Sysctls(device: string): [name: string, value: string][] {
  return ['accept_ra', 'accept_dad', 'disable_ipv6'].map((name) => [`${ipv6Devices}/${device}/${name}`, '0']);
}

/** @throws {Error} with a remedy, if this host cannot use IPv6 */
export async function checkIpv6IsOn(): Promise<void> {
  const disabled = await readSysctl(`${ipv6Devices}/all/disable_ipv6`);
  if (disabled === '0') return;
  throw new Error(
    disabled === undefined
      ? 'the flags ask for IPv6, but this kernel has none: remove ipv6.disable=1 from its command line, or run "modprobe ipv6"'
      : 'the flags ask for IPv6, but it is switched off on this host: run "sysctl -w net.ipv6.conf.all.disable_ipv6=0", and remove the setting from /etc/sysctl.conf and /etc/sysctl.d',
  );
}

/**
 * A device that forwards ignores router advertisements, unless its accept_ra is 2. The host would lose its default
 * route at once, and later its address.
 */
async function enableIpv6Forwarding(log: Logger): Promise<void> {
  if ((await readSysctl(`${ipv6Devices}/all/forwarding`)) === '1') return;
  for (const device of await readdir(join('/proc/sys', ipv6Devices))) {
    if (['all', 'default', 'lo', podNetworkNames.bridge].includes(device)) continue;
    const settings = `${ipv6Devices}/${device}`;
    const listens =
      (await readSysctl(`${settings}/accept_ra`)) === '1' && (await readSysctl(`${settings}/forwarding`)) === '0';
    if (listens) await setSysctl(`${settings}/accept_ra`, '2', log).catch(ignoreMissing);
  }
  await setSysctl(`${ipv6Devices}/all/forwarding`, '1', log);
}

async function readSysctl(name: string): Promise<string | undefined> {
  return (await readFile(join('/proc/sys', name), 'utf8').catch(ignoreMissing))?.trim();
}
