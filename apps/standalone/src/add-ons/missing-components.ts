import type { FaultRequest } from '@wherry/apiserver';
import { notSimulated } from '../runtime/pod-runtime.ts';

const dnsResources = ['pods', 'deployments', 'services', 'endpoints', 'endpointslices', 'configmaps'];
const componentObjects = new Map([
  ['pods', 'pods'],
  ['serviceaccounts', 'service accounts'],
]);

/** Returns a warning for a request that looks for components which have objects only in a real cluster. */
export function explainMissingComponents(info: FaultRequest['info'], accept: string): string | undefined {
  if (info.verb === 'create' && info.resource === 'ingresses') {
    return notSimulated('an Ingress controller', 'The Ingress gets no address and no requests.');
  }
  return explainMissingPods(info, accept);
}

/** Like `explainMissingComponents`, for a cluster with an ingress controller. */
export function explainMissingPods(info: FaultRequest['info'], accept: string): string | undefined {
  const { verb, namespace, resource, name, labelSelector = '', fieldSelector } = info;
  if ((verb !== 'get' && verb !== 'list') || (namespace !== 'kube-system' && namespace !== '')) return undefined;
  if (dnsResources.includes(resource) && /\b(kube-dns|coredns)\b/.test(`${name} ${labelSelector}`)) {
    return 'DNS works in this cluster, but Wherry simulates it without a pod, a Service or a ConfigMap. Try "nslookup kubernetes.default.svc.cluster.local" in a pod.';
  }
  const objects = componentObjects.get(resource);
  // Controllers list all namespaces too, but only people ask for a table.
  const isOverview = accept.includes('as=Table') && !labelSelector && !fieldSelector;
  if (verb !== 'list' || objects === undefined || (namespace === '' && !isOverview)) return undefined;
  return `The control plane, DNS and kube-proxy of this simulated cluster run without ${objects}.`;
}
