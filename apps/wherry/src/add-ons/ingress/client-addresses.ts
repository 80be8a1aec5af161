/**
 * With externalTrafficPolicy Local, Traefik sees the addresses of clients, but nodes without its pod do not answer. A
 * router may forward to such a node, so only the owner changes the policy of an existing Service.
 */
import { type ConfigMap, nodes, type Service } from '@wherry/api';
import { loadBalancerPoolConfig } from '@wherry/api/load-balancer-add-on';
import type { KubeObject } from '@wherry/apimachinery';
import { decodeStoredManagers } from '@wherry/apimachinery/managed-fields';
import type { RestClient } from '@wherry/client';
import { readAddOnRecords } from '../add-on-record.ts';
import { getIfExists } from '../update-add-on.ts';

/** Traefik gets a second pod on a second node, and no further ones. */
const maxPods = 2;

const hiddenClientsWarning = [
  "Traefik sees a node's address for every client, so a list of allowed private ranges admits everybody.",
  'With externalTrafficPolicy Local it sees the clients, but only the nodes that run Traefik answer (docs/ingress.md).',
  `To set it, run: ${policyCommand('Local')}`,
].join(' ');
const silentNodesWarning = [
  'only the nodes that run Traefik answer on the ports 80 and 443, and its pods can move.',
  'For a fixed address, give the load balancer a pool (docs/load-balancers.md).',
  `To let all nodes answer, which hides the addresses of clients, run: ${policyCommand('Cluster')}`,
].join(' ');

/** Removes the traffic policy from a manifest if Traefik's Service exists with another one. */
export async function keepTrafficPolicy(
  client: RestClient,
  manifest: readonly KubeObject[],
  force: boolean,
): Promise<{ readonly manifest: readonly KubeObject[]; readonly messages: readonly string[] }> {
  const wanted = manifest.find(({ kind, metadata }) => kind === 'Service' && metadata.name === 'traefik') as Service;
  const live = (await getIfExists(client, wanted)) as Service | undefined;
  if (live === undefined) return { manifest, messages: (await needsPool(client)) ? [silentNodesWarning] : [] };
  const isFromOlderVersion = hasDefaultPolicy(live);
  if (live.spec.externalTrafficPolicy === 'Local' || (force && !isFromOlderVersion)) return { manifest, messages: [] };
  const { externalTrafficPolicy: _, ...spec } = wanted.spec;
  return {
    manifest: manifest.map((object) => (object === wanted ? { ...wanted, spec } : object)),
    messages: isFromOlderVersion ? [hiddenClientsWarning] : [],
  };
}

/** A policy that a user has chosen has a field manager. */
function hasDefaultPolicy({ metadata, spec }: Service): boolean {
  const managers = decodeStoredManagers(metadata.managedFields ?? []);
  const isChosen = managers.some(({ fields }) => fields['f:spec']?.['f:externalTrafficPolicy'] !== undefined);
  return spec.externalTrafficPolicy === 'Cluster' && !isChosen;
}

/** Whether the Service gets the addresses of nodes, and one of the nodes will have no pod of Traefik. */
async function needsPool(client: RestClient): Promise<boolean> {
  if ((await readAddOnRecords(client))('load-balancer').enabled === false) return false;
  const pool = await getIfExists(client, { apiVersion: 'v1', kind: 'ConfigMap', metadata: loadBalancerPoolConfig });
  if ((pool as ConfigMap | undefined)?.data?.['addresses']) return false;
  const { items } = await client.resource(nodes).list();
  // Taints with this prefix are temporary, such as that of a node that is not ready.
  const hasTaint = items.some(({ spec }) => spec.taints?.some(({ key }) => !key.startsWith('node.kubernetes.io/')));
  return items.length > (hasTaint ? 1 : maxPods);
}

function policyCommand(policy: 'Local' | 'Cluster'): string {
  return `kubectl -n kube-system patch service traefik -p '{"spec":{"externalTrafficPolicy":"${policy}"}}'`;
}
