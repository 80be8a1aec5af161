import type { Lease } from '@wherry/api';
import { type ClientConfig, RestClient } from '@wherry/client';
import type { ClockDifference, UnknownClock } from '../../host/clock.ts';
import { checkApiservers } from './check-apiservers.ts';

const timeoutMs = 4_000;

/**
 * Returns the clocks of all apiservers, and of nodes whose lease was renewed in the future. A node with a slow clock
 * cannot be detected this way, because leases are up to ten seconds old.
 */
export async function gatherClocks(config: ClientConfig): Promise<(ClockDifference | UnknownClock)[]> {
  const [servers, leases] = await Promise.all([checkApiservers(config), nodeLeases(config)]);
  return [
    ...servers.map(({ server, clock, problem = 'the response has no Date header' }) =>
      clock === undefined ? { source: server, problem } : { source: server, ...clock },
    ),
    ...leases.flatMap(({ node, aheadMs }) =>
      aheadMs > 0 ? [{ source: `node ${node}`, aheadMs, uncertaintyMs: 0 }] : [],
    ),
  ];
}

async function nodeLeases(config: ClientConfig): Promise<{ node: string; aheadMs: number }[]> {
  await using client = new RestClient(config);
  try {
    const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
    const { items } = await client.request<{ items: Lease[] }>({ method: 'GET', path, timeoutMs: timeoutMs });
    const now = Date.now();
    return items.flatMap(({ metadata, spec }) =>
      spec?.renewTime === undefined ? [] : [{ node: metadata.name ?? '', aheadMs: Date.parse(spec.renewTime) - now }],
    );
  } catch {
    // Kubelets may read only their own lease. Apiservers that do not respond are reported separately.
    return [];
  }
}
