import { familyOf } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { isClusterAddress } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { writeHost } from '../../host/host.ts';
import { requireApi, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { hasAddress, ownAddresses } from '../../host/network/host-address.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { checkPendingRestarts, startDaemons } from '../steps/start-daemons.ts';

/** Returns the recorded secondary address of a host, or if that is gone, another one of its family if there is one. */
export function currentSecondaryAddress({ secondaryNodeIp: recorded, cluster }: Host): string | undefined {
  if (recorded === undefined || hasAddress(recorded)) return recorded;
  const other = ownAddresses(familyOf(recorded)).find(({ address }) => !isClusterAddress(cluster, address));
  return other?.address ?? recorded;
}

/** Replaces a secondary address that is gone. @throws {CliError} if the host has no other one of that family */
export async function followSecondaryAddress(paths: ClusterPaths, host: Host): Promise<string> {
  const secondaryNodeIp = currentSecondaryAddress(host);
  if (secondaryNodeIp === host.secondaryNodeIp)
    throw new CliError(`the address ${secondaryNodeIp} of this host is gone; add another one of its IP family`);
  return await useSecondaryAddress(paths, { ...host, secondaryNodeIp });
}

/**
 * Makes the node use the secondary address of `host`. The store and the kubeconfigs do not contain it, so the apiserver
 * keeps running, and gets its new certificate at the next restart. The record changes last, so that an interrupted
 * change is repeated.
 * @returns a message for the user
 */
export async function useSecondaryAddress(paths: ClusterPaths, host: Host): Promise<string> {
  await withHostClient(paths, requireApi);
  if (host.role === 'control-plane') await ensureControlPlaneCertificates(paths, host, new Date());
  const daemons = chooseServiceManager(paths);
  const context = { paths, host, daemons, progress: new Progress(), mustRestart: () => true };
  await checkPendingRestarts(context);
  await startDaemons(context, ['kubelet', 'kube-proxy']);
  writeHost(paths, host);
  return `This host now uses ${host.nodeIp} and ${host.secondaryNodeIp}.\n`;
}
