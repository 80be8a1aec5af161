import { existsSync, readFileSync } from 'node:fs';

const systemdResolvConf = '/run/systemd/resolve/resolv.conf';

/**
 * Returns the resolver configuration for pods. With systemd-resolved, /etc/resolv.conf names a server on the loopback
 * address, which pods cannot reach. kubeadm configures the kubelet in the same way.
 */
export function resolvConfForPods(etc = '/etc/resolv.conf', resolved = systemdResolvConf): string | undefined {
  const isStub = existsSync(etc) && /^nameserver\s+127\.0\.0\.53\s*$/m.test(readFileSync(etc, 'utf8'));
  return isStub && existsSync(resolved) ? resolved : undefined;
}
