import { existsSync } from 'node:fs';
import { deployFilePath } from '@wherry/bundle/program-path';

export interface AddOn {
  /** Name of the manifest in deploy/addons, without its extension. */
  readonly name: string;
  readonly summary: string;
  /** Whether the add-on is enabled by default. */
  readonly isDefault: boolean;
  /** Whether earlier versions of Wherry installed the add-on with client-side apply, and did not record its objects. */
  readonly isReleased?: boolean;
  /** Name of the add-on whose pods do the work of this one. It is enabled together with this one. */
  readonly needs?: string;
}

/** All add-ons, in the order of `wherry addon list`. */
export const addOns: readonly AddOn[] = [
  { name: 'dns', summary: 'DNS server of the cluster', isDefault: true, isReleased: true },
  { name: 'storage', summary: 'Default StorageClass, with volumes on the nodes', isDefault: true, isReleased: true },
  { name: 'metrics', summary: 'Resource usage, for "kubectl top" and autoscalers', isDefault: true },
  { name: 'load-balancer', summary: 'Addresses for Services of type LoadBalancer', isDefault: true },
  { name: 'vertical-autoscaler', summary: 'Requests and limits from the usage of pods', isDefault: false },
  { name: 'dashboard', summary: 'Web page that shows the cluster', isDefault: false },
  { name: 'ingress', summary: 'Ingress controller (Traefik)', isDefault: false },
  { name: 'gateway', summary: 'Gateway API, served by the ingress controller', isDefault: false, needs: 'ingress' },
  { name: 'shared', summary: 'StorageClass for ReadWriteMany, on NFS', isDefault: false },
].filter(({ name }) => existsSync(addOnManifestPath(name)));

/** Returns an add-on, followed by the one that it needs. */
export function withNeededAddOn(addOn: AddOn): AddOn[] {
  return [addOn, ...addOns.filter(({ name }) => name === addOn.needs)];
}

export function addOnManifestPath(name: string): string {
  return deployFilePath(`addons/${name}.yaml`);
}
