import { tripMs } from '../model/connections.ts';
import type { Flight } from '../model/flight.ts';
import { travelMs } from '../model/flight-times.ts';
import type { Colours } from './colours.ts';
import { paintLabels, type Label } from './labels.ts';
import type { Layout } from './layout.ts';
import { pointOn, routeBetween, type Point, type Route } from './route.ts';
import type { PlacedTrip } from './trips.ts';

export interface Scene {
  readonly layout: Layout;
  /** Pairs of a component and an apiserver that are connected by a line. */
  readonly wires: readonly (readonly [component: string, apiserver: string])[];
  readonly flights: readonly Flight[];
  readonly trips: readonly PlacedTrip[];
  readonly time: number;
  readonly showsBackground: boolean;
  /** Whether the lines light up instead of showing moving dots, for users who prefer reduced motion. */
  readonly isStill: boolean;
  /** ID of the only message that is clearly visible, for a step of the tour. All others are faint. */
  readonly focus: number | undefined;
  readonly colours: Colours;
}

const trail = [0.1, 0.075, 0.05, 0.025];
const radius = { important: 6.5, change: 4, event: 3.2, read: 2.6, refused: 4, background: 2 };

/** Draws lines and messages on a canvas behind the components, and labels and connections on one in front of them. */
export class Painter {
  readonly #behind: CanvasRenderingContext2D;
  readonly #before: CanvasRenderingContext2D;
  readonly #routes = new Map<string, Route | undefined>();
  #layout: Layout | undefined;

  constructor(behind: HTMLCanvasElement, before: HTMLCanvasElement) {
    this.#behind = behind.getContext('2d')!;
    this.#before = before.getContext('2d')!;
  }

  paint(scene: Scene): void {
    const { layout, flights, time, focus } = scene;
    if (layout !== this.#layout) {
      this.#layout = layout;
      this.#routes.clear();
    }
    for (const context of [this.#behind, this.#before]) clear(context, layout);
    for (const [component, apiserver] of scene.wires) this.#paintWire(component, apiserver, scene);
    const labels = new Map<string, Label>();
    for (const flight of flights) {
      if (flight.isBackground && !scene.showsBackground && flight.id !== focus) continue;
      const [component, apiserver, direction] = ends(flight);
      const route = this.#route(component, apiserver);
      if (route === undefined) continue;
      // Between two components beside each other there is little room, so the label stays in the middle.
      const isFlat = route[0].y === route[3].y;
      const share = ease(Math.min(1, Math.max(0, (time - flight.departAt) / travelMs)));
      // Lines begin at the component, and events go the other way.
      const placeAt = (way: number): Point => pointOn(route, direction > 0 ? way : 1 - way, direction);
      if (scene.isStill) this.#lightUp(route, flight, share, scene);
      else this.#paintDot(placeAt, share, flight, scene);
      if (focus === undefined ? flight.headline !== undefined : flight.id === focus)
        addLabel(labels, flight, placeAt(isFlat || scene.isStill ? 0.5 : share), isFlat);
    }
    for (const trip of scene.trips) {
      this.#paintTrip(trip, scene);
      if (trip.label !== undefined) labels.set(trip.label.text, trip.label);
    }
    paintLabels(this.#before, [...labels.values()], layout.width, scene.colours);
  }

  #route(component: string, apiserver: string): Route | undefined {
    const key = `${component}>${apiserver}`;
    if (!this.#routes.has(key)) this.#routes.set(key, routeBetween(this.#layout!, component, apiserver));
    return this.#routes.get(key);
  }

  #paintWire(component: string, apiserver: string, { colours }: Scene): void {
    const route = this.#route(component, apiserver);
    if (route === undefined) return;
    this.#behind.globalAlpha = 1;
    this.#behind.strokeStyle = colours.wire;
    this.#behind.lineWidth = 1.5;
    this.#stroke(route);
  }

  #paintDot(placeAt: (way: number) => Point, share: number, flight: Flight, scene: Scene): void {
    const context = this.#behind;
    const size = sizeOf(flight);
    const strength = strengthOf(flight, scene.focus);
    const colour = flight.isBackground ? scene.colours.background : scene.colours.traffic[flight.traffic];
    const fade = Math.min(1, share * 12, (1 - share) * 12);
    context.fillStyle = colour;
    if (!flight.isBackground)
      for (const [index, behind] of trail.entries())
        if (share > behind)
          circle(context, placeAt(share - behind), size * (0.35 + index * 0.13), strength * fade * 0.12 * (index + 1));
    const place = placeAt(share);
    if (flight.headline !== undefined || flight.id === scene.focus)
      circle(context, place, size * 2.1, strength * fade * 0.22);
    circle(context, place, size, strength * fade);
    if (flight.traffic === 'refused') this.#cross(place, size, scene.colours.labelFill);
  }

  /** Draws a connection. A refused one has a cross. A dropped one is a ring on a dashed line, and does not arrive. */
  #paintTrip({ connection: { outcome }, route, departAt, count }: PlacedTrip, { time, colours, isStill }: Scene): void {
    const context = this.#before;
    const share = isStill ? 0.6 : (time - departAt) / tripMs;
    const fade = Math.min(1, share * 8, (1 - share) * 8);
    context.save();
    context.fillStyle = context.strokeStyle = outcome === 'connected' ? colours.connected : colours.traffic.refused;
    context.globalAlpha = fade * 0.5;
    context.lineWidth = 1.5;
    context.setLineDash(outcome === 'dropped' ? [4, 4] : []);
    this.#stroke(route, context);
    context.setLineDash([]);
    const place = pointOn(route, ease(share) * (outcome === 'dropped' ? 0.7 : 1));
    const size = 5.5 + Math.min(3, Math.log10(count));
    circle(context, place, size, fade);
    context.fillStyle = colours.labelFill;
    if (outcome === 'dropped') circle(context, place, size - 2, fade);
    if (outcome === 'refused') this.#cross(place, size, colours.labelFill, context);
    context.restore();
  }

