import { join } from 'node:path';
import type { ClientConfig } from '@wherry/client';
import { issue } from '@wherry/pki';
import type { Host } from '../../config/host.ts';
import { mastersGroup } from '../../host/kubeconfigs/admin-files.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { EtcdClientOptions } from '../etcd-client.ts';

/** Credentials for the apiservers and for the members of the store. They also keep other clusters out of a survey. */
export interface SurveyAccess {
  api: ClientConfig | undefined;
  store: Pick<EtcdClientOptions, 'pki' | 'tls'> | undefined;
}

export function accessOfHost(paths: ClusterPaths, host: Host): SurveyAccess {
  return { api: clusterClientConfig(paths), store: host.role === 'worker' ? undefined : { pki: paths.pki } };
}

/**
 * Issues certificates in memory, because those in a backup may have expired.
 * @param files the files of a backup, by the paths to which they will be restored
 */
export async function accessOfBackup(paths: ClusterPaths, files: ReadonlyMap<string, Buffer>): Promise<SurveyAccess> {
  const read = (name: string): string => files.get(join(paths.pki, name))!.toString();
  const clientOf = async (authority: string): Promise<Record<'ca' | 'cert' | 'key', string>> => {
    const ca = { cert: read(`${authority}.crt`), key: read(`${authority}.key`) };
    const pair = await issue(ca, { commonName: 'wherry-restore', organizations: [mastersGroup], usages: ['client'] });
    return { ca: ca.cert, ...pair };
  };
  const { ca, cert, key } = await clientOf('etcd/ca');
  return {
    api: { servers: [], ...(await clientOf('ca')) },
    store: { tls: { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) } },
  };
}
