import type { Node } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { KubeObject } from '../client/resource.ts';
import { useCurrentUsage } from '../graphs/current-usage.ts';
import { formatCpu, formatMemory, sumUsage, usageOf } from '../graphs/resource-amounts.ts';
import { useObjects } from '../state/live-list.ts';
import { Meter } from '../ui/meter.ts';

/** The used and the allocatable resources of all nodes that have metrics. */
export function ClusterUsage(): VNode | null {
  const { items } = useObjects<KubeObject & Node>({ group: '', version: 'v1', plural: 'nodes' });
  const usedBy = useCurrentUsage(items.length > 0 ? 'nodes' : undefined);
  const nodes = items.filter(usedBy);
  if (nodes.length === 0) return null;
  const used = sumUsage(items.map(usedBy).filter((usage) => usage !== undefined));
  const total = sumUsage(nodes.map(({ status }) => usageOf(status?.allocatable)));
  const scope = nodes.length === items.length ? 'all nodes' : `${nodes.length} of ${items.length} nodes`;
  return html`<div class="counts">
    <${Meter} title=${`CPU of ${scope}`} value=${used.cpu} max=${total.cpu} format=${formatCpu} />
    <${Meter} title=${`Memory of ${scope}`} value=${used.memory} max=${total.memory} format=${formatMemory} />
  </div>`;
}
