import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import type { Logger } from '../../logger.ts';

/** Sets a sysctl, such as `net/ipv4/ip_forward`, unless it already has the value. */
export async function setSysctl(name: string, value: string, log: Logger): Promise<void> {
  const path = join('/proc/sys', name);
  const before = (await readFile(path, 'utf8')).trim();
  if (before === value) return;
  await writeFile(path, value);
  log.info({ name: name.replaceAll('/', '.'), before, value }, 'sysctl set');
}

/** Makes the host forward the packets of pods, and pass those on bridges through iptables. Every network needs both. */
export async function enableForwarding(log: Logger): Promise<void> {
  await setSysctl('net/ipv4/ip_forward', '1', log);
  if (!existsSync('/proc/sys/net/bridge')) await runProgram('modprobe', ['br_netfilter']);
  await setSysctl('net/bridge/bridge-nf-call-iptables', '1', log);
}
