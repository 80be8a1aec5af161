// Finds the software and the flags for which the new cluster needs other settings than its defaults.
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { hasImage } from './components.ts';
import { daemonsOf, flagValues } from './daemon-flags.ts';
import { findingAbout, type Advice, type OldCluster } from './old-cluster.ts';

const software: readonly (Omit<Advice, 'reason'> & { readonly image: RegExp })[] = [
  {
    image: /(calico[/-]node|cilium[/-]cilium|weave-kube|kube-router|antrea-agent-ubuntu|kube-ovn)([:@]|$)/,
    level: 'problem',
    cause: "It provides a pod network, and would conflict with Wherry's.",
    change: 'Leave it out, or add --pod-network-backend=none to "wherry init". See docs/networking.md.',
  },
  {
    image: /metallb[/-]controller|kube-vip-cloud-provider/,
    level: 'problem',
    cause: 'It gives addresses to Services, and would conflict with the add-on load-balancer.',
    change: 'Disable the add-on first:',
    commands: ['wherry addon disable load-balancer'],
  },
  {
    image: /metrics-server([:@]|$)/,
    level: 'problem',
    cause: 'It serves the same API as the add-on metrics.',
    change: 'Leave it out, or disable the add-on first:',
    commands: ['wherry addon disable metrics'],
  },
  {
    image: /kube-vip([:@]|$)/,
    level: 'note',
    cause: 'It announces a virtual IP, which two clusters must not do at once.',
    change:
      'For the address of the API, use --control-plane-endpoint and --announce-endpoint of "wherry init" instead.',
  },
  {
    image: /longhorn-manager/,
    level: 'note',
    cause: 'Longhorn needs other values on Wherry, and none of its volumes has been tried there.',
    change: 'Set the values in docs/storage.md.',
  },
];

/** Flags of k3s and of upstream's daemons, each with a place that describes its counterpart. */
const flagCounterparts: Readonly<Record<string, string>> = {
  'audit-policy-file': 'docs/audit-log.md',
  'authentication-config': 'docs/access.md',
  'oidc-issuer-url': 'docs/access.md',
  'encryption-provider-config': 'docs/encryption-at-rest.md',
  'secrets-encryption': 'docs/encryption-at-rest.md',
  'feature-gates': 'docs/unsupported.md',
  'flannel-backend': '--pod-network-backend of "wherry init"',
  'tls-san': '--apiserver-cert-extra-sans of "wherry init"',
  'default-local-storage-path': 'the parameter nodePath of a StorageClass',
  'default-runtime': 'the manual of Docker or containerd',
  'etcd-s3': 'docs/backup-and-restore.md',
  'kube-apiserver-arg': 'docs/settings.md',
  'kube-controller-manager-arg': 'docs/settings.md',
  'kube-proxy-arg': 'docs/settings.md',
  'kube-scheduler-arg': 'docs/settings.md',
  'kubelet-arg': 'docs/settings.md',
};

export function* findClusterSettings(old: OldCluster): Iterable<MigrationFinding> {
  for (const { image, ...advice } of software) {
    const workload = old.workloads.find(({ object }) => hasImage(object, image));
    if (workload !== undefined) yield findingAbout(workload.object, { ...advice, reason: 'Software' });
  }
  const daemons = daemonsOf(old.objects);
  for (const [flag, counterpart] of Object.entries(flagCounterparts)) {
    const daemon = daemons.find(({ words }) => flagValues(words, flag).some((value) => value !== 'false'));
    if (daemon === undefined) continue;
    const cause = `The flag --${flag} of ${daemon.title} is not carried over.`;
    yield { level: 'note', reason: 'Setting', cause, change: `If you need it, see ${counterpart}.` };
  }
}
