import {
  alwaysWritten,
  int32,
  microTime,
  object,
  ObjectMeta,
  optional,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { EventSource } from './core/event.ts';
import { ObjectReference } from './core/references.ts';

export const EventsV1EventSeries = object('io.k8s.api.events.v1.EventSeries', {
  count: required(1, int32, 'Number of occurrences so far.'),
  lastObservedTime: required(2, microTime, 'Time of the last occurrence.'),
});
export type EventsV1EventSeries = Static<typeof EventsV1EventSeries>;

export const EventsV1Event = object(
  'io.k8s.api.events.v1.Event',
  {
    action: optional(6, string, 'Action that was taken, or that failed.'),
    apiVersion: optional(string, 'API group and version of this object.'),
    deprecatedCount: optional(15, int32, 'Deprecated: number of times that the event occurred.'),
    deprecatedFirstTimestamp: optional(13, time, 'Deprecated: time at which the event first occurred.'),
    deprecatedLastTimestamp: optional(14, time, 'Deprecated: time at which the event last occurred.'),
    deprecatedSource: alwaysWritten(12, EventSource, 'Deprecated: component that reported the event.'),
    eventTime: required(2, microTime, 'Time at which the event first occurred.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    note: optional(10, string, 'Human-readable description of the event.'),
    reason: optional(7, string, 'Machine-readable reason for the event, in CamelCase.'),
    regarding: alwaysWritten(8, ObjectReference, 'Object that the event is about.'),
    related: optional(9, ObjectReference, 'Second object that the event is about.'),
    reportingController: optional(4, string, 'Name of the controller that reported the event.'),
    reportingInstance: optional(5, string, 'ID of the controller instance that reported the event.'),
    series: optional(3, EventsV1EventSeries, 'Details about repeated occurrences of the event.'),
    type: optional(11, string, 'Type of the event: Normal or Warning.'),
  },
  { doc: 'A report of something that happened to an object. Events are deleted after some time.' },
);
export type EventsV1Event = Static<typeof EventsV1Event>;
