import type { Node, Pod } from '@wherry/api';
import { isPodTerminal, podLimits, podRequests } from '@wherry/api/pod-logic';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { KubeObject } from '../client/resource.ts';
import { amountOf, formatCpu, formatMemory } from '../graphs/resource-amounts.ts';
import { useObjects } from '../state/live-list.ts';
import { SectionTable } from './section-table.ts';

const resource = { group: '', version: 'v1', plural: 'pods' };
const resources = [
  { name: 'cpu', field: 'cpuMilli', perUnit: 1_000, format: formatCpu },
  { name: 'memory', field: 'memoryBytes', perUnit: 1, format: formatMemory },
  { name: 'ephemeral-storage', field: 'ephemeralStorageBytes', perUnit: 1, format: formatMemory },
] as const;

/** The sums of the requests and limits of a node's pods, with their share of the allocatable resources. */
export function AllocatedResources({ node }: { readonly node: KubeObject & Node }): VNode | null {
  const fieldSelector = `spec.nodeName=${node.metadata.name}`;
  const { items, isLoaded, error } = useObjects<KubeObject & Pod>(resource, { fieldSelector });
  if (!isLoaded || error !== undefined) return null;
  const pods = items.filter((pod) => !isPodTerminal(pod));
  const rows = resources.map(({ name, field, perUnit, format }) => {
    const allocatable = amountOf(node.status?.allocatable?.[name]);
    const cells = [podRequests, podLimits].map((of) => {
      const sum = pods.reduce((total, pod) => total + of(pod)[field], 0) / perUnit;
      return `${format(sum)} (${allocatable === 0 ? 0 : Math.floor((100 * sum) / allocatable)}%)`;
    });
    return [name, ...cells];
  });
  return html`<${SectionTable} title="Allocated resources" columns=${['Resource', 'Requests', 'Limits']} rows=${rows} />`;
}
