import type { FlagTable } from '@wherry/daemon';
import { apiserverFlags } from '../../../apps/apiserver/src/flags.ts';
import { cloudFlags } from '../../../apps/cloud-controller-manager/src/flags.ts';
import { dnsFlags } from '../../../apps/cluster-dns/src/flags.ts';
import { flags as controllerFlags } from '../../../apps/controller-manager/src/options.ts';
import { dashboardFlags } from '../../../apps/dashboard/src/flags.ts';
import { proxyFlags } from '../../../apps/kube-proxy/src/flags.ts';
import { kubeletFlags } from '../../../apps/kubelet/src/options.ts';
import { metricsFlags } from '../../../apps/metrics-server/src/flags.ts';
import { flags as schedulerFlags } from '../../../apps/scheduler/src/options.ts';

export interface DaemonFlags {
  /** The flags of this version. */
  readonly present: FlagTable;
  /** The module with the flags of the released versions, and the name of their table in the first and in later ones. */
  readonly released: readonly [module: string, firstName: string | undefined, laterName?: string];
}

export const daemons = {
  apiserver: { present: apiserverFlags, released: ['apps/apiserver/src/flags.ts', 'apiserverFlags'] },
  'controller-manager': { present: controllerFlags, released: ['apps/controller-manager/src/options.ts', 'flags'] },
  scheduler: { present: schedulerFlags, released: ['apps/scheduler/src/options.ts', 'flags'] },
  kubelet: { present: kubeletFlags, released: ['apps/kubelet/src/options.ts', 'flags', 'kubeletFlags'] },
  'kube-proxy': { present: proxyFlags, released: ['apps/kube-proxy/src/flags.ts', 'proxyFlags'] },
  'cluster-dns': { present: dnsFlags, released: ['apps/cluster-dns/src/flags.ts', 'dnsFlags'] },
  // The first version did not have these programs.
  'cloud-controller-manager': {
    present: cloudFlags,
    released: ['apps/cloud-controller-manager/src/flags.ts', undefined, 'cloudFlags'],
  },
  dashboard: { present: dashboardFlags, released: ['apps/dashboard/src/flags.ts', undefined, 'dashboardFlags'] },
  'metrics-server': {
    present: metricsFlags,
    released: ['apps/metrics-server/src/flags.ts', undefined, 'metricsFlags'],
  },
} as const satisfies Record<string, DaemonFlags>;
