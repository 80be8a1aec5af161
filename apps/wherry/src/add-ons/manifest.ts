import { readFileSync } from 'node:fs';
import { addOnNames, findResourceByKind, splitApiVersion, type Resource } from '@wherry/api';
import { exportAnnotations, type SharedExport } from '@wherry/api/shared-export';
import { clone, isMap, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import { creationRank } from '@wherry/client/manifests';
import { parseAllDocuments } from 'yaml';
import { type AddOn, addOnManifestPath } from './add-on-list.ts';
import { gatewayClasses, gatewayGroup, gateways } from './gateway/resources.ts';
import type { HttpsValues } from './https/https-flags.ts';
import { addHttps } from './https/https-manifest.ts';

/** Values that differ between clusters. They replace the values in the manifests of the add-ons. */
export interface ManifestValues extends HttpsValues {
  /** Images by the name of their app, such as `cluster-dns`. */
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** Cluster IP of the Service kube-system/kube-dns. */
  readonly dnsAddress?: string | undefined;
  /** DNS domain of the cluster, if it is not the default one. */
  readonly dnsDomain?: string | undefined;
  /** Folder on the nodes with the volumes of the StorageClass local-path. */
  readonly volumeFolder?: string | undefined;
  /** The NFS export of the add-on `shared`. */
  readonly sharedExport?: SharedExport | undefined;
  /** Whether Traefik serves Gateway API. Without the definitions and roles, its provider would log errors. */
  readonly withGatewayApi?: boolean | undefined;
  /** Whether the Deployment gets no replicas, because the add-on has no work. */
  readonly isIdle?: boolean | undefined;
}

const appImage = /^wherry\/([\w-]+):1$/;
const gatewayProviderArgs = [
  '--providers.kubernetesgateway=true',
  '--providers.kubernetesgateway.crossprovidernamespaces=kube-system',
  '--providers.kubernetesgateway.statusaddress.service.namespace=kube-system',
  '--providers.kubernetesgateway.statusaddress.service.name=traefik',
];

/** Returns the manifest of an add-on, with the optional parts that the values turn on. */
export function readChosenManifest(addOn: AddOn, values: ManifestValues | undefined): KubeObject[] {
  const parts = values?.acme === undefined ? [addOn] : [addOn, { name: 'ingress-certificates' }];
  return parts.flatMap(readManifest);
}

export function readManifest({ name }: Pick<AddOn, 'name'>): KubeObject[] {
  const documents = parseAllDocuments(readFileSync(addOnManifestPath(name), 'utf8'));
  return documents.flatMap((document) => {
    if (document.errors[0] !== undefined) throw document.errors[0];
    const object = document.toJS() as KubeObject | null;
    return object === null ? [] : [object];
  });
}

/** Returns the names of Wherry's apps, such as `cluster-dns`, whose images the pods of an add-on use. */
export function wherryAppsOf(objects: readonly KubeObject[]): string[] {
  const images = objects.flatMap(containersOf).map(({ image }) => appImage.exec(String(image))?.[1]);
  return [...new Set(images.filter((app) => app !== undefined))];
}

/**
 * Returns the objects of a manifest with the cluster's values and the add-on's label, in the order of their creation.
 */
export function renderManifest(addOn: AddOn, manifest: readonly KubeObject[], values: ManifestValues): KubeObject[] {
  return sortForCreation(manifest).map((original) => {
    const object = clone(original) as KubeObject & { spec?: JsonMap; parameters?: JsonMap };
    object.metadata.labels = { ...object.metadata.labels, [addOnNames.label]: addOn.name };
    for (const container of containersOf(object)) {
      const app = appImage.exec(String(container['image']))?.[1];
      const image = app === undefined ? undefined : values.images?.[app];
      if (image !== undefined) container['image'] = image;
      if (container['name'] === 'traefik' && values.withGatewayApi === true)
        container['args'] = [...(container['args'] as string[]), ...gatewayProviderArgs];
      if (app === 'cluster-dns' && values.dnsDomain !== undefined)
        container['args'] = [...(container['args'] as string[]), `--cluster-domain=${values.dnsDomain}`];
    }
    addHttps(object, values);
    const { kind, metadata, spec, parameters } = object;
    if (kind === 'Service' && metadata.name === 'kube-dns' && spec !== undefined && values.dnsAddress !== undefined)
      spec['clusterIP'] = values.dnsAddress;
    if (kind === 'Deployment' && spec !== undefined && values.isIdle === true) spec['replicas'] = 0;
    if (kind === 'StorageClass' && parameters?.['nodePath'] !== undefined && values.volumeFolder !== undefined)
      parameters['nodePath'] = values.volumeFolder;
    return values.sharedExport === undefined ? object : withExport(object, values.sharedExport);
  });
}

function withExport(object: KubeObject, wanted: SharedExport): KubeObject {
  if (object.kind === 'Service') object.metadata.annotations = exportAnnotations(wanted);
  if (object.kind !== 'StorageClass') return object;
  const { server, path, node } = wanted;
  if (node === undefined) return Object.assign(object, { parameters: { server, path } });
  // After a refusal, mount.nfs would try version 3, which needs further ports.
  return Object.assign(object, { parameters: { server, path, node }, mountOptions: ['nfsvers=4.2'] });
}

/** Sorts objects in the order in which they can be created. Objects of equal rank keep the order of the manifest. */
export function sortForCreation(objects: readonly KubeObject[]): KubeObject[] {
  return objects.toSorted((a, b) => creationRank(a.kind) - creationRank(b.kind));
}

/** @throws {Error} for a kind that is neither built in nor one of the add-on `gateway` */
export function addOnResourceOf({ apiVersion = '', kind = '' }: Pick<KubeObject, 'apiVersion' | 'kind'>): Resource {
  const { group, version } = splitApiVersion(apiVersion);
  const resource =
    group === gatewayGroup
      ? [gatewayClasses, gateways].find((one) => one.kind === kind)
      : findResourceByKind(group, version, kind);
  if (resource === undefined) throw new Error(`an add-on cannot have objects of kind ${kind} in version ${apiVersion}`);
  return resource;
}

/** Returns the containers of a workload's pods. */
function containersOf(object: KubeObject): JsonMap[] {
  const { spec } = object as { spec?: { template?: { spec?: Record<string, unknown> } } };
  const pod = spec?.template?.spec;
  const lists = [pod?.['initContainers'], pod?.['containers']];
  return lists.flatMap((list) => (Array.isArray(list) ? list.filter(isMap) : []));
}
