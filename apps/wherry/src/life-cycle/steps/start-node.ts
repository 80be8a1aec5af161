import { existsSync, rmSync } from 'node:fs';
import { readyCondition } from '@wherry/api';
import { isTemporaryFailure, type RestClient } from '@wherry/client';
import { kubeProxyIdentity, requestClientCertificate } from '../../certs/bootstrap/request-client-certificate.ts';
import { findNode, isNodeReadySince } from '../../host/node-state.ts';
import { restoreApiserverLists } from '../../daemons/apiserver-lists.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { bootstrapKubeconfigPath } from '../../daemons/host-daemons.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { alreadyRunning } from '../../daemons/managers/daemon-manager.ts';
import { waitForDaemon } from '../../daemons/managers/health.ts';
import { certificateUser, writeKubeconfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { joinWireguard } from './join-wireguard.ts';
import { type DaemonContext, type SetupContext, startDaemons } from './start-daemons.ts';

export interface NodeCredentials {
  /** CA certificate of the cluster (PEM). */
  caPem: string;
  servers: readonly string[];
  /** Bootstrap token with which the kubelet requests its certificate. */
  token: string;
  bootstrap: RestClient;
}

/** Starts the kubelet and kube-proxy of a host with certificates that the cluster signs. */
export async function startNode(
  context: SetupContext,
  { caPem, servers, token, bootstrap }: NodeCredentials,
): Promise<void> {
  const { paths, host, progress } = context;
  writeKubeconfig(paths, 'bootstrap-kubelet', caPem, servers, { token });
  if (!existsSync(kubeconfigPath(paths, 'kube-proxy')))
    await progress.step('certificate of kube-proxy', async () => {
      const pair = await requestClientCertificate(bootstrap, kubeProxyIdentity);
      writeKubeconfig(paths, 'kube-proxy', caPem, servers, certificateUser(pair));
    });
  const startMs = Date.now();
  const results = await startDaemons(context, ['kubelet', 'kube-proxy']);
  await chooseServiceManager(paths).scheduleMaintenance();
  // The Node may still have the condition Ready from an earlier installation, so only a newer heartbeat counts.
  await waitForNode(context, bootstrap, results.get('kubelet') === alreadyRunning ? 0 : startMs);
  // A daemon that started before cluster-info existed saves its list only a minute later, so it would count as lost.
  await restoreApiserverLists(paths, host);
  if (host.cluster.podNetwork.backend === 'wireguard') await joinWireguard(context, bootstrap);
  // The bootstrap token is deleted from this host, because the kubelet has its certificate now.
  rmSync(bootstrapKubeconfigPath(paths), { force: true });
}

/** Waits until the kubelet of this host has reported Ready, at the given time or later. */
export function waitForNode(
  { host, daemons, progress }: DaemonContext,
  client: RestClient,
  sinceMs = 0,
): Promise<void> {
  let state = 'Ready';
  const findProblem = async (): Promise<string | undefined> => {
    try {
      const node = await findNode(client, host.nodeName);
      if (node !== undefined && isNodeReadySince(node, sinceMs)) return undefined;
      const ready = readyCondition(node);
      if (
        host.cluster.podNetwork.backend === 'none' &&
        /^container runtime network not ready/.test(ready?.message ?? '')
      ) {
        state = 'registered; it needs a network add-on';
        return undefined;
      }
      return ready?.message ?? 'the kubelet has not registered the node';
    } catch (error) {
      if (!isTemporaryFailure(error)) throw error;
      return (error as Error).message;
    }
  };
  return progress.step(`node ${host.nodeName}`, async () => {
    const limits = { idleTimeoutMs: 120_000, maxRestarts: Infinity };
    const failure = await waitForDaemon(daemons, 'kubelet', findProblem, limits);
    if (failure === undefined) return state;
    throw new Error(`node ${host.nodeName} is not Ready after ${failure.seconds} s: ${failure.problem}`);
  });
}
