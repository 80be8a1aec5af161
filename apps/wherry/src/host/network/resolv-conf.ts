import { existsSync, readFileSync } from 'node:fs';
import { isLoopback } from '@wherry/basics';

const systemdResolvConf = '/run/systemd/resolve/resolv.conf';
const networkManagerResolvConf = '/run/NetworkManager/no-stub-resolv.conf';

/**
 * Returns the resolver configuration for pods. With systemd-resolved, /etc/resolv.conf names a server on the loopback
 * address, which pods cannot reach. kubeadm configures the kubelet in the same way. The same holds for the dnsmasq that
 * NetworkManager starts.
 */
export function resolvConfForPods(
  etc = '/etc/resolv.conf',
  resolved = systemdResolvConf,
  networkManager = networkManagerResolvConf,
): string | undefined {
  if (serversIn(etc).includes('127.0.0.53') && existsSync(resolved)) return resolved;
  const isFromNetworkManager = hasOnlyLoopbackServers(etc) && readFileSync(etc, 'utf8').includes('NetworkManager');
  return isFromNetworkManager && serversIn(networkManager).some((server) => !isLoopback(server))
    ? networkManager
    : undefined;
}

export function hasOnlyLoopbackServers(file: string): boolean {
  const servers = serversIn(file);
  return servers.length > 0 && servers.every(isLoopback);
}

function serversIn(file: string): string[] {
  if (!existsSync(file)) return [];
  return [...readFileSync(file, 'utf8').matchAll(/^nameserver[ \t]+(\S+)/gm)].map(([, server = '']) => server);
}
