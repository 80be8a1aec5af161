import type { KubeObject } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { getIfExists } from '../update-add-on.ts';
import { type Gateway, gateways } from './resources.ts';

/** Returns the reason why the Gateway of a manifest serves no routes, or undefined if it works or there is none. */
export async function readGatewayProblem(
  client: RestClient,
  manifest: readonly KubeObject[],
): Promise<string | undefined> {
  const wanted = manifest.find(({ kind }) => kind === gateways.kind);
  if (wanted === undefined) return undefined;
  const { name, namespace } = wanted.metadata;
  const live = (await getIfExists(client, wanted)) as Gateway | undefined;
  if (live === undefined) return `Gateway ${namespace}/${name} does not exist`;
  const isProgrammed = live.status?.conditions?.some(({ type, status, observedGeneration }) => {
    return type === 'Programmed' && status === 'True' && observedGeneration === live.metadata.generation;
  });
  if (isProgrammed) return undefined;
  return `Gateway ${namespace}/${name} is not programmed; see "wherry why gateway/${name} -n ${namespace}"`;
}

/** Removes the status that Traefik has written into the Gateways of users, which would still look healthy otherwise. */
export async function releaseGateways(client: RestClient): Promise<{ messages: string[]; failed: boolean }> {
  const resource = client.resource(gateways);
  const messages: string[] = [];
  let failed = false;
  for (const { metadata, spec, status } of await listIfDefined(client)) {
    const { name, namespace } = metadata;
    if (spec.gatewayClassName !== 'traefik' || status === undefined || metadata.deletionTimestamp) continue;
    try {
      const patch = { status: { addresses: null, conditions: null, listeners: null } };
      await resource.patch(name, patch, { type: 'merge', subresource: 'status', namespace });
      messages.push(`Gateway ${namespace}/${name} is no longer served`);
    } catch (error) {
      if (isStatusReason(error, 'NotFound')) continue;
      failed = true;
      messages.push(`Gateway ${namespace}/${name}: ${(error as Error).message}`);
    }
  }
  return { messages, failed };
}

async function listIfDefined(client: RestClient): Promise<Gateway[]> {
  try {
    return (await client.resource(gateways).list()).items;
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return [];
    throw error;
  }
}
