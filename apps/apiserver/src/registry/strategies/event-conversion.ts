import type { Event, EventsV1Event } from '@wherry/api';
import { eventToCore } from '@wherry/api/conversion';
import type { KubeObject } from '@wherry/apimachinery';
import type { Conversion } from '../served.ts';

/** Serves events.k8s.io/v1 from objects that are stored as core/v1, in which some fields have other names. */
export const eventsV1Conversion: Conversion = {
  toStorage: (object) => eventToCore(object as EventsV1Event),
  fromStorage(object: KubeObject): EventsV1Event {
    const { involvedObject, message, count, firstTimestamp, lastTimestamp, source, reportingComponent, ...rest } =
      object as Event;
    const { series, eventTime, ...same } = rest;
    return {
      ...same,
      kind: 'Event',
      apiVersion: 'events.k8s.io/v1',
      // Events of the core group may have no eventTime, but here the field is required.
      eventTime: eventTime ?? (null as unknown as string),
      series: series && {
        count: series.count ?? 0,
        lastObservedTime: series.lastObservedTime ?? (null as unknown as string),
      },
      regarding: involvedObject,
      note: message,
      deprecatedCount: count,
      deprecatedFirstTimestamp: firstTimestamp,
      deprecatedLastTimestamp: lastTimestamp,
      deprecatedSource: source,
      reportingController: reportingComponent || undefined,
      reportingInstance: same.reportingInstance || undefined,
    };
  },
};
