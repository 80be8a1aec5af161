import type { EndpointSlice } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { KubeObject } from '../client/resource.ts';
import { useObjects } from '../state/live-list.ts';
import { State } from '../ui/badge.ts';
import { SectionTable } from './section-table.ts';

const resource = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices' };

/** The addresses behind a Service. */
export function Endpoints({ service }: { readonly service: KubeObject }): VNode | null {
  const { namespace, name } = service.metadata;
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const { items, isLoaded } = useObjects<KubeObject & EndpointSlice>(resource, { namespace, labelSelector });
  if (!isLoaded || (service['spec'] as { type?: string }).type === 'ExternalName') return null;
  const rows = items.flatMap(({ endpoints, ports }) =>
    (endpoints ?? []).map(({ addresses, targetRef, conditions }) => [
      addresses.join(', '),
      (ports ?? []).map(({ port }) => port).join(', '),
      targetRef?.name ?? '',
      conditions?.ready === false ? 'No' : 'Yes',
    ]),
  );
  if (rows.length === 0) return html`<section><h2>Endpoints</h2><${State} text="No endpoints" tone="bad" /></section>`;
  return html`<${SectionTable} title="Endpoints" columns=${['Address', 'Ports', 'Pod', 'Ready']} rows=${rows} />`;
}
