import type { ConfigMap } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { formatIp, parseIp } from '@wherry/basics';
import { managerMarks } from '@wherry/diagnosis';
import { helmApiVersion, k3sOwner, type HelmChart } from './inventory.ts';

/** These ConfigMaps of kube-system have the address ranges and the settings of DNS. */
const clusterSettings = new Set(['coredns', 'kubeadm-config', 'kubelet-config', 'kube-proxy', 'wherry-config']);
const addressPatterns = [
  /(?<![\w.])\d{1,3}(\.\d{1,3}){3}(?!\.?\d)/g,
  /(?<![\w:])[\da-f]{1,4}(:[\da-f]{0,4}){2,7}(?![\w:])/gi,
];

/** Reduces the values of a ConfigMap to their IP addresses. */
export function reduceBuiltIn(object: KubeObject): KubeObject {
  const { namespace, name } = object.metadata;
  if (object.kind !== 'ConfigMap' || (namespace === 'kube-system' && clusterSettings.has(name))) return object;
  const entries = Object.entries((object as ConfigMap).data ?? {});
  const data = Object.fromEntries(entries.map(([key, text]) => [key, ipAddressesIn(text).join(' ')]));
  return { ...onlyMetadata(object), data } as ConfigMap;
}

/** Drops the spec of a custom resource, which may contain passwords. */
export function reduceCustom(object: KubeObject): KubeObject | HelmChart {
  if (object.apiVersion !== helmApiVersion || object.kind !== 'HelmChart') return onlyMetadata(object);
  const { chart, targetNamespace } = (object as { spec?: { chart?: unknown; targetNamespace?: string } }).spec ?? {};
  const isBundled = typeof chart === 'string' && /\/static\/charts\/(traefik|gateway-api)/.test(chart);
  return { ...onlyMetadata(object), targetNamespace, isBundled };
}

/** Returns each IP address of a text once, in its canonical form. */
export function ipAddressesIn(text: string): string[] {
  const words = addressPatterns.flatMap((pattern) => text.match(pattern) ?? []);
  return [...new Set(words.flatMap((word) => parseIp(word) ?? []).map(formatIp))];
}

/** kubectl and k3s repeat the whole object in an annotation, so only those that name a manager stay. */
function onlyMetadata({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  const annotations = { ...managerMarks(metadata.annotations) };
  for (const key of Object.values(k3sOwner)) {
    const value = metadata.annotations?.[key];
    if (value !== undefined) annotations[key] = value;
  }
  return { apiVersion, kind, metadata: { ...metadata, annotations } };
}
