import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFileSync, writeFileAtomicallySync } from '@wherry/basics';
import { type ClientConfig, clusterEntryOf, clusterServers } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import { ensureLeafCertificate, type IssueOptions, type KeyPair } from '@wherry/pki';
import { parse, stringify } from 'yaml';
import type { ClusterPaths } from '../paths.ts';
import { adminGroupOf, adminName, mastersGroup } from './admin-files.ts';

/** Name of the cluster, user and context in kubeconfigs. */
export const wherryContext = 'wherry';

/** Returns the name of the context of a cluster of `wherry up --name`. */
export function contextOfCluster(name: string): string {
  return `${wherryContext}-${name}`;
}

export interface NamedEntry {
  name: string;
  [field: string]: unknown;
}
export interface KubeconfigFile {
  apiVersion?: string;
  kind?: string;
  clusters?: NamedEntry[] | null;
  users?: NamedEntry[] | null;
  contexts?: NamedEntry[] | null;
  'current-context'?: string;
  [field: string]: unknown;
}

export type IdentityName = 'admin' | 'super-admin' | 'controller-manager' | 'scheduler' | 'kubelet' | 'kube-proxy';

/** Users of the daemons' kubeconfigs, with upstream's names. The file is `<config>/<name>.kubeconfig`. */
function identities(
  nodeName: string,
  adminGroup: string,
): { name: IdentityName; commonName: string; organizations?: string[] }[] {
  return [
    { name: 'admin', commonName: adminName, organizations: [adminGroup] },
    { name: 'super-admin', commonName: 'kubernetes-super-admin', organizations: [mastersGroup] },
    { name: 'controller-manager', commonName: 'system:kube-controller-manager' },
    { name: 'scheduler', commonName: 'system:kube-scheduler' },
    { name: 'kubelet', commonName: `system:node:${nodeName}`, organizations: ['system:nodes'] },
    { name: 'kube-proxy', commonName: 'system:kube-proxy' },
  ];
}

/** Returns the client certificates of the kubeconfigs, by their file names. */
export function clientLeaves(paths: ClusterPaths, nodeName: string): Record<string, IssueOptions> {
  return Object.fromEntries(
    identities(nodeName, adminGroupOf(paths)).map((one) => [`${one.name}-client`, { ...one, usages: ['client'] }]),
  );
}

export function kubeconfigFiles(): string[] {
  return [...identities('', '').map(({ name }) => name), 'bootstrap-kubelet'].map((name) => `${name}.kubeconfig`);
}

export interface KubeconfigContents {
  ca: KeyPair;
  nodeName: string;
  /** URLs of the apiservers. Clients try the first one first. */
  servers: readonly string[];
  now: Date;
}

/** Writes a kubeconfig with a client certificate for the administrators and each daemon, or only for the given names. */
export async function writeKubeconfigs(
  paths: ClusterPaths,
  contents: KubeconfigContents,
  names?: readonly IdentityName[],
): Promise<void> {
  const { ca, now, servers } = contents;
  for (const identity of identities(contents.nodeName, adminGroupOf(paths))) {
    if (names?.includes(identity.name) === false) continue;
    const pair = await ensureLeafCertificate(paths.pki, `${identity.name}-client`, ca, now, {
      ...identity,
      usages: ['client'],
    });
    writeKubeconfig(paths, identity.name, ca.cert, servers, certificateUser(pair));
  }
}

/** Writes `<config>/<name>.kubeconfig`. */
export function writeKubeconfig(
  paths: ClusterPaths,
  name: string,
  caCert: string,
  servers: readonly string[],
  user: KubeconfigUser,
): void {
  const kubeconfig = buildKubeconfig(caCert, user, servers);
  // Daemons get JSON, which is valid YAML, so that they do not need to load a YAML parser.
  const isAdmin = name === 'admin';
  const text = isAdmin ? stringify(kubeconfig, { lineWidth: 0 }) : `${JSON.stringify(kubeconfig, null, 2)}\n`;
  writeFileAtomicallySync(join(paths.config, `${name}.kubeconfig`), text);
}

/** Changes a kubeconfig of this host, and keeps its format, its mode and the rest of its content. */
export function editKubeconfig(path: string, change: (file: KubeconfigFile) => void): void {
  const text = readTextFileSync(path);
  const file = parse(text) as KubeconfigFile;
  change(file);
  const written = text.startsWith('{') ? `${JSON.stringify(file, null, 2)}\n` : stringify(file, { lineWidth: 0 });
  writeFileAtomicallySync(path, written, { mode: statSync(path).mode & 0o777 });
}

/** Changes the URLs of the apiservers in all kubeconfigs of this host. */
export function changeServers(paths: ClusterPaths, change: (servers: readonly string[]) => readonly string[]): void {
  changeClusters(paths, (cluster) => {
    const { server: _, extensions: __, ...others } = cluster;
    return { ...clusterEntryOf([...new Set(change(clusterServers(cluster)))]), ...others };
  });
}

type ClusterEntry = Parameters<typeof clusterServers>[0];

export function changeClusters(paths: ClusterPaths, change: (cluster: ClusterEntry) => object): void {
  const present = kubeconfigFiles()
    .map((name) => join(paths.config, name))
    .filter((path) => existsSync(path));
  for (const path of present)
    editKubeconfig(path, ({ clusters }) => {
      for (const entry of clusters ?? []) entry['cluster'] = change(entry['cluster'] as ClusterEntry);
    });
}

export type KubeconfigUser =
  | { token: string }
  | { 'client-certificate-data': string; 'client-key-data': string }
  | { 'client-certificate': string; 'client-key': string };

export function certificateUser({ cert, key }: KeyPair): KubeconfigUser {
  return { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) };
}

export function buildKubeconfig(
  caCert: string,
  user: KubeconfigUser,
  servers: readonly string[],
  { name, namespace }: { name: string; namespace?: string | undefined } = { name: wherryContext },
): KubeconfigFile {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { ...clusterEntryOf(servers), 'certificate-authority-data': base64(caCert) } }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    'current-context': name,
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Kubeconfigs with which this host can query the cluster, in order of preference. */
const kubeconfigs = ['super-admin', 'admin', 'kubelet'];

/**
 * Returns the client configuration for the cluster of this host; undefined if the host does not belong to a cluster.
 * @throws {Error} if the kubeconfig is not valid
 */
export function clusterClientConfig(paths: ClusterPaths): ClientConfig | undefined {
  const path = kubeconfigs.map((name) => join(paths.config, `${name}.kubeconfig`)).find((file) => existsSync(file));
  return path === undefined ? undefined : loadHostKubeconfig({ path });
}
