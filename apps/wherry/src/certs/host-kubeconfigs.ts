import { X509Certificate } from 'node:crypto';
import type { FileProblem } from '@wherry/basics';
import { clusterServers, parseKubeconfig } from '@wherry/client';
import type { Host } from '../config/host.ts';
import { kubeconfigPath } from '../daemons/components.ts';
import { hasSuperAdmin } from '../host/kubeconfigs/admin-files.ts';
import type { IdentityName } from '../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';

interface KnownCluster {
  readonly servers: readonly string[];
  /** The certificate of the authority (PEM), if the kubeconfig embeds it. */
  readonly ca: string | undefined;
}

/** Returns the kubeconfigs of a host. The kubelet's is first, because a worker requests the next one with it. */
export function kubeconfigNames(paths: ClusterPaths, { role }: Host): IdentityName[] {
  const node: IdentityName[] = ['kubelet', 'kube-proxy'];
  if (role === 'worker') return node;
  return [
    ...node,
    'controller-manager',
    'scheduler',
    ...(hasSuperAdmin(paths) ? (['super-admin'] as const) : []),
    'admin',
  ];
}

export function intactKubeconfigs(paths: ClusterPaths, host: Host): KnownCluster[] {
  return kubeconfigNames(paths, host)
    .map((name) => readHostKubeconfig(paths, name))
    .filter((found) => 'servers' in found);
}

/** Reads a kubeconfig without the files that it refers to. A part of a YAML file is often valid YAML. */
export function readHostKubeconfig(paths: ClusterPaths, name: IdentityName): KnownCluster | FileProblem {
  const path = kubeconfigPath(paths, name);
  const text = readFileIfExists(path);
  if (!text?.trim()) return { path, problem: `${path} is ${text === undefined ? 'missing' : 'empty'}` };
  const damaged = { path, problem: `${path} is damaged` };
  try {
    const file = parseKubeconfig(text, paths.config);
    const context = file.contexts?.find((entry) => entry.name === file['current-context'])?.context;
    const cluster = file.clusters?.find((entry) => entry.name === context?.cluster)?.cluster;
    const user = file.users?.find((entry) => entry.name === context?.user)?.user;
    if (cluster === undefined || user === undefined) return damaged;
    const decode = (data: string | undefined) => (data ? Buffer.from(data, 'base64').toString() : undefined);
    const ca = decode(cluster['certificate-authority-data']);
    const cert = decode(user['client-certificate-data']);
    for (const pem of [ca, cert]) if (pem !== undefined) void new X509Certificate(pem);
    const lacksKey =
      cert !== undefined && !user['client-key'] && !decode(user['client-key-data'])?.includes('-----END');
    return lacksKey ? damaged : { servers: clusterServers(cluster), ca };
  } catch {
    // The message of a parser can quote the private key.
    return damaged;
  }
}
