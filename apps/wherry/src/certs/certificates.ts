import { parseIp } from '@wherry/basics';
import {
  ensureClusterPki,
  ensureEtcdPki,
  ensureLeafCertificate,
  type EtcdPkiOptions,
  type IssueOptions,
  type KeyPair,
} from '@wherry/pki';
import { apiServiceIp, parseEndpoint } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import { setupOf } from '../config/setup.ts';
import { listAddresses, type NodeAddresses } from '../host/network/node-addresses.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { hasHadKeys, requireClusterKeys } from './lost-keys.ts';

const serviceNames = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];

/**
 * Creates missing, expired and incomplete certificates of a control plane, and at its first start the authorities.
 * @throws {CliError} if the host has lost an authority or the key of service accounts
 */
export async function ensureControlPlaneCertificates(
  paths: ClusterPaths,
  host: Host,
  now: Date,
): Promise<{ ca: KeyPair }> {
  const { pki } = paths;
  if (hasHadKeys(paths)) requireClusterKeys(paths);
  const { dnsNames, ipAddresses } = apiserverNames(host);
  const { ca } = await ensureClusterPki({ dir: pki, dnsNames, ipAddresses, now });
  await ensureEtcdPki({ dir: pki, ...memberNames(host), now });
  for (const [name, leaf] of Object.entries(servingLeaves(host))) await ensureLeafCertificate(pki, name, ca, now, leaf);
  return { ca };
}

/** Returns the names in the certificates of the host's store member. */
export function memberNames({ nodeName, nodeIp }: Host): Omit<EtcdPkiOptions, 'dir' | 'now'> {
  return { commonName: nodeName, dnsNames: [nodeName], ipAddresses: [nodeIp] };
}

/** Returns the serving certificates of the daemons other than the apiserver, by their file names. */
export function servingLeaves(host: Host): Record<string, IssueOptions> {
  const node = { dnsNames: ['localhost', host.nodeName], ipAddresses: ['127.0.0.1', ...listAddresses(host)] };
  const commonNames = {
    scheduler: 'system:kube-scheduler',
    'controller-manager': 'system:kube-controller-manager',
    // Other kubelets request their certificates from the cluster.
    ...(setupOf(host).usesBootstrapToken ? {} : { kubelet: `system:node:${host.nodeName}` }),
  };
  return Object.fromEntries(
    Object.entries(commonNames).map(([name, commonName]) => [name, { commonName, ...node, usages: ['server'] }]),
  );
}

/** Returns the DNS names and IP addresses for the apiserver's serving certificate. */
export function apiserverNames(host: NodeAddresses & Pick<Host, 'nodeName' | 'cluster'>): {
  dnsNames: string[];
  ipAddresses: string[];
} {
  const { nodeName, cluster } = host;
  const { dnsDomain } = cluster.networking;
  const endpoint = cluster.controlPlaneEndpoint === undefined ? undefined : parseEndpoint(cluster.controlPlaneEndpoint);
  const others = [...(endpoint === undefined ? [] : [endpoint.host]), ...(cluster.apiServer?.certSANs ?? [])];
  const isAddress = (name: string): boolean => parseIp(name) !== undefined || name.includes(':');
  return {
    dnsNames: unique([
      'localhost',
      nodeName,
      ...serviceNames,
      `kubernetes.default.svc.${dnsDomain}`,
      ...others.filter((name) => !isAddress(name)),
    ]),
    ipAddresses: unique(['127.0.0.1', apiServiceIp(cluster), ...listAddresses(host), ...others.filter(isAddress)]),
  };
}

function unique(names: readonly string[]): string[] {
  return [...new Set(names)];
}
