import { Resolver } from 'node:dns/promises';
import { joinHostPort } from '@wherry/basics';
import type { ExtraArg } from '../../config/extra-args.ts';
import type { Finding } from '../../host/finding.ts';
import { hasOnlyLoopbackServers, resolvConfForPods } from '../../host/network/resolv-conf.ts';

const check = 'resolver';

/**
 * Checks that pods can reach the DNS servers of this host. If all are on a loopback address, the cluster's DNS server
 * uses the node's address instead, so a server must answer there. Returns no finding for other hosts.
 */
export async function checkResolver(
  nodeIp: string,
  kubeletExtraArgs: readonly ExtraArg[] = [],
  port = 53,
): Promise<Finding[]> {
  const given = kubeletExtraArgs.findLast(({ name }) => name === 'resolv-conf')?.value;
  const file = given ?? resolvConfForPods() ?? '/etc/resolv.conf';
  if (!hasOnlyLoopbackServers(file)) return [];
  const failure = await askServer(joinHostPort(nodeIp, port));
  if (failure === undefined) return [{ check, ok: true, fatal: false, found: `on this host, answers on ${nodeIp}` }];
  return [
    {
      check,
      ok: false,
      fatal: false,
      problem: `${file} has only DNS servers on a loopback address, which pods cannot reach, and none answers on ${nodeIp} (${failure}): pods cannot resolve names outside the cluster`,
      remedy: `let the resolver answer pods on ${nodeIp}, or write other servers to a file, run "wherry settings set kubelet.resolv-conf=FILE" and restart the pods of kube-system/cluster-dns`,
    },
  ];
}

/** Returns the code of the error if the server does not answer a question, or refuses it. */
async function askServer(address: string): Promise<string | undefined> {
  const resolver = new Resolver({ timeout: 1_000, tries: 2 });
  try {
    resolver.setServers([address]);
    // Resolvers answer this name without other servers.
    await resolver.resolve4('localhost');
    return undefined;
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    return code === 'ENOTFOUND' || code === 'ENODATA' ? undefined : code;
  }
}
