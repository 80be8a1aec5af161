import type { Service } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { rangesContain } from './addresses.ts';
import { internalIPOf } from '../node-state.ts';
import { type AddressAssigner, type LoadBalancerState, previousAssignment } from './load-balancer-state.ts';
import { findFreeAddress, type AddressPool } from './address-pool.ts';
import { loadBalancerPorts } from './ports.ts';

/** Annotation with which a Service requests an address from the pool. `spec.loadBalancerIP` has the same effect. */
export const addressAnnotation = 'wherry.io/load-balancer-ip';

/** Assigns one address of the pool to each Service. Services share an address only if each of them requests it. */
export function poolAddressAssigner(state: LoadBalancerState, pool: AddressPool): AddressAssigner {
  const ofNodes = new Set(state.nodes.map(internalIPOf));
  const users = new Map<string, Service[]>();

  return {
    keeps(service) {
      const current = currentAddress(service);
      return current !== undefined && (requestedAddress(service) ?? current) === current;
    },
    assign(service) {
      const ports = loadBalancerPorts(service);
      const { address, problem } = choose(service);
      if (address === undefined || problem !== undefined) return { source: 'pool', addresses: [], ports, problem };
      users.set(address, [...(users.get(address) ?? []), service]);
      return { source: 'pool', addresses: [address], ports };
    },
  };

  function choose(service: Service): { address?: string | undefined; problem?: string | undefined } {
    const requested = requestedAddress(service);
    if (requested !== undefined) return { address: requested, problem: problemWith(requested, service) };
    const current = currentAddress(service);
    if (current !== undefined && problemWith(current, service) === undefined) return { address: current };
    const address = findFreeAddress(pool, (free) => !users.has(free) && !ofNodes.has(free));
    return { address, problem: address === undefined ? 'the pool has no free address' : undefined };
  }

  function currentAddress(service: Service): string | undefined {
    const current = previousAssignment(state, service);
    const address = current?.source === 'pool' ? current.addresses[0] : undefined;
    if (address === undefined || ofNodes.has(address)) return undefined;
    // A mistake in the configuration of the pool takes no address away.
    return rangesContain(pool.ranges, address) || pool.problems.length > 0 ? address : undefined;
  }

  function problemWith(address: string, service: Service): string | undefined {
    if (ofNodes.has(address)) return `${address} is the address of a node`;
    if (address !== currentAddress(service) && !rangesContain(pool.ranges, address))
      return `the pool does not have the address ${address}`;
    return (users.get(address) ?? []).map((other) => whyNotShared(address, service, other)).find(Boolean);
  }
}

export function requestedAddress({ metadata, spec }: Service): string | undefined {
  return metadata.annotations?.[addressAnnotation] || spec.loadBalancerIP || undefined;
}

function whyNotShared(address: string, service: Service, other: Service): string | undefined {
  const user = `${address} is used by Service ${keyOf(other)}`;
  if (requestedAddress(service) !== address || requestedAddress(other) !== address)
    return `${user}; to share it, both Services must request it`;
  const taken = new Set(loadBalancerPorts(other));
  const port = loadBalancerPorts(service).find((candidate) => taken.has(candidate));
  if (port !== undefined) return `port ${port} of ${user}`;
  // One node announces the address, so it must have endpoints of both.
  const isLocal = [service, other].some(({ spec }) => spec.externalTrafficPolicy === 'Local');
  if (isLocal && podsOf(service) !== podsOf(other))
    return `${user}; with externalTrafficPolicy Local, Services can only share an address if they have the same pods`;
  return undefined;
}

function podsOf({ metadata, spec }: Service): string {
  const labels = Object.entries(spec.selector ?? {}).map(([name, value]) => `${name}=${value}`);
  return [metadata.namespace, ...labels.toSorted()].join();
}
