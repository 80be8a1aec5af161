import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { ListFilters } from '../objects/list-filters.ts';
import { useAddress } from '../state/address.ts';
import { useObjects } from '../state/live-list.ts';
import { EmptyState, ErrorNotice, Loading } from '../ui/notice.ts';
import { EventTable } from './event-table.ts';
import { eventResource, newestFirst, searchEvents, type Event } from './event.ts';

const pageSize = 100;

/** The view of all events, the newest first. */
export function EventList(): VNode {
  const { namespace, search = '', labels } = useAddress().query;
  const { items, isLoaded, error } = useObjects<Event>(eventResource, { namespace, labelSelector: labels });
  const events = useMemo(() => newestFirst(searchEvents(items, search)), [items, search]);
  const [limit, setLimit] = useState(pageSize);
  const nothing = items.length > 0 ? 'Nothing matches the search' : 'No events in the last hour';
  return html`<header class="view-head"><h1>Events</h1>${isLoaded && html`<span class="count">${events.length}</span>`}</header>
    <${ListFilters} />
    ${!isLoaded && (error === undefined ? html`<${Loading} />` : html`<${ErrorNotice} error=${error} />`)}
    ${isLoaded && events.length === 0 && html`<${EmptyState} title=${nothing} />`}
    ${events.length > 0 && html`<${EventTable} events=${events.slice(0, limit)} hasObjects=${true} />`}
    ${events.length > limit && html`<p><button class="button" onClick=${() => setLimit(limit + pageSize)}>Show older events</button></p>`}`;
}
