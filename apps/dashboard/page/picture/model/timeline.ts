import type { TraceEvent, TraceRequest } from '@wherry/client/trace';
import type { Flight } from './flight.ts';
import { FlightPlan, travelMs } from './flight-times.ts';
import { podChange, PodStates, type PodChange } from './pod-states.ts';
import { headlineOf, type Headline } from './sentence.ts';
import type { Component } from './component.ts';
import { isBackground, trafficOf } from './traffic.ts';

/** Maximum number of messages and of pod changes that are stored, so that the user can go back in time. */
const maxFlights = 20_000;
const maxChanges = 20_000;
/** Messages of the same kind that start within this time are shown as one message. */
const togetherMs = 90;
const maxSaid = 1_000;
const repeatMs = 5_000;

/** All messages that the picture can still show, and the state of the pods at each time. */
export class Timeline {
  /** The messages, sorted by departure time. */
  #flights: Flight[] = [];
  /** The changes of pods, sorted by time. */
  #changes: PodChange[] = [];
  /** The state of the pods before the oldest entry in `#changes`. */
  #before = new PodStates();
  /** The state of the pods after the last message. New messages are compared with it. */
  readonly #latest = new PodStates();
  readonly #plan = new FlightPlan();
  /** The last message on each route. Similar messages that follow at once are combined with it. */
  readonly #open = new Map<string, Flight>();
  #count = 0;
  /** The last sentences, with the times at which they were shown. They prevent repetitions. */
  readonly #said = new Map<string, number>();
  /** A namespace whose messages are never combined, so that the tour can show each one. */
  apart: string | undefined;

  /** Time of the oldest message that is kept. */
  get start(): number | undefined {
    return this.#flights[0]?.departAt;
  }

  /** Arrival time of the last message. */
  get end(): number | undefined {
    const last = this.#flights.at(-1);
    return last && last.departAt + travelMs;
  }

  get flights(): readonly Flight[] {
    return this.#flights;
  }

  /** Replaces the state of all pods, after the page has listed them. */
  setPods(pods: PodStates): void {
    const known = new Set(pods.list.map(({ uid }) => uid));
    for (const { uid, revision } of this.#latest.list)
      if (!known.has(uid)) this.#latest.apply({ uid, revision, pod: undefined, at: 0 });
    for (const pod of pods.list) this.#latest.apply({ uid: pod.uid, revision: pod.revision, pod, at: 0 });
    this.#before = this.#latest.copy();
    this.#changes = [];
  }

  /** Adds a message. Messages must arrive almost in the order of their times. */
  add(message: TraceRequest | TraceEvent, component: Component, apiserver: Component): Flight {
    const isRequest = message.type === 'REQUEST';
    const before = message.uid === undefined ? undefined : this.#latest.get(message.uid);
    const isQuiet = isBackground(message, component);
    const headline = isRequest && !isQuiet ? this.#news(headlineOf(message, component, before), message) : undefined;
    const { departAt, arriveAt } = this.#plan.plan(message, component.id, headline !== undefined);
    const flight: Flight = {
      id: ++this.#count,
      from: isRequest ? component.id : apiserver.id,
      to: isRequest ? apiserver.id : component.id,
      traffic: trafficOf(message),
      isBackground: isQuiet,
      headline,
      message,
      count: 1,
      departAt,
      arriveAt,
    };
    this.#change(message, isRequest ? arriveAt : departAt);
    const isApart = this.apart !== undefined && message.namespace === this.apart;
    return (isApart ? undefined : this.#join(flight)) ?? this.#insert(flight);
  }

  /** Returns the messages that are moving in the picture at a certain time. */
  at(time: number): Flight[] {
    return this.departed(time - travelMs, time);
  }

  /** Returns the messages that departed after `from` and not later than `to`. */
  departed(from: number, to: number): Flight[] {
    return this.#flights.slice(this.#position(from), this.#position(to));
  }

  podsAt(time: number): PodStates {
    const pods = this.#before.copy();
    for (const change of this.#changes) {
      if (change.at > time) break;
      pods.apply(change);
    }
    return pods;
  }

  /** Returns the headline of a message, or undefined if the same sentence was shown a few seconds ago. */
  #news(headline: Headline | undefined, { time }: TraceRequest): Headline | undefined {
    if (headline === undefined) return undefined;
    const at = Date.parse(time);
    const last = this.#said.get(headline.sentence) ?? 0;
    this.#said.delete(headline.sentence);
    this.#said.set(headline.sentence, at);
    if (this.#said.size > maxSaid) this.#said.delete(this.#said.keys().next().value!);
    return at - last < repeatMs ? undefined : headline;
  }

  #change(message: TraceRequest | TraceEvent, at: number): void {
    const change = podChange(message, at);
    if (change === undefined) return;
    const known = this.#latest.get(change.uid);
    // Each watch delivers the same version again.
    if (known !== undefined && change.pod !== undefined && known.revision >= change.revision) return;
    this.#latest.apply(change);
    insert(this.#changes, change, (each) => each.at);
    const excess = this.#changes.length - maxChanges;
    if (excess > maxChanges / 10) for (const old of this.#changes.splice(0, excess)) this.#before.apply(old);
  }

  /** Combines a message with the last one on the same route, if both are similar and start at almost the same time. */
  #join(flight: Flight): Flight | undefined {
    const { from, to, traffic, isBackground: isQuiet, headline } = flight;
    const route = `${from}>${to} ${traffic} ${isQuiet} ${headline?.label ?? ''}`;
    const last = this.#open.get(route);
    if (last === undefined || Math.abs(flight.departAt - last.departAt) > togetherMs) {
      this.#open.set(route, flight);
      return undefined;
    }
    const joined: Flight = { ...last, count: last.count + 1 };
    const position = this.#flights.lastIndexOf(last);
    if (position < 0) return undefined;
    this.#flights[position] = joined;
    this.#open.set(route, joined);
    return joined;
  }

  #insert(flight: Flight): Flight {
    insert(this.#flights, flight, (each) => each.departAt);
    const excess = this.#flights.length - maxFlights;
    if (excess > maxFlights / 10) this.#flights = this.#flights.slice(excess);
    return flight;
  }

  /** Returns the number of messages that departed up to a certain time. */
  #position(time: number): number {
    let low = 0;
    let high = this.#flights.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#flights[middle]!.departAt <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Inserts an item into a sorted list. The search starts at the end, because most items belong there. */
function insert<T>(list: T[], item: T, timeOf: (item: T) => number): void {
  let position = list.length;
  while (position > 0 && timeOf(list[position - 1]!) > timeOf(item)) position--;
  list.splice(position, 0, item);
}