  /** Lights up the whole line of a message, for users who prefer reduced motion. */
  #lightUp(route: Route, flight: Flight, share: number, { colours, focus }: Scene): void {
    this.#behind.globalAlpha = Math.sin(Math.PI * share) * strengthOf(flight, focus) * 0.8;
    this.#behind.strokeStyle = flight.isBackground ? colours.background : colours.traffic[flight.traffic];
    this.#behind.lineWidth = flight.headline === undefined ? 2 : 4;
    this.#stroke(route);
  }

  #stroke([a, b, c, d]: Route, context = this.#behind): void {
    context.beginPath();
    context.moveTo(a.x, a.y);
    context.bezierCurveTo(b.x, b.y, c.x, c.y, d.x, d.y);
    context.stroke();
  }

  /** Draws a cross on a refused request, so that it does not differ from other messages only by its colour. */
  #cross({ x, y }: Point, size: number, colour: string, context = this.#behind): void {
    const arm = size * 0.45;
    context.strokeStyle = colour;
    context.lineWidth = 1.5;
    context.beginPath();
    context.moveTo(x - arm, y - arm);
    context.lineTo(x + arm, y + arm);
    context.moveTo(x + arm, y - arm);
    context.lineTo(x - arm, y + arm);
    context.stroke();
  }
}

/** Makes a canvas sharp on screens of any density, and clears it. */
function clear(context: CanvasRenderingContext2D, { width, height }: Layout): void {
  const density = window.devicePixelRatio || 1;
  const { canvas } = context;
  const pixelWidth = Math.round(width * density);
  const pixelHeight = Math.round(height * density);
  if (canvas.width !== pixelWidth || canvas.height !== pixelHeight) {
    canvas.width = pixelWidth;
    canvas.height = pixelHeight;
  }
  context.setTransform(density, 0, 0, density, 0, 0);
  context.clearRect(0, 0, width, height);
}

function circle(context: CanvasRenderingContext2D, { x, y }: Point, size: number, alpha: number): void {
  context.globalAlpha = alpha;
  context.beginPath();
  context.arc(x, y, size, 0, 2 * Math.PI);
  context.fill();
}

/**
 * Returns the component, the apiserver, and the direction of a message: 1 for a request to the apiserver, -1 for an
 * event from it.
 */
function ends({ from, to, message }: Flight): [component: string, apiserver: string, direction: 1 | -1] {
  return message.type === 'REQUEST' ? [from, to, 1] : [to, from, -1];
}

function sizeOf({ headline, isBackground, traffic, count }: Flight): number {
  const kind = isBackground ? 'background' : traffic;
  const size = headline === undefined ? radius[kind] : radius.important;
  return size + Math.min(6, Math.log2(count) * 1.1);
}

function strengthOf({ id, isBackground }: Flight, focus: number | undefined): number {
  if (focus !== undefined && id !== focus) return 0.12;
  return isBackground ? 0.5 : 1;
}

/** Converts a linear movement to one that is slower at its start and end, so that it is easier to follow. */
function ease(share: number): number {
  return share * share * (3 - 2 * share) * 0.7 + share * 0.3;
}

/**
 * Adds the label of a message. Messages with the same text on the same line share one label, which moves with the first
 * message.
 */
function addLabel(labels: Map<string, Label>, flight: Flight, place: Point, isAbove: boolean): void {
  const { message, headline } = flight;
  // Ordinary messages have a label only while they are the only ones.
  const text = headline?.label ?? `${message.type === 'EVENT' ? 'news: ' : ''}${message.kind ?? 'request'}`;
  const key = `${flight.from}>${flight.to} ${text}`;
  const first = labels.get(key);
  const { traffic, count } = flight;
  const label = { text, place, traffic, count, isAbove };
  labels.set(key, first === undefined ? label : { ...first, count: first.count + count });
}
