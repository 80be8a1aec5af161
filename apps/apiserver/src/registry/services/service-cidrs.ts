import { getCondition, type ServiceCIDR } from '@wherry/api';
import type { WatchCache } from '../../cache/watch-cache.ts';
import { parseIpRange, type IpRange } from './ip-range.ts';

/**
 * Returns a function that lists the ranges for cluster IPs: that of the flag --service-cluster-ip-range, and those of
 * all ServiceCIDR objects that are not being deleted, unless their condition Ready is False.
 */
export function clusterIpRanges(first: IpRange, cache: WatchCache): () => readonly IpRange[] {
  return () => {
    const others = cache
      .list()
      .map(({ object }) => object as ServiceCIDR)
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .filter(({ status }) => getCondition(status?.conditions, 'Ready')?.status !== 'False')
      .flatMap(({ spec }) => spec.cidrs ?? [])
      .filter((cidr) => cidr !== first.cidr && !cidr.includes(':'));
    return others.length === 0 ? [first] : [first, ...others.map((cidr) => parseIpRange(cidr, [0, 32]))];
  };
}
