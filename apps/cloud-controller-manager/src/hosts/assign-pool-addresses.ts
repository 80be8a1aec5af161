import { loadBalancer, type Service } from '@wherry/api';
import { familyOf } from '@wherry/basics';
import { keyOf } from '@wherry/client';
import { canonicalAddress, rangesContain } from './addresses.ts';
import { internalIPsOf } from '../node-state.ts';
import { type AddressAssigner, type LoadBalancerState, previousAssignment } from './load-balancer-state.ts';
import { findFreeAddress, type AddressPool } from './address-pool.ts';
import { familiesOf } from './families.ts';
import { loadBalancerPorts } from './ports.ts';

/**
 * Annotation with which a Service requests an address from the pool, or one of each family with a comma between them.
 * `spec.loadBalancerIP` has the same effect.
 */
export const addressAnnotation = 'wherry.io/load-balancer-ip';

/** Assigns one address of a family to each Service. Services share an address only if each of them requests it. */
export function poolAddressAssigner(state: LoadBalancerState, pool: AddressPool, family: 4 | 6): AddressAssigner {
  const ofApi = state.nodes.flatMap(({ metadata }) => metadata.annotations?.[loadBalancer.apiAddressAnnotation] ?? []);
  const ofNodes = new Set([...state.nodes.flatMap(internalIPsOf), ...ofApi]);
  const users = new Map<string, Service[]>();
  const requestedAddress = (service: Service) => requestedAddresses(service).find((one) => familyOf(one) === family);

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
      return { source: 'pool', addresses: [address], ports, problem: problemWithRequest(service) };
    },
  };

  function choose(service: Service): { address?: string | undefined; problem?: string | undefined } {
    const requested = requestedAddress(service);
    if (requested !== undefined) return { address: requested, problem: problemWith(requested, service) };
    const mistake = problemWithRequest(service);
    if (mistake !== undefined) return { problem: mistake };
    const current = currentAddress(service);
    if (current !== undefined && problemWith(current, service) === undefined) return { address: current };
    const address = findFreeAddress(pool, family, (free) => !users.has(free) && !ofNodes.has(free));
    if (address !== undefined) return { address };
    return { problem: `the pool has no free ${family === 6 ? 'IPv6 ' : ''}address` };
  }

  function currentAddress(service: Service): string | undefined {
    const current = previousAssignment(state, service, family);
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

/** Returns the addresses that a Service requests, in canonical form. A third one only serves to report the mistake. */
export function requestedAddresses({ metadata, spec }: Service): string[] {
  const text = metadata.annotations?.[addressAnnotation] || spec.loadBalancerIP;
  return text ? text.split(',', 3).map((one) => canonicalAddress(one.trim())) : [];
}

function problemWithRequest(service: Service): string | undefined {
  const requested = requestedAddresses(service);
  const foreign = requested.find((address) => !familiesOf(service).includes(familyOf(address)));
  if (foreign !== undefined) return `the requested address ${foreign} is not of an IP family of the Service`;
  const isRepeated = new Set(requested.map(familyOf)).size < requested.length;
  return isRepeated ? 'a Service can request only one address of each IP family' : undefined;
}

function whyNotShared(address: string, service: Service, other: Service): string | undefined {
  const user = `${address} is used by Service ${keyOf(other)}`;
  if (![service, other].every((one) => requestedAddresses(one).includes(address)))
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
