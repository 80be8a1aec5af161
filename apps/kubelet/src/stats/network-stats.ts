import { readFileSync } from 'node:fs';
import { isProcessGone } from '../cgroups/cgroup-usage.ts';

/** Traffic statistics of one network interface. */
export interface InterfaceStats {
  readonly name: string;
  readonly received: TrafficStats;
  readonly sent: TrafficStats;
}

export interface TrafficStats {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly dropped: number;
}

/**
 * Reads the traffic statistics of all network interfaces in the network namespace of a process, except the loopback.
 */
export function readNetworkStats(pid: number | 'self'): InterfaceStats[] {
  try {
    return parseInterfaces(readFileSync(`/proc/${pid}/net/dev`, 'utf8'));
  } catch (error) {
    if (isProcessGone(error)) return [];
    throw error;
  }
}

/** Parses /proc/PID/net/dev. Each interface has eight numbers about received packets, then eight about sent packets. */
export function parseInterfaces(text: string): InterfaceStats[] {
  return text.split('\n').flatMap((line) => {
    const [, name, numbers] = /^\s*([^\s:]+):\s*(.+)$/.exec(line) ?? [];
    if (name === undefined || numbers === undefined || name === 'lo') return [];
    const fields = numbers.trim().split(/\s+/).map(Number);
    const traffic = (first: number): TrafficStats => {
      const [bytes = 0, packets = 0, errors = 0, dropped = 0] = fields.slice(first);
      return { bytes, packets, errors, dropped };
    };
    return [{ name, received: traffic(0), sent: traffic(8) }];
  });
}
