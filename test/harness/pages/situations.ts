import { relative } from 'node:path';
import { checkoutRoot } from '../programs.ts';
import type { Block } from './markdown.ts';

/** A text in each of the blocks, by page. */
type Blocks = Readonly<Record<string, readonly string[]>>;

/** The empty text selects all blocks of a page. */
const all = [''];

/**
 * Blocks that need more than the earlier blocks of their page provide, such as a lost host or a file of the reader.
 * The file of the same name in test/manual/situations creates each situation, and fails if it leaves out a block.
 */
export const situations = {
  'no-cluster': {
    'README.md': ['wherry play'],
    'CONTRIBUTING.md': ['vitest run'],
    'docs/envtest.md': ['--bin-dir'],
    'docs/first-week.md': ['git pull'],
    'docs/install.md': ['scripts/install'],
    'docs/lessons.md': all,
    'docs/play.md': all,
    'docs/playground.md': all,
    'docs/publishing.md': all,
    'docs/rehearse.md': ['helm template', 'rehearse migration'],
    'docs/simulated-programs.md': all,
    'docs/stock-clients.md': all,
  },
  'one-host': {
    'CONTRIBUTING.md': ['kill PID'],
    'docs/access.md': all,
    'docs/ca-rotation.md': all,
    'docs/dns.md': all,
    'docs/encryption-at-rest.md': ['ignoreStoreReadError'],
    'docs/full-store.md': ['max-memory-mib'],
    'docs/high-availability.md': ['member add'],
    'docs/host-networks.md': ['cluster-dns', 'ip_forward'],
    'docs/https.md': all,
    'docs/load-balancers.md': ['configmap load-balancer', 'load-balancer-leases'],
    'docs/manifests.md': all,
    'docs/monitoring.md': ['metrics-bind-address'],
    'docs/pods.md': all,
    'docs/scheduler.md': all,
    'docs/settings.md': ['KubeletConfiguration'],
    'docs/static-pods.md': all,
    'docs/time-travel.md': ['--at=-5m'],
    'examples/device-plugin/README.md': all,
  },
  volumes: {
    'docs/backup-and-restore.md': ['host.backup', 'db.backup', '/mnt/usb'],
    'docs/importing-volumes.md': all,
    'docs/operations.md': ['kind: PersistentVolume'],
    'docs/shared-volumes.md': all,
    'docs/storage.md': ['defaultVolumeType', 'get csidrivers', 'storageClassName: loop'],
    'docs/volume-usage.md': all,
  },
  workers: {
    'docs/backup-and-restore.md': ['restic', 'copy-backup', 'NEW:6443'],
    'docs/certificates-and-addresses.md': ['wherry join'],
    'docs/dashboard.md': ['ssh -t'],
    'docs/host-files.md': all,
    'docs/install.md': ['tar -xzf'],
    'docs/logs.md': all,
    'docs/monitoring.md': ['system-log-query'],
    'docs/moving-volumes.md': all,
    'docs/networking.md': ['wherry settings apply'],
    'docs/notifications.md': all,
    'docs/settings.md': ['wherry settings apply'],
    'docs/storage.md': ['out-of-service'],
  },
  'control-planes': {
    'docs/backup-and-restore.md': ['wherry recover'],
    'docs/high-availability.md': ['member list'],
    'docs/hosts-file.md': all,
    'docs/recovery.md': all,
  },
  'new-clusters': {
    'docs/high-availability.md': ['wherry init'],
    'docs/host-networks.md': ['wherry init'],
    'docs/ipv6.md': all,
    'docs/named-clusters.md': ['--registry-port'],
    'docs/runtimes.md': all,
    'docs/settings.md': ['wherry init'],
    'docs/tilt-and-skaffold.md': all,
    'docs/wireguard.md': all,
  },
} as const satisfies Readonly<Record<string, Blocks>>;

export type Situation = keyof typeof situations;

/** Returns the situation that a block needs, or undefined if it runs with the rest of its page. */
export function situationOf(file: string, { text }: Block): Situation | undefined {
  const page = relative(checkoutRoot, file);
  const entries = Object.entries(situations) as [Situation, Blocks][];
  return entries.find(([, blocks]) => blocks[page]?.some((part) => text.includes(part)))?.[0];
}
