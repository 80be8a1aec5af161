import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { EventTable } from '../events/event-table.ts';
import { eventResource, newestFirst, type Event } from '../events/event.ts';
import { linkTo } from '../state/address.ts';
import { useObjects } from '../state/live-list.ts';

const shown = 8;

/** The most recent Events of the type Warning. */
export function RecentEvents({ namespace }: { readonly namespace: string | undefined }): VNode | null {
  const { items } = useObjects<Event>(eventResource, { namespace, fieldSelector: 'type=Warning' });
  if (items.length === 0) return null;
  return html`<section>
    <h2>Recent warnings</h2>
    <${EventTable} events=${newestFirst(items).slice(0, shown)} hasObjects=${true} />
    <p><a href=${linkTo('/objects/core/v1/events')}>All events</a></p>
  </section>`;
}
