import { join } from 'node:path';
import type { RestClient } from '@wherry/client';
import { readFileIfPresent } from '@wherry/pki';
import { CliError } from '@wherry/command-line';
import { downloadCertificates } from '../bootstrap/certificates-secret.ts';
import { waitUntilServiceHealthy } from '../daemon-managers/health.ts';
import {
  hostAdminClient,
  hasStoreData,
  labelControlPlane,
  prepareControlPlane,
  startControllers,
} from '../life-cycle/start-control-plane.ts';
import { hostDaemon, type SetupContext } from '../life-cycle/start-daemons.ts';
import { formatMemberId } from '../etcd/output.ts';
import { hostControlPlane, type Host, storeClientPort, writeHost } from '../host/host.ts';
import { apiPort } from '../init/cluster-configuration.ts';
import { updateClusterInfo, apiserverAddresses } from './update-cluster-info.ts';
import { joinStore, promoteStoreMember } from './join-store.ts';

/** Certificates and keys that all control-plane hosts of a cluster share. */
const sharedAuthorities = ['ca', 'front-proxy-ca', 'etcd/ca'].flatMap((name) => [`${name}.crt`, `${name}.key`]);
const sharedFiles = [...sharedAuthorities, 'sa.key', 'sa.pub'];

/**
 * Creates the certificates of an additional control plane, adds its member to the store, and starts its daemons.
 * @param servers URLs of the apiservers, from cluster-info
 * @returns the context with the updated host
 */
export async function joinControlPlane(context: SetupContext, servers: readonly string[]): Promise<SetupContext> {
  const { paths, host, progress, services } = context;
  const apiservers = [...servers.map((url) => new URL(url).host), `${host.nodeIp}:${apiPort}`];
  await prepareControlPlane(context, apiservers);
  await using admin = hostAdminClient(paths);
  let joined: Host = host;
  await progress.step('apiserver', async () => {
    const access = { pki: paths.pki, endpoints: await otherStoreEndpoints(admin, host.nodeIp) };
    const { member, others } = await joinStore(access, hostControlPlane(host), hasStoreData(paths));
    // The member list is stored, because the flags of a member must stay the same at every start.
    const initialCluster = [...others, `${host.nodeName}=${hostControlPlane(host).peerUrl}`];
    joined = { ...host, store: host.store ?? { initialCluster, state: 'existing' } };
    writeHost(paths, joined);
    const component = hostDaemon(paths, joined, 'apiserver');
    const result = await services.ensure(component);
    await promoteStoreMember(access, member);
    await waitUntilServiceHealthy(services, component);
    return `${result}, member ${formatMemberId(member.id)}`;
  });
  const result = { ...context, host: joined };
  await startControllers(result);
  return result;
}

/** Adds the label and taint of control planes, and lists the new apiserver in cluster-info. */
export async function registerControlPlane({ paths, host, progress }: SetupContext): Promise<void> {
  await using admin = hostAdminClient(paths);
  await progress.step('control-plane label and taint', () => labelControlPlane(admin, host.nodeName));
  await progress.step('servers in cluster-info', async () => (await updateClusterInfo(admin, paths, host)).join(', '));
}

/**
 * Downloads the files that all control planes share, if a certificate key is given. No file is written if the key is
 * wrong.
 * @param bootstrap client that authenticates with the bootstrap token
 */
export async function fetchSharedFiles(
  bootstrap: RestClient,
  pki: string,
  certificateKey: string | undefined,
): Promise<string> {
  if (certificateKey === undefined) return 'already on this host';
  await downloadCertificates(bootstrap, pki, certificateKey);
  return 'downloaded';
}

/** @throws {CliError} if there is no certificate key, and the shared files are not on this host either */
export async function checkSharedFiles(pki: string, certificateKey: string | undefined): Promise<void> {
  if (certificateKey !== undefined) return;
  for (const name of sharedFiles)
    if ((await readFileIfPresent(join(pki, name))) === undefined)
      throw new CliError(
        `--control-plane needs the cluster's certificates: use --certificate-key with the key that "wherry certs upload" prints on a control plane, or copy the certificates to ${pki} (${name} is missing)`,
      );
}

async function otherStoreEndpoints(client: RestClient, nodeIp: string): Promise<string[]> {
  const addresses = (await apiserverAddresses(client)).filter((address) => address !== nodeIp);
  return addresses.map((address) => `https://${address}:${storeClientPort}`);
}
