import { readyCondition, type ServiceCIDR } from '@wherry/api';
import { mustParseCidr } from '@wherry/basics';
import type { WatchCache } from '../../cache/watch-cache.ts';
import type { IpFamily } from './ip-families.ts';
import { ipRangeOf, type IpRange, type ServiceRanges } from './ip-range.ts';

/**
 * Returns a function that lists the ranges of a family for cluster IPs: that of --service-cluster-ip-range, and those
 * of all ServiceCIDR objects that are not being deleted, unless their condition Ready is False.
 */
export function clusterIpRanges(configured: ServiceRanges, cache: WatchCache): (family: IpFamily) => IpRange[] {
  return (family) => {
    const others = cache
      .list()
      .map(({ object }) => object as ServiceCIDR)
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .filter((cidr) => readyCondition(cidr)?.status !== 'False')
      .flatMap(({ spec }) => spec.cidrs ?? [])
      .filter((text) => !configured.some(({ cidr }) => cidr === text))
      .map((text) => ipRangeOf(mustParseCidr(text)));
    return [...configured, ...others].filter((range) => range.family === family);
  };
}
