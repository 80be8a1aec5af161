import { addOnNames, configMaps, deployments, secrets } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { deploymentRolloutStatus } from '@wherry/kubectl/rollout-status';
import { ensureBootstrapObjects } from '../../certs/bootstrap/bootstrap-objects.ts';
import { certificatesSecretName } from '../../certs/bootstrap/certificates-secret.ts';
import { clusterInfoName, clusterInfoNamespace, parseClusterInfo } from '../../certs/bootstrap/cluster-info.ts';
import { bootstrapTokenType } from '../../certs/bootstrap/token.ts';
import { idOf, type Plan } from '../../certs/rotation/plan.ts';

const namespace = 'kube-system';
const authorityAnnotation = 'wherry.io/authority';

/** Gives hosts that join the current authorities, and no outdated keys. */
export async function updateJoinObjects(client: RestClient, caPem: string): Promise<void> {
  const { data } = await client.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
  const info = parseClusterInfo(data?.['kubeconfig'] ?? '');
  if (info.caPem === caPem) return;
  await client
    .resource(secrets)
    .deleteCollection({ namespace, fieldSelector: `metadata.name=${certificatesSecretName}` });
  await ensureBootstrapObjects(client, { clusterInfoServers: info.servers, caPem });
}

/** Starts a rollout of each add-on, once for each plan. */
export async function restartAddOns(client: RestClient, plan: Plan): Promise<void> {
  const resource = client.resource(deployments);
  const patch = { spec: { template: { metadata: { annotations: { [authorityAnnotation]: idOf(plan) } } } } };
  for (const { metadata } of (await resource.list({ labelSelector: addOnNames.label })).items)
    await resource.patch(metadata.name, patch, {
      type: 'merge',
      namespace: metadata.namespace,
      fieldManager: 'wherry-rotation',
    });
}

export async function areAddOnsRestarted(client: RestClient): Promise<boolean> {
  const { items } = await client.resource(deployments).list({ labelSelector: addOnNames.label });
  return items.every((deployment) => deploymentRolloutStatus(deployment).done);
}

/**
 * Deletes the bootstrap tokens, and lets the controller-manager replace the tokens of service accounts in Secrets.
 * @returns the names of those Secrets
 */
export async function replaceTokens(client: RestClient): Promise<string[]> {
  const resource = client.resource(secrets);
  await resource.deleteCollection({ namespace, fieldSelector: `type=${bootstrapTokenType}` });
  const { items } = await resource.list({ fieldSelector: 'type=kubernetes.io/service-account-token' });
  for (const { metadata } of items.filter(({ immutable }) => immutable !== true))
    await resource.patch(metadata.name, { data: { token: null } }, { type: 'merge', namespace: metadata.namespace });
  return items.map(
    ({ metadata, immutable }) =>
      `${metadata.namespace}/${metadata.name}${immutable ? ' (immutable: create it again)' : ''}`,
  );
}
