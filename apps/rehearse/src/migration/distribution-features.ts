// Finds the objects that need a controller of the old distribution.
import { configMaps, localPath, storageClasses } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { listNames } from '@wherry/diagnosis';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { k3sManifestOf } from './components.ts';
import { findingAbout, groupOf, type Advice, type OldCluster } from './old-cluster.ts';

/** The problems of custom resources, by their group, kind and name. The first matching row counts. */
const customProblems: readonly (Omit<Advice, 'level'> & { readonly pattern: RegExp })[] = [
  {
    pattern: /^helm\.cattle\.io\/HelmChart\//,
    reason: 'HelmChart',
    cause: 'Wherry has no controller for HelmCharts, so the chart would not be installed.',
    change:
      'Install it with Helm or Flux, with the same release name, namespace and values. Do not delete the HelmChart in the old cluster, because that uninstalls the release.',
  },
  {
    pattern: /^helm\.cattle\.io\/HelmChartConfig\/traefik$/,
    reason: 'HelmChartConfig',
    cause: "It changes k3s's Traefik. The add-on ingress does not read it.",
    change:
      "Make these settings in the add-on's Deployment and Service (docs/ingress.md). Or leave the add-on off, and install Traefik's chart with these values.",
  },
  {
    pattern: /^helm\.cattle\.io\/HelmChartConfig\//,
    reason: 'HelmChartConfig',
    cause: 'Wherry has no controller for HelmChartConfigs.',
    change: 'Add its values to those with which you install the chart.',
  },
  {
    pattern: /^upgrade\.cattle\.io\/Plan\//,
    reason: 'Software',
    cause: 'It is a plan of the system-upgrade-controller, which cannot upgrade Wherry.',
    change: 'Leave it out if it upgrades k3s. Use "wherry upgrade" or "wherry hosts apply".',
  },
];

/** Lines that neither k3s nor kubeadm puts into a Corefile. */
const customDirective =
  /^(rewrite|template|file|auto|k8s_external|hosts(?! \/etc\/coredns\/NodeHosts)|forward(?! \. \/etc\/resolv\.conf))\b/;

/** @param replacesTraefik whether the add-on ingress takes the place of the cluster's Traefik */
export function findDistributionFeatures(old: OldCluster, replacesTraefik: boolean): MigrationFinding[] {
  return [
    ...old.movingCustom.flatMap((object) => findCustomProblem(old, object) ?? []),
    ...(replacesTraefik ? findTraefikKinds(old) : []),
    ...findLocalPathClasses(old),
    ...findCustomDns(old),
    ...findManifestFiles(old),
  ];
}

function findCustomProblem(old: OldCluster, object: KubeObject): MigrationFinding | undefined {
  const row = customProblems.find(({ pattern }) =>
    pattern.test(`${groupOf(object)}/${object.kind}/${object.metadata.name}`),
  );
  return row && old.changeOf(object, { level: 'problem', reason: row.reason, cause: row.cause, change: row.change });
}

function* findTraefikKinds(old: OldCluster): Iterable<MigrationFinding> {
  for (const object of old.movingCustom) {
    if (groupOf(object) === 'traefik.containo.us')
      yield old.changeOf(object, {
        level: 'problem',
        reason: 'UnservedApi',
        cause: 'The add-on ingress runs Traefik 3, which has no group traefik.containo.us.',
        change: 'Convert the manifest to traefik.io/v1alpha1, and its rules to the syntax of Traefik 3.',
      });
    if (groupOf(object) === 'gateway.networking.k8s.io' && object.kind?.endsWith('Route'))
      yield findingAbout(object, {
        level: 'note',
        reason: 'Software',
        cause: 'It needs Gateway API, which a new cluster lacks.',
        change: "If k3s's Traefik serves it, enable the add-on gateway. See docs/gateway.md for its kinds of routes.",
      });
  }
}

function* findLocalPathClasses(old: OldCluster): Iterable<MigrationFinding> {
  const reason = 'StorageClass';
  for (const one of old.objects.list(storageClasses)) {
    if (one.provisioner !== 'rancher.io/local-path') continue;
    const cause = 'Wherry does not run the provisioner rancher.io/local-path.';
    const change = `Set the provisioner ${localPath.provisioner}. Its parameter nodePath chooses the folder.`;
    if (one.metadata.name !== 'local-path') yield old.changeOf(one, { level: 'problem', reason, cause, change });
    else if (one.reclaimPolicy === 'Retain')
      yield old.changeOf(one, {
        level: 'problem',
        reason,
        cause: `${cause} Its own class local-path deletes a volume with its claim, while this one retains it.`,
        change: `Give the class another name, also in its claims. ${change}`,
      });
    else
      yield findingAbout(one, {
        level: 'note',
        reason,
        cause,
        change: 'Leave this class out. Wherry has one of the same name, so its claims need no change.',
      });
  }
}

function* findCustomDns(old: OldCluster): Iterable<MigrationFinding> {
  const advice = (settings: string): Advice => ({
    level: 'problem',
    reason: 'CustomDns',
    cause: `The add-on dns is not CoreDNS, and does not read ${settings}.`,
    change:
      'Put hosts, stub domains and upstream servers into the ConfigMap kube-system/cluster-dns. For other rules, install CoreDNS. See docs/dns.md.',
  });
  const custom = old.objects.get(configMaps, 'coredns-custom', 'kube-system');
  const keys = Object.keys(custom?.data ?? {});
  if (custom && keys.length > 0) yield old.changeOf(custom, advice(listNames(keys)));
  const main = old.objects.get(configMaps, 'coredns', 'kube-system');
  const lines = (main?.data?.['Corefile'] ?? '').split('\n').map((line) => line.trim().replaceAll(/\s+/g, ' '));
  const directives = new Set(lines.flatMap((line) => customDirective.exec(line)?.[1] ?? []));
  if (main && directives.size > 0) yield findingAbout(main, advice(`your rules for ${listNames([...directives])}`));
}

function* findManifestFiles({ moving, movingCustom }: OldCluster): Iterable<MigrationFinding> {
  // HelmCharts have a finding of their own.
  const objects = [...moving, ...movingCustom].filter((one) => groupOf(one) !== 'helm.cattle.io');
  for (const name of new Set(objects.flatMap((one) => k3sManifestOf(one) ?? [])))
    yield {
      level: 'note',
      reason: 'ManifestsFolder',
      object: { kind: 'Addon', name, namespace: 'kube-system' },
      cause: 'k3s applies a file of this name from its folder server/manifests.',
      change: 'Copy the file to /etc/wherry/cluster-manifests on a control plane.',
    };
}
