import type { Event } from '@wherry/api';
import { ascending } from '@wherry/basics/compare';
import { ageOf } from '@wherry/command-line';
import type { DescriptionWriter } from './description-writer.ts';

/** Adds the section "Events" with the events of the described object. */
export function writeEvents(writer: DescriptionWriter, events: readonly Event[], now: Date): void {
  if (events.length === 0) {
    writer.line(0, 'Events:\t<none>');
    return;
  }
  writer.add('Events:\n  Type\tReason\tAge\tFrom\tMessage\n');
  writer.line(1, '----\t------\t----\t----\t-------');
  for (const event of events.toSorted((a, b) => ascending(lastEventTime(a), lastEventTime(b)))) {
    const from = event.source?.component || event.reportingComponent || '';
    const { fieldPath } = event.involvedObject;
    const message = `${fieldPath ? `${fieldPath}: ` : ''}${(event.message ?? '').trim()}`;
    writer.line(1, `${event.type ?? ''}\t${event.reason ?? ''}\t${formatEventAge(event, now)}\t${from}\t${message}`);
  }
}

/** Returns the time at which an event occurred last, or an empty string if it is unknown. */
export function lastEventTime(event: Event): string {
  return String(event.series?.lastObservedTime || event.lastTimestamp || event.eventTime || '');
}

/** Returns the age of an event and its frequency, such as `5s (x3 over 2m)`. */
export function formatEventAge(event: Event, now: Date): string {
  const first = ageOf((event.eventTime || event.firstTimestamp) ?? undefined, now);
  if (event.series) {
    return `${ageOf(event.series.lastObservedTime, now)} (x${event.series.count} over ${first})`;
  }
  if ((event.count ?? 0) > 1) return `${ageOf(event.lastTimestamp, now)} (x${event.count} over ${first})`;
  return first;
}
