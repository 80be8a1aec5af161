import { type Ingress, ingresses, loadBalancer, type Resource, type Service, services } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { releaseGateways } from './gateway/gateway-status.ts';

/** Maximum number of attempts while other programs change the objects. */
const maxRounds = 5;

/** Objects whose status contains addresses of a load balancer. */
type Balanced = Service | Ingress;

interface Release<T extends Balanced> {
  readonly resource: Resource<T>;
  /** Whether the add-on has written into the object. */
  isUsed(object: T, wasInstalled: boolean): boolean;
  /** Whether the addresses come from another program, which would write them again at once. */
  keepsAddresses?(object: T): boolean;
  /** Returns a merge patch for the metadata that removes the finalizer and annotation of the add-on. */
  metadata?(object: T): object;
}

const ofServices: Release<Service> = {
  resource: services,
  isUsed({ metadata, spec, status }, wasInstalled) {
    if (metadata.annotations?.[loadBalancer.sourceAnnotation] !== undefined) return true;
    const { loadBalancerClass } = spec;
    const hasTraces = hasFinalizer(metadata) || (status?.loadBalancer?.ingress ?? []).length > 0;
    if (loadBalancerClass === loadBalancer.className) return hasTraces;
    // If the add-on was not installed, the finalizer can belong to another cloud-controller-manager.
    return loadBalancerClass === undefined && wasInstalled && hasFinalizer(metadata);
  },
  keepsAddresses: ({ metadata: { managedFields = [] }, spec }) =>
    spec.loadBalancerClass !== loadBalancer.className &&
    managedFields.some(
      ({ manager, fieldsV1 = {} }) =>
        manager !== 'cloud-controller-manager' && JSON.stringify(fieldsV1).includes('"f:loadBalancer":{"f:ingress"'),
    ),
  metadata: ({ metadata: { finalizers = [] } }) => ({
    finalizers: finalizers.filter((name) => name !== loadBalancer.finalizer),
    annotations: { [loadBalancer.sourceAnnotation]: null },
  }),
};

const ofIngresses: Release<Ingress> = {
  resource: ingresses,
  isUsed({ metadata, spec, status }, wasInstalled) {
    const isWriter = (metadata.managedFields ?? []).some(
      ({ manager, subresource }) => manager === 'traefik' && subresource === 'status',
    );
    const hasAddress = (status?.loadBalancer?.ingress ?? []).length > 0;
    // Users may run a Traefik of their own after they have disabled the add-on.
    return wasInstalled && hasAddress && (isWriter || spec?.ingressClassName === 'traefik');
  },
};

/**
 * Removes addresses and finalizers that a disabled add-on has added to Services, Ingresses and Gateways of users.
 * Otherwise a Service with the finalizer could never be deleted.
 * @param wasInstalled whether the add-on had objects before it was disabled
 */
export async function releaseUserObjects(
  client: RestClient,
  addOn: string,
  wasInstalled: boolean,
): Promise<{ messages: string[]; failed: boolean }> {
  if (addOn === 'load-balancer') return releaseAll(client, ofServices, wasInstalled);
  if (addOn === 'ingress') return releaseAll(client, ofIngresses, wasInstalled);
  if (addOn === 'gateway' && wasInstalled) return releaseGateways(client);
  return { messages: [], failed: false };
}

async function releaseAll<T extends Balanced>(
  client: RestClient,
  kind: Release<T>,
  wasInstalled: boolean,
): Promise<{ messages: string[]; failed: boolean }> {
  const messages = new Set<string>();
  let problems: string[] = [];
  for (let round = 0; round < maxRounds; round++) {
    // An earlier write of the add-on may still be in progress, so the list is read until nothing is left.
    const { items } = await client.resource(kind.resource).list();
    const used = items.filter((object) => kind.isUsed(object, wasInstalled));
    if (used.length === 0) return { messages: [...messages], failed: false };
    problems = [];
    for (const object of used) {
      const name = `${kind.resource.kind} ${object.metadata.namespace}/${object.metadata.name}`;
      try {
        await release(client, kind, object);
        if (!kind.keepsAddresses?.(object)) messages.add(`${name} ${describeRelease(object)}`);
      } catch (error) {
        if (isStatusReason(error, 'NotFound')) continue;
        problems.push(`${name}: ${(error as Error).message}`);
      }
    }
  }
  const again = `another program keeps adding load balancer addresses to objects of kind ${kind.resource.kind}`;
  return { messages: [...messages, ...(problems.length > 0 ? problems : [again])], failed: true };
}

async function release<T extends Balanced>(client: RestClient, kind: Release<T>, object: T): Promise<void> {
  const { namespace, name } = object.metadata;
  const resource = client.resource(kind.resource);
  let current = object;
  if (addressesOf(object).length > 0 && !kind.keepsAddresses?.(object)) {
    const status = { loadBalancer: { ingress: null } };
    current = await resource.patch(name, { status }, { type: 'merge', subresource: 'status', namespace });
  }
  if (kind.metadata === undefined) return;
  // With the resourceVersion, the patch fails if another client has changed the finalizers.
  const { resourceVersion } = current.metadata;
  const metadata = { ...kind.metadata(current), resourceVersion };
  await resource.patch(name, { metadata }, { type: 'merge', namespace });
}

function describeRelease(object: Balanced): string {
  const addresses = addressesOf(object);
  return addresses.length > 0 ? `has lost its address ${addresses.join(', ')}` : 'no longer waits for a load balancer';
}

function addressesOf({ status }: Balanced): string[] {
  return (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip ?? hostname ?? '');
}

function hasFinalizer({ finalizers = [] }: Service['metadata']): boolean {
  return finalizers.includes(loadBalancer.finalizer);
}
