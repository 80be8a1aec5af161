import { readFileIfExists } from '../processes/proc.ts';

/** Returns why this host cannot use IPv6, and the remedy. Returns undefined if it can. */
export function whyIpv6IsOff(
  read: (path: string) => string | undefined = readFileIfExists,
): { problem: string; remedy: string } | undefined {
  // `default` applies to the interfaces that the pod network creates.
  const values = ['all', 'default'].map((name) => read(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`)?.trim());
  if (values.every((value) => value === '0')) return undefined;
  const problem = 'IPv6 is switched off on this host, and the cluster uses it';
  const remedy = values.includes(undefined)
    ? 'remove ipv6.disable=1 from the command line of the kernel, and reboot'
    : 'run "sysctl -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.default.disable_ipv6=0", and remove these settings from /etc/sysctl.conf and /etc/sysctl.d';
  return { problem, remedy };
}
