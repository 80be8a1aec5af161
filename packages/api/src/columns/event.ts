import type { Column } from '../resource.ts';
import type { Event } from '../types/core/event.ts';
import type { ObjectReference } from '../types/core/references.ts';
import type { EventsV1Event } from '../types/events.ts';
import { ageSince, nameColumn } from './column.ts';

/** The fields that events of the core group and of events.k8s.io have in common, under the names of the core group. */
interface EventFields {
  name: string;
  subject: ObjectReference | undefined;
  component: string | undefined;
  host: string | undefined;
  message: string | undefined;
  reason: string | undefined;
  type: string | undefined;
  first: string | undefined;
  last: string | undefined;
  eventTime: string | undefined;
  seriesLast: string | undefined;
  count: number;
}

export const eventColumns: readonly Column<Event>[] = eventColumnsFrom((event) => ({
  name: event.metadata.name,
  subject: event.involvedObject,
  component: event.source?.component || event.reportingComponent,
  host: event.source?.host || event.reportingInstance,
  message: event.message,
  reason: event.reason,
  type: event.type,
  first: event.firstTimestamp,
  last: event.lastTimestamp,
  eventTime: event.eventTime,
  seriesLast: event.series?.lastObservedTime,
  count: event.series?.count ?? event.count ?? 0,
}));

export const eventsV1Columns: readonly Column<EventsV1Event>[] = eventColumnsFrom((event) => ({
  name: event.metadata.name,
  subject: event.regarding,
  component: event.deprecatedSource?.component || event.reportingController,
  host: event.deprecatedSource?.host || event.reportingInstance,
  message: event.note,
  reason: event.reason,
  type: event.type,
  first: event.deprecatedFirstTimestamp,
  last: event.deprecatedLastTimestamp,
  eventTime: event.eventTime,
  seriesLast: event.series?.lastObservedTime,
  count: event.series?.count ?? event.deprecatedCount ?? 0,
}));

function eventColumnsFrom<T extends Event | EventsV1Event>(fieldsOf: (event: T) => EventFields): Column<T>[] {
  const column = (
    name: string,
    priority: 0 | 1,
    description: string,
    cell: (event: EventFields, now: Date) => string | number,
  ): Column<T> => ({ name, type: 'string', description, priority, cell: (event, now) => cell(fieldsOf(event), now) });
  return [
    column('Last Seen', 0, 'Time since the event was last observed.', formatLastSeen),
    column('Type', 0, 'Type of the event: Normal or Warning.', (event) => event.type ?? ''),
    column('Reason', 0, 'Machine-readable reason.', (event) => event.reason ?? ''),
    column('Object', 0, 'Object that the event is about.', formatEventObject),
    column('Subobject', 1, 'Field of the object.', (event) => event.subject?.fieldPath ?? ''),
    column('Source', 1, 'Component that reported the event.', formatEventSource),
    column('Message', 0, 'Human-readable description.', (event) => (event.message ?? '').trim()),
    column('First Seen', 1, 'Time since the event was first observed.', formatFirstSeen),
    {
      ...column('Count', 1, 'Number of observations.', (event) => (event.count === 0 ? 1 : event.count)),
      type: 'string',
    },
    { ...nameColumn, priority: 1 },
  ];
}

function formatEventObject(event: EventFields): string {
  const kind = (event.subject?.kind ?? '').toLowerCase();
  const name = event.subject?.name ?? '';
  return name === '' ? kind : `${kind}/${name}`;
}

function formatEventSource(event: EventFields): string {
  const component = event.component ?? '';
  const host = event.host ?? '';
  return host === '' ? component : `${component}, ${host}`;
}

function formatFirstSeen(event: EventFields, now: Date): string {
  return ageSince(event.first ?? event.eventTime, now);
}

function formatLastSeen(event: EventFields, now: Date): string {
  if (event.seriesLast !== undefined) return ageSince(event.seriesLast, now);
  return event.last === undefined ? formatFirstSeen(event, now) : ageSince(event.last, now);
}
