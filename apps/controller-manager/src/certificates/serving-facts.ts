import {
  certificateSigningRequests,
  configMaps,
  endpoints,
  nodes,
  services,
  type CertificateSigningRequest,
  type ConfigMap,
  type Node,
} from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { hostOfUrl } from '@wherry/basics';
import { clusterServers, keyOf, parseKubeconfig } from '@wherry/client';
import type { CertificateRequest } from '@wherry/pki/certificate-request';
import type { Cache, LiveReader } from '../runner/controller.ts';
import { canonicalAddress, type KubeletServingFacts } from './kubelet-serving.ts';
import { isApprovedOrDenied, kubeletServingSigner } from './signers.ts';

/**
 * Reads the data that decides whether a kubelet's serving certificate is approved. The list of all nodes comes from the
 * cache. The requesting node and the addresses of the apiserver are read from the apiserver, so that they are current.
 */
export async function readKubeletServingFacts(
  csr: CertificateSigningRequest,
  request: CertificateRequest,
  cache: Cache,
  live: LiveReader,
): Promise<KubeletServingFacts> {
  const name = (csr.spec.username ?? '').replace(/^system:node:/, '');
  const [node, apiservers] = await Promise.all([
    name === '' ? undefined : live.get(nodes, undefined, name),
    apiserverAddresses(live),
  ]);
  return { csr, request, node, others: cache.list(nodes), apiservers };
}

/**
 * Returns the addresses of the apiserver: those of the Service default/kubernetes, of its endpoints, and in the
 * ConfigMaps cluster-info and wherry-config.
 */
async function apiserverAddresses(live: LiveReader): Promise<ReadonlySet<string>> {
  const [service, backends, info, configuration] = await Promise.all([
    live.get(services, 'default', 'kubernetes'),
    live.get(endpoints, 'default', 'kubernetes'),
    live.get(configMaps, 'kube-public', 'cluster-info'),
    live.get(configMaps, 'kube-system', 'wherry-config'),
  ]);
  const { clusterIP, clusterIPs = [] } = service?.spec ?? {};
  const addresses = [
    ...(clusterIP === undefined ? [] : [clusterIP]),
    ...(clusterIPs ?? []),
    ...(backends?.subsets ?? []).flatMap(({ addresses: list = [] }) => (list ?? []).map(({ ip }) => ip)),
    ...announcedHosts(info),
    ...(await extraNames(configuration)),
  ];
  return new Set(addresses.map(canonicalAddress));
}

/** Returns the names and addresses that the owner has added to the certificate of the apiserver. */
async function extraNames(configuration: ConfigMap | undefined): Promise<string[]> {
  const text = configuration?.data?.['ClusterConfiguration'];
  if (text === undefined) return [];
  const { manifestDocuments } = await import('@wherry/client/manifests');
  const [cluster] = manifestDocuments(text, (reason) => new Error(`ConfigMap kube-system/wherry-config: ${reason}`));
  const { apiServer, controlPlaneEndpoint = '' } = (cluster ?? {}) as {
    apiServer?: { certSANs?: string[] };
    controlPlaneEndpoint?: string;
  };
  // An announced endpoint is not in cluster-info. An IPv6 address without a port can lack the brackets of a URL.
  const url = URL.parse(`https://${controlPlaneEndpoint}`);
  return [...(apiServer?.certSANs ?? []), url === null ? controlPlaneEndpoint : hostOfUrl(url)];
}

function announcedHosts(info: ConfigMap | undefined): string[] {
  try {
    const { clusters } = parseKubeconfig(info?.data?.['kubeconfig'] ?? '', '/');
    const servers = (clusters ?? []).flatMap(({ cluster }) => clusterServers(cluster));
    return servers.map((server) => hostOfUrl(new URL(server)));
  } catch {
    // An invalid cluster-info has no addresses.
    return [];
  }
}

/**
 * Returns the pending serving certificate requests of a node whose addresses or labels have changed. A new node may not
 * have them when its kubelet requests the certificate.
 */
export function servingRequestsOfNode(old: Node | undefined, node: Node | undefined, cache: Cache): Iterable<string> {
  if (node === undefined) return [];
  const facts = ({ status, metadata }: Node) => [status?.addresses, metadata.labels];
  if (old !== undefined && deepEqual(facts(old), facts(node))) return [];
  const username = `system:node:${node.metadata.name}`;
  return cache
    .list(certificateSigningRequests)
    .filter(
      (csr) =>
        csr.spec.signerName === kubeletServingSigner && csr.spec.username === username && !isApprovedOrDenied(csr),
    )
    .map(keyOf);
}
