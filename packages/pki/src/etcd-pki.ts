import { join } from 'node:path';
import type { IssueOptions } from './certificate.ts';
import { ensureCa, ensureLeafCertificate } from './cluster-pki.ts';

export interface EtcdPkiOptions {
  /**
   * Folder of the cluster's certificates. The certificates of the replicated store are in its subfolder `etcd`, as in
   * kubeadm.
   */
  dir: string;
  /** Common name of the server and peer certificates: the host name. */
  commonName: string;
  /** DNS names of the store members on this host. */
  dnsNames: string[];
  /** IP addresses of the store members on this host. */
  ipAddresses: string[];
  now: Date;
}

/**
 * Creates the certificates and keys of the replicated store. Existing ones are kept as in `ensureClusterPki`. The store
 * has its own CA, because a client of the store can change all data and clients of the apiserver must not have this
 * access.
 */
export async function ensureEtcdPki(options: EtcdPkiOptions): Promise<void> {
  const { dir, now } = options;
  const ca = await ensureCa(join(dir, 'etcd'), 'ca', 'etcd-ca', now);
  for (const [name, leaf] of Object.entries(etcdLeaves(options))) await ensureLeafCertificate(dir, name, ca, now, leaf);
}

/** Returns the certificates of the store and its clients, by their paths below the `pki` folder. */
export function etcdLeaves(options: Omit<EtcdPkiOptions, 'dir' | 'now'>): Record<string, IssueOptions> {
  const { commonName } = options;
  const dnsNames = [...new Set(['localhost', ...options.dnsNames])];
  const ipAddresses = [...new Set(['127.0.0.1', '::1', ...options.ipAddresses])];
  const member = { commonName, dnsNames, ipAddresses, usages: ['server' as const, 'client' as const] };
  return {
    'etcd/server': member,
    'etcd/peer': member,
    'etcd/healthcheck-client': { commonName: 'kube-etcd-healthcheck-client', usages: ['client'] },
    'apiserver-etcd-client': { commonName: 'kube-apiserver-etcd-client', usages: ['client'] },
  };
}
