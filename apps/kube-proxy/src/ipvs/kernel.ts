import { writeFile } from 'node:fs/promises';
import { familyOf, ProgramError, runProgram } from '@wherry/basics';
import type { IpFamily } from '@wherry/service-rules';
import { type ListedServers, parseServers, type Scheduler } from './server-changes.ts';

/** Marks the routes of kube-proxy, and thereby the virtual servers at their addresses. The kubelet's routes have 201. */
const routeProtocol = '202';

/** @throws {Error} with a remedy if the host cannot run virtual servers of this family with this scheduler */
export async function checkIpvs(family: IpFamily, scheduler: Scheduler): Promise<void> {
  // These addresses are reserved for documentation. Creating a server there makes the kernel load the modules.
  const probe = family === 4 ? '198.51.100.0:20000' : '[2001:db8::]:20000';
  try {
    await changeServers([`-D -t ${probe}`, `-A -t ${probe} -s ${scheduler}`]);
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    const remedy =
      error.reason === 'missing'
        ? 'the program ipvsadm was not found. Install the package ipvsadm'
        : `the kernel cannot run virtual servers with the scheduler ${scheduler}. Run "modprobe -a ip_vs ip_vs_${scheduler}"`;
    throw new Error(`--proxy-mode ipvs: ${remedy}, or use --proxy-mode nftables`, { cause: error });
  }
  await removeServers([`-t ${probe}`]);
}

/**
 * Makes IPVS keep connections in conntrack, which masquerading and policies need, and makes it choose again for clients
 * whose endpoint was removed or has the weight 0.
 */
export async function setIpvsSysctls(): Promise<void> {
  for (const name of ['conntrack', 'expire_nodest_conn', 'expire_quiescent_template'])
    await writeFile(`/proc/sys/net/ipv4/vs/${name}`, '1');
}

export async function listServers(): Promise<ListedServers> {
  return parseServers(await runProgram('ipvsadm', ['--list', '--numeric']));
}

/** ipvsadm continues after a failed command, and reports only the failure of the last one. */
export async function changeServers(commands: readonly string[]): Promise<void> {
  if (commands.length > 0) await runProgram('ipvsadm', ['--restore'], { input: `${commands.join('\n')}\n` });
}

export function removeServers(keys: readonly string[]): Promise<void> {
  return changeServers(keys.map((key) => `-D ${key}`));
}

/** Returns the cluster IPs that kube-proxy has made local. IPVS sees only packets to local addresses. */
export async function listLocalAddresses(families: readonly IpFamily[]): Promise<string[]> {
  const text = await runProgram('ip', ['-json', 'route', 'show', 'table', 'all', 'proto', routeProtocol]);
  const routes = JSON.parse(text || '[]') as { type?: string; dst: string; dev?: string }[];
  return routes.flatMap(({ type, dst, dev }) =>
    type === 'local' && dev === 'lo' && families.includes(familyOf(dst)) ? [dst] : [],
  );
}

/** Routes are used and not addresses of a device, so that no program takes a cluster IP for an address of the node. */
export async function changeLocalAddresses(verb: 'replace' | 'delete', addresses: readonly string[]): Promise<void> {
  const input = addresses.map((address) => `route ${verb} local ${address} dev lo proto ${routeProtocol}\n`).join('');
  if (input !== '') await runProgram('ip', ['-batch', '-'], { input });
}
