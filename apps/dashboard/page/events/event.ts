import type { KubeObject } from '../client/resource.ts';

export const eventResource = { group: '', version: 'v1', plural: 'events' };

export interface Event extends KubeObject {
  type?: string;
  reason?: string;
  message?: string;
  count?: number;
  involvedObject: { kind?: string; namespace?: string; name?: string };
  lastTimestamp?: string | null;
  eventTime?: string | null;
  series?: { count?: number; lastObservedTime?: string };
}

/** Returns the time at which an event last occurred. */
export function timeOf(event: Event): string {
  return (
    event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? ''
  );
}

/** Sorts events by time. Most times have whole seconds, so the order of the writes decides within a second. */
export function newestFirst(events: readonly Event[]): Event[] {
  const secondOf = (event: Event): number => Math.floor(Date.parse(timeOf(event)) / 1000);
  const versionOf = ({ metadata }: Event): number => Number(metadata.resourceVersion);
  return events.toSorted((a, b) => secondOf(b) - secondOf(a) || versionOf(b) - versionOf(a));
}

/** Returns the events that contain all words of a search. */
export function searchEvents(events: readonly Event[], search: string): readonly Event[] {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  return events.filter(({ type, reason, message, metadata, involvedObject: { kind, name } }) => {
    const text = [type, reason, message, metadata.namespace, `${kind}/${name}`].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
}
