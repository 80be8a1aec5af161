import { isNodeReady } from '@wherry/api/pod-logic';
import { quantityValue } from '@wherry/apimachinery';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import type { TableRow } from '../client/table.ts';
import { useCurrentUsage } from '../graphs/current-usage.ts';
import { formatCpu, formatMemory, usageOf } from '../graphs/resource-amounts.ts';
import type { Usage } from '../graphs/usage-series.ts';
import { linkTo } from '../state/address.ts';
import { pathOfObject } from '../state/links.ts';
import { useObjects } from '../state/live-list.ts';
import { useTable } from '../state/live-table.ts';
import { State } from '../ui/badge.ts';
import { Meter } from '../ui/meter.ts';
import { EmptyState, ErrorNotice, Loading } from '../ui/notice.ts';
import { formatTaint, type Taint } from '../ui/taint.ts';

interface Node extends KubeObject {
  readonly spec?: { readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
  readonly status?: {
    readonly allocatable?: Readonly<Record<string, string>>;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly nodeInfo?: { readonly kubeletVersion?: string; readonly osImage?: string };
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  };
}

/** The view of all nodes, with their pods and their resource usage. */
export function NodeList(): VNode {
  const { items, isLoaded, error } = useObjects<Node>({ group: '', version: 'v1', plural: 'nodes' });
  const pods = useTable({ group: '', version: 'v1', plural: 'pods' });
  const usedBy = useCurrentUsage('nodes');
  if (!isLoaded) return error === undefined ? html`<${Loading} />` : html`<${ErrorNotice} error=${error} />`;
  const nodeColumn = pods.columns.findIndex(({ name }) => name === 'Node');
  const podsOf = Map.groupBy(pods.items, ({ cells }: TableRow) => String(cells[nodeColumn]));
  return html`<header class="view-head"><h1>Nodes</h1><span class="count">${items.length}</span></header>
    ${items.length === 0 && html`<${EmptyState} title="No nodes">Run <code>wherry join</code> on a host to add it.<//>`}
    <ul class="cards">
      ${items
        .toSorted((a, b) => (a.metadata.name ?? '').localeCompare(b.metadata.name ?? '', 'en', { numeric: true }))
        .map((node) => {
          const name = node.metadata.name ?? '';
          return html`<${NodeCard} key=${name} node=${node} podCount=${podsOf.get(name)?.length ?? 0} usage=${usedBy(node)} />`;
        })}
    </ul>`;
}

interface NodeCardProps {
  readonly node: Node;
  readonly podCount: number;
  readonly usage: Usage | undefined;
}

function NodeCard({ node, podCount, usage }: NodeCardProps): VNode {
  const { name, labels = {} } = node.metadata;
  const { allocatable = {}, nodeInfo, addresses = [] } = node.status ?? {};
  const isControlPlane = 'node-role.kubernetes.io/control-plane' in labels;
  const address = addresses.find(({ type }) => type === 'InternalIP')?.address;
  const { cpu, memory } = usageOf(allocatable);
  return html`<li class="card">
    <div class="card-head">
      <a class="name" href=${linkTo(pathOfObject({ group: '', version: 'v1', plural: 'nodes', name }))}>${name}</a>
      <${State} text=${stateOfNode(node)} />
    </div>
    <p class="muted">${[isControlPlane ? 'Control plane' : 'Worker', address, nodeInfo?.kubeletVersion].filter(Boolean).join(' · ')}</p>
    ${(node.spec?.taints ?? []).map((taint) => html`<p class="card-taint">Taint ${formatTaint(taint)}</p>`)}
    <${Meter} title="Pods" value=${podCount} max=${quantityValue(allocatable['pods'] ?? '0')} format=${String} />
    ${
      usage !== undefined &&
      html`<${Meter} title="CPU" value=${usage.cpu} max=${cpu} format=${formatCpu} />
        <${Meter} title="Memory" value=${usage.memory} max=${memory} format=${formatMemory} />`
    }
  </li>`;
}

/** Returns the state of a node as `kubectl get nodes` shows it, such as `Ready,SchedulingDisabled`. */
export function stateOfNode(node: Node): string {
  const readiness = isNodeReady(node) ? 'Ready' : 'NotReady';
  return node.spec?.unschedulable === true ? `${readiness},SchedulingDisabled` : readiness;
}
