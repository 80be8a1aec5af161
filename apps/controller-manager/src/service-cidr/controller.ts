import { ipAddresses, serviceCidrs } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { reconcileServiceCidr, type ServiceCidrView } from './reconcile.ts';

/** Marks ServiceCIDRs as ready, and delays their deletion as long as Services need their addresses. */
export function serviceCidrController(): Controller<ServiceCidrView> {
  return {
    name: 'service-cidr-controller',
    component: 'service-cidr-controller',
    workers: 1,
    inputs: [
      objectInput(serviceCidrs, (serviceCidr, cache) => [keyOf(serviceCidr), ...terminating(cache)]),
      changeInput(ipAddresses, (_old, _address, cache) => terminating(cache)),
    ],
    outputs: { 'servicecidrs.networking.k8s.io': ['update', 'status'] },
    view(key, { cache }) {
      const serviceCidr = cache.get(serviceCidrs, key);
      if (serviceCidr === undefined) return undefined;
      const addresses = serviceCidr.metadata.deletionTimestamp === undefined ? [] : cache.list(ipAddresses);
      return { serviceCidr, all: cache.list(serviceCidrs), addresses };
    },
    reconcile: reconcileServiceCidr,
  };
}

function terminating(cache: Cache): string[] {
  return cache
    .list(serviceCidrs)
    .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
    .map(keyOf);
}
