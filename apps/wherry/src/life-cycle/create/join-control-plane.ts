import { join } from 'node:path';
import { joinHostPort } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { readFileIfPresent } from '@wherry/pki';
import { sharedFiles } from '@wherry/pki/cluster-keys';
import { downloadCertificates } from '../../certs/bootstrap/certificates-secret.ts';
import { issueAdmin } from '../../certs/issue-again.ts';
import { findGroup } from '../../certs/users/user-records.ts';
import { apiPort } from '../../config/cluster-configuration.ts';
import { hostControlPlane, httpsUrl, storeClientPort } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { writeHost } from '../../host/host.ts';
import { adminName, mastersGroup } from '../../host/kubeconfigs/admin-files.ts';
import { runAsMember } from '../../store/join-store.ts';
import {
  hostAdminClient,
  labelControlPlane,
  prepareControlPlane,
  startControllers,
  updateClusterInfo,
  apiserverAddresses,
} from '../steps/start-control-plane.ts';
import { type SetupContext, runDaemon, startDaemon } from '../steps/start-daemons.ts';

/**
 * Creates the certificates of an additional control plane, adds its member to the store, and starts its daemons.
 * @param servers URLs of the apiservers, from cluster-info
 * @returns the context with the updated host
 */
export async function joinControlPlane(context: SetupContext, servers: readonly string[]): Promise<SetupContext> {
  const { paths, host } = context;
  const apiservers = [...servers.map((url) => new URL(url).host), joinHostPort(host.nodeIp, apiPort)];
  await prepareControlPlane(context, apiservers);
  await using admin = hostAdminClient(paths);
  const plane = hostControlPlane(host);
  let joined = context;
  await startDaemon(context, hostDaemon(paths, host, plane.name), async () => {
    const access = { pki: paths.pki, endpoints: await otherStoreEndpoints(admin, host.nodeIp) };
    return runAsMember(access, { paths, plane }, (others) => {
      // The member list is stored, because the flags of a member must stay the same at every start.
      const initialCluster = [...others, `${plane.member}=${plane.peerUrl}`];
      joined = { ...context, host: { ...host, store: host.store ?? { initialCluster, state: 'existing' } } };
      writeHost(paths, joined.host);
      return runDaemon(joined, hostDaemon(paths, joined.host, plane.name));
    });
  });
  // A cluster of a released version has no binding for its administrator.
  await issueAdmin(paths, (await findGroup(admin, adminName)) ?? mastersGroup);
  await startControllers(joined);
  return joined;
}

/** Adds the label and taint of control planes, and lists the new apiserver in cluster-info. */
export async function registerControlPlane({ paths, host, progress }: SetupContext): Promise<void> {
  await using admin = hostAdminClient(paths);
  await progress.step('control-plane label and taint', () => labelControlPlane(admin, host));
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
  return addresses.map((address) => httpsUrl(address, storeClientPort));
}
