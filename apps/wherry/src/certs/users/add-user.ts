import { X509Certificate } from 'node:crypto';
import { clusterRoles, configMaps, namespaces } from '@wherry/api';
import { formatTime, type RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { findSigner } from '@wherry/pki/cluster-keys';
import { stringify } from 'yaml';
import { buildKubeconfig, certificateUser, wherryContext } from '../../host/kubeconfigs/kubeconfigs.ts';
import { caCertHash } from '../bootstrap/ca-cert-hash.ts';
import { requestClientCertificate } from '../bootstrap/request-client-certificate.ts';
import { createUserRecord, findGroup, newGroupOf, type UserRecord } from './user-records.ts';

export interface NewUser extends Pick<UserRecord, 'name' | 'role' | 'namespaces'> {
  readonly ttlMs: number;
  readonly servers: readonly string[];
}

/** Lets the cluster sign a certificate, and binds the role to it. The private key is only in the result. */
export async function addUser(client: RestClient, user: NewUser): Promise<{ kubeconfig: string; expires: string }> {
  const { name, role, servers } = user;
  if ((await findGroup(client, name)) !== undefined)
    throw new CliError(`the user ${name} exists; for a new kubeconfig, run "wherry user remove ${name}" first`);
  await client.resource(clusterRoles).get(role);
  for (const namespace of user.namespaces) await client.resource(namespaces).get(namespace);

  const group = newGroupOf(name);
  const pair = await requestClientCertificate(client, {
    commonName: name,
    organizations: [group],
    signerName: 'kubernetes.io/kube-apiserver-client',
    expirationSeconds: Math.round(user.ttlMs / 1_000),
    approvalReason: 'WherryUserAdd',
  });
  const caPem = await readClusterAuthorities(client);
  const expires = formatTime(new X509Certificate(pair.cert).validToDate.getTime());
  const authority = caCertHash(findSigner(pair.cert, caPem) ?? caPem);
  await createUserRecord(client, { ...user, group, expires, authority });
  const context = { name: `${name}@${wherryContext}`, namespace: user.namespaces[0] };
  return {
    kubeconfig: stringify(buildKubeconfig(caPem, certificateUser(pair), servers, context), { lineWidth: 0 }),
    expires,
  };
}

/** Returns the authorities that clients must trust. The first one signs. */
export async function readClusterAuthorities(client: RestClient): Promise<string> {
  const { data } = await client.resource(configMaps).get('kube-root-ca.crt', { namespace: 'kube-system' });
  return data?.['ca.crt'] ?? '';
}
