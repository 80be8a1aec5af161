import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterLeaves, etcdLeaves, issue, type KeyPair, writeKeyPair } from '@wherry/pki';
import { userUrls, apiserverUrls } from '../config/cluster-configuration.ts';
import { controlPlanesOf, type Host } from '../config/host.ts';
import { setupOf } from '../config/setup.ts';
import { adminName } from '../host/kubeconfigs/admin-files.ts';
import {
  certificateUser,
  clientLeaves,
  type IdentityName,
  type KubeconfigUser,
  writeKubeconfig,
} from '../host/kubeconfigs/kubeconfigs.ts';
import { chooseAddresses } from '../host/network/node-addresses.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { apiserverNames, memberNames, servingLeaves } from './certificates.ts';
import { certificatePath } from './find-certificates.ts';
import { intactKubeconfigs } from './host-kubeconfigs.ts';
import { adminCertificate, kubeletClientCertificate } from './known-certificates.ts';
import { requestAsNode, saveCertificate } from './renew-certificates.ts';

/** Issues one certificate of a control plane as at its set-up. `name` and `signer` are paths below the `pki` folder. */
export async function issuePair(
  paths: ClusterPaths,
  recorded: Host,
  { name, signer }: { name: string; signer: string },
  now: Date,
): Promise<void> {
  // `readHost` returns a host of `wherry up` without an address.
  const host = recorded.nodeIp === '' ? { ...recorded, ...chooseAddresses(recorded.cluster.networking) } : recorded;
  const options = {
    ...clusterLeaves(apiserverNames(host)),
    ...etcdLeaves(memberNames(host)),
    ...servingLeaves(host),
    ...clientLeaves(paths, host.nodeName),
  }[name]!;
  await writeKeyPair(paths.pki, name, await issue(readPair(paths, signer), { ...options, now }));
}

export async function issueNodeCertificate(paths: ClusterPaths, host: Host, now: Date): Promise<void> {
  await saveCertificate(paths, kubeletClientCertificate, await issueClient(paths, host, 'kubelet', now));
}

export async function issueAdmin(paths: ClusterPaths, group: string): Promise<void> {
  const pair = await issue(readPair(paths, 'ca'), {
    commonName: adminName,
    organizations: [group],
    usages: ['client'],
  });
  await saveCertificate(paths, adminCertificate, pair);
}

/** Writes a kubeconfig with the servers of another one. A control plane that has lost all of them uses its own apiserver. */
export async function issueKubeconfig(paths: ClusterPaths, host: Host, name: IdentityName, now: Date): Promise<void> {
  const own = [...controlPlanesOf(host).map(({ url }) => url), ...apiserverUrls(host.cluster, [])];
  const nearest = intactKubeconfigs(paths, host)[0]?.servers ?? own;
  const servers = name === 'admin' ? userUrls(host.cluster, nearest) : nearest;
  const ca = readFileSync(join(paths.pki, 'ca.crt'), 'utf8');
  writeKubeconfig(paths, name, ca, servers, await userOf(paths, host, name, now));
}

async function userOf(paths: ClusterPaths, host: Host, name: IdentityName, now: Date): Promise<KubeconfigUser> {
  const hasPair = !setupOf(host).usesBootstrapToken || (name !== 'kubelet' && name !== 'kube-proxy');
  if (hasPair) return certificateUser(readPair(paths, `${name}-client`));
  if (name === 'kube-proxy') {
    if (host.role === 'worker') return certificateUser(await requestAsNode(paths));
    return certificateUser(await issueClient(paths, host, name, now));
  }
  const file = certificatePath(paths, kubeletClientCertificate);
  return { 'client-certificate': file, 'client-key': file };
}

function issueClient(paths: ClusterPaths, { nodeName }: Host, name: IdentityName, now: Date): Promise<KeyPair> {
  return issue(readPair(paths, 'ca'), { ...clientLeaves(paths, nodeName)[`${name}-client`]!, now });
}

export function readPair({ pki }: ClusterPaths, name: string): KeyPair {
  return { cert: readFileSync(join(pki, `${name}.crt`), 'utf8'), key: readFileSync(join(pki, `${name}.key`), 'utf8') };
}
