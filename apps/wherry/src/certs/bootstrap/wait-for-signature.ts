import { configMaps } from '@wherry/api';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { clusterInfoName, clusterInfoNamespace } from './cluster-info.ts';
import { parseBootstrapToken } from './token.ts';

const signatureTimeoutMs = 300_000;

/** After a restart, the controller that signs cluster-info waits for its old lease, which is longer than `join` waits. */
export async function waitForSignature(admin: RestClient, token: string): Promise<void> {
  const isSigned = async (): Promise<boolean> => {
    const { data } = await admin.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
    return data?.[`jws-kubeconfig-${parseBootstrapToken(token).id}`] !== undefined;
  };
  if (!(await poll(isSigned, { timeoutMs: signatureTimeoutMs, intervalMs: 100 })))
    throw new Error('the controller-manager has not signed the ConfigMap cluster-info for a new bootstrap token');
}
