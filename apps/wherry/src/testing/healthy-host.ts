import type { HostFacts } from '../checks/facts/host-facts.ts';

const gib = 1 << 30;

export const healthyHost: HostFacts = {
  root: true,
  hasCluster: false,
  capabilities: (1n << 41n) - 1n,
  kernel: '6.1.0-40-amd64',
  sysctls: {
    'net/ipv4/ip_forward': { value: '1', writable: true },
    'net/bridge/bridge-nf-call-iptables': { value: '1', writable: true },
  },
  modules: { br_netfilter: true, vxlan: true, overlay: true },
  engine: {
    answers: true,
    version: '28.1.0',
    apiVersion: '1.49',
    cgroupDriver: 'systemd',
    storageDriver: 'overlay2',
    imageRoot: '/var/lib/docker',
    swapLimit: true,
    liveRestore: true,
  },
  programs: { ip: true, nsenter: true, mount: true, conntrack: true },
  hasTrustStore: true,
  packageManager: 'apt-get',
  portsTaken: [],
  memory: { totalBytes: 4 * gib, swapBytes: 0 },
  cpus: 2,
  disks: [{ path: '/var/lib/wherry', freeBytes: 20 * gib, totalBytes: 40 * gib, hasImages: true }],
  evictsForDisk: true,
  node: { name: 'node1', ip: '192.0.2.1' },
  hostname: { name: 'node1', addresses: ['127.0.1.1'] },
  links: [{ name: 'eth0', mtu: 1500, addresses: ['192.0.2.1'] }],
  cgroup: { version: 2, controllers: ['cpu', 'memory', 'pids'] },
  now: new Date('2026-11-21T12:00:00Z'),
};
