import type { Suite } from './suite.ts';

/** The suites of test/network. */
export const networkSuites: readonly Suite[] = [
  {
    name: 'rules',
    level: 'all',
    minutes: 4,
    files: 'test/network/*.test.ts',
    covers: [
      'apps/kube-proxy',
      'apps/kubelet/src/{network,shared-export}',
      'packages/{nftables,node-iptables,service-rules}',
      'apps/wherry/src/checks',
    ],
    programs: ['firewalls', 'wireguard-go'],
  },
  {
    name: 'packets',
    level: 'all',
    minutes: 3,
    files: 'test/network/packets/*.test.ts',
    covers: ['apps/{kube-proxy,cloud-controller-manager}', 'packages/{network-policy,service-rules}'],
  },
  {
    name: 'packets-upstream',
    level: 'soak',
    minutes: 5,
    files: 'test/network/packets/*.test.ts',
    covers: [],
    programs: ['kube-apiserver'],
    env: { WHERRY_PROXY_MODES: 'upstream-iptables upstream-nftables' },
  },
];
