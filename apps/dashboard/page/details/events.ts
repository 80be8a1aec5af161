import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import { EventTable } from '../events/event-table.ts';
import { eventResource, newestFirst, type Event } from '../events/event.ts';
import { useObjects } from '../state/live-list.ts';

/** Events about an object, the last one first. */
export function Events({ object }: { readonly object: KubeObject }): VNode {
  // Events about objects of the whole cluster are in the namespace default.
  const { namespace = 'default', name, uid } = object.metadata;
  // Events of the kubelet about a node do not contain the UID of the node.
  const fieldSelector =
    object.kind === 'Node' ? `involvedObject.kind=Node,involvedObject.name=${name}` : `involvedObject.uid=${uid}`;
  const { items, isLoaded } = useObjects<Event>(eventResource, { namespace, fieldSelector });
  return html`<section>
    <h2>Events</h2>
    ${isLoaded && items.length === 0 && html`<p class="muted">No events in the last hour.</p>`}
    ${items.length > 0 && html`<${EventTable} events=${newestFirst(items)} />`}
  </section>`;
}
