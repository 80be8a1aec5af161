// Recognizes the objects of the old distribution itself. They stay behind, so they get no findings.
import { addOnNames } from '@wherry/api';
import { podSpecOf } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { k3sOwner, type HelmChart } from '@wherry/rehearsal/migration/inventory';
import type { ReplacedComponent } from '@wherry/rehearsal/migration/report';

interface Component extends ReplacedComponent {
  readonly has: (object: KubeObject) => boolean;
}

const systemNamespaces = new Set(['kube-system', 'kube-flannel', 'local-path-storage']);

const components: readonly Component[] = [
  { name: 'the static pods of the control plane', by: "Wherry's daemons and store", has: isControlPlanePod },
  { name: 'kube-proxy', by: "Wherry's kube-proxy", has: named(/^kube-proxy$/) },
  { name: 'Flannel', by: 'the built-in pod network', has: named(/^kube-flannel(-|$)/) },
  { name: 'CoreDNS', by: 'the add-on dns', has: named(/^coredns$/) },
  { name: 'metrics-server', by: 'the add-on metrics', has: named(/^metrics-server$/) },
  { name: 'local-path-provisioner', by: 'the add-on storage', has: named(/^local-path-(provisioner|config)$/) },
  { name: 'ServiceLB', by: 'the add-on load-balancer', has: isServiceLb },
  { name: 'Traefik', by: 'the add-on ingress', command: 'wherry addon enable ingress', has: isBundledTraefik },
];

/** The files that k3s writes into its manifests folder. */
const bundledManifests = new Set([
  'aggregated-metrics-reader',
  'auth-delegator',
  'auth-reader',
  'ccm',
  'coredns',
  'gateway-api-crd',
  'local-storage',
  'metrics-apiservice',
  'metrics-server-deployment',
  'metrics-server-service',
  'resource-reader',
  'rolebindings',
  'runtimes',
]);

/** Labels and annotations of the objects that an apiserver or Wherry creates. */
const generatedMarks = [
  'kubernetes.io/bootstrapping',
  'kube-aggregator.kubernetes.io/automanaged',
  'apf.kubernetes.io/autoupdate-spec',
  addOnNames.label,
];
const isClusterSetting = named(
  /^(kube-dns|cluster-dns|kubeadm-config|kubelet-config(-[\d.]+)?|wherry-(config|addons))$/,
);

export function replacedComponents(all: readonly KubeObject[]): ReplacedComponent[] {
  // Some of Wherry's add-ons use the names of the programs that they replace.
  const foreign = all.filter(({ metadata }) => metadata.labels?.[addOnNames.label] === undefined);
  const found = components
    .filter(({ has }) => foreign.some(has))
    .map(({ name, by, command }) => ({ name, by, command }));
  const addOns = new Set(all.flatMap(({ metadata }) => metadata.labels?.[addOnNames.label] ?? []));
  return [...found, ...[...addOns].map((name) => ({ name: `the add-on ${name}`, by: 'the same add-on' }))];
}

export function belongsToDistribution(object: KubeObject): boolean {
  const { kind = '', apiVersion, metadata } = object;
  const { name, namespace = 'default', labels, annotations } = metadata;
  return (
    (kind === 'Node' && apiVersion === 'v1') ||
    apiVersion === 'k3s.cattle.io/v1' ||
    (name === 'kubernetes' && namespace === 'default' && ['Service', 'EndpointSlice', 'ServiceCIDR'].includes(kind)) ||
    generatedMarks.some((mark) => (labels?.[mark] ?? annotations?.[mark]) !== undefined) ||
    bundledManifests.has(k3sManifestOf(object) ?? '') ||
    installsHelmChart(object) ||
    isClusterSetting(object) ||
    components.some(({ has }) => has(object))
  );
}

/** Returns the name of the file in k3s's manifests folder that has an object, without its extension. */
export function k3sManifestOf({ metadata: { annotations } }: KubeObject): string | undefined {
  return annotations?.[k3sOwner.kind]?.endsWith('Kind=Addon') ? annotations[k3sOwner.name] : undefined;
}

export function isStaticPod({ kind, metadata }: KubeObject): boolean {
  return kind === 'Pod' && metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;
}

export function isControlPlanePod(object: KubeObject): boolean {
  const { name, namespace, labels } = object.metadata;
  if (object.kind !== 'Pod' || namespace !== 'kube-system') return false;
  const isDaemon = /^(etcd|kube-(apiserver|controller-manager|scheduler))-/.test(name);
  return isDaemon && (isStaticPod(object) || labels?.['tier'] === 'control-plane');
}

export function hasImage(object: KubeObject, pattern: RegExp): boolean {
  return podSpecOf(object)?.containers.some(({ image = '' }) => pattern.test(image)) === true;
}

export function isBundledTraefik(object: KubeObject): boolean {
  return (object as HelmChart).isBundled || hasImage(object, /rancher\/(mirrored-)?library-traefik/);
}

/** A HelmChart with the name of a component is the user's own. */
function named(pattern: RegExp): Component['has'] {
  return ({ kind = '', metadata: { namespace = '', name } }) =>
    systemNamespaces.has(namespace) && pattern.test(name) && !kind.startsWith('HelmChart');
}

/** Older versions put these DaemonSets into the namespace of their Service. */
function isServiceLb({ kind, metadata }: KubeObject): boolean {
  return kind === 'DaemonSet' && metadata.name.startsWith('svclb-');
}

/** The Job and the ConfigMaps of a HelmChart contain its values. */
function installsHelmChart(object: KubeObject): boolean {
  const { labels, annotations } = object.metadata;
  return (
    annotations?.[k3sOwner.kind]?.endsWith('Kind=HelmChart') === true ||
    labels?.['helmcharts.helm.cattle.io/chart'] !== undefined ||
    controllerOf(object)?.kind === 'HelmChart'
  );
}
