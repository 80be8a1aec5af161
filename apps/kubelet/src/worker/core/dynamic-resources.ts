import { resourceClaims, type Pod } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';

/** The reason of the event for a pod with resource claims, and the start of its message. */
export const dynamicResourcesEvent = {
  reason: 'FailedPrepareDynamicResources',
  text: 'Failed to prepare dynamic resources',
} as const;

/**
 * This kubelet has no drivers for dynamic resource allocation (DRA), so a pod with resource claims cannot start.
 * @returns the message that upstream's kubelet has if the driver is not installed
 */
export async function describeDynamicResourcesFailure(client: RestClient, pod: Pod): Promise<string> {
  return `prepare dynamic resources: ${await describeProblem(client, pod)}`;
}

async function describeProblem(client: RestClient, pod: Pod): Promise<string> {
  const { name: podName, namespace = '', uid } = pod.metadata;
  const [claim] = pod.spec.resourceClaims ?? [];
  const generated = pod.status?.resourceClaimStatuses?.find(({ name }) => name === claim?.name)?.resourceClaimName;
  const name = claim?.resourceClaimName ?? generated;
  if (name === undefined) return `pod "${namespace}/${podName}": ResourceClaim not created yet`;
  try {
    const { metadata, status } = await client.resource(resourceClaims).get(name, { namespace });
    if (!status?.reservedFor?.some((consumer) => consumer.uid === uid)) {
      return `pod ${podName} (${uid}) is not allowed to use ResourceClaim ${name} (${metadata.uid})`;
    }
    return `DRA driver ${status.allocation?.devices?.results?.[0]?.driver} is not registered`;
  } catch (error) {
    if (!isNotFound(error)) throw error;
    return `fetch ResourceClaim ${name}: resourceclaims.resource.k8s.io "${name}" not found`;
  }
}
