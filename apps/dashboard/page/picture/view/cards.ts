import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import type { Component } from '../model/component.ts';
import type { PodState } from '../model/pod-states.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { about, shownControllers } from './about.ts';
import { Icon } from './icons.ts';
import type { Layout, Rect } from './layout.ts';
import { PodTiles } from './pod-tiles.ts';
import { isSelected, type Select, type Selection } from './selection.ts';

export interface CardProps {
  readonly component: Component;
  readonly layout: Layout;
  readonly snapshot: Snapshot;
  readonly selection: Selection | undefined;
  /** The parts of a simulated cluster that the user has stopped: `scheduler`, `controllers`, and names of nodes. */
  readonly stopped: readonly string[];
  readonly onSelect: Select;
}

export function styleOf({ x, y, width, height }: Rect): string {
  return `left:${x.toFixed(1)}px;top:${y.toFixed(1)}px;width:${width.toFixed(1)}px;height:${height.toFixed(1)}px`;
}

/** The card of a component that does not run on the nodes. Its title is a button that opens the explanation. */
function Card({
  component,
  layout,
  snapshot,
  selection,
  stopped,
  onSelect,
  children,
}: CardProps & { children?: ComponentChildren }) {
  const place = layout.places.get(component.id);
  if (place === undefined) return null;
  const { title, purpose } = about[component.kind];
  const classes = `picture-card ${component.kind}${stateClasses({ component, snapshot, selection })}`;
  return html`<div class=${classes} style=${styleOf(place)} data-component=${component.id}>
    <button class="picture-cover" onClick=${() => onSelect({ type: 'component', component })}
      aria-label=${`${title}: ${purpose}`}></button>
    <div class="picture-title"><${Icon} name=${component.kind} /><b>${title}</b></div>
    <p class="picture-purpose">${purpose}</p>
    ${children}
    ${stopped.includes(component.kind) && html`<${StoppedTag} />`}
  </div>` as VNode;
}

export function StoppedTag(): VNode {
  return html`<span class="picture-stopped">stopped</span>` as VNode;
}

export function SchedulerCard(props: CardProps): VNode {
  return html`<${Card} ...${props}><${Deed} ...${props} /><//>` as VNode;
}

/** The sentence about the last important message of a component. */
function Deed({ component, snapshot }: CardProps): VNode {
  return html`<p class="picture-deed">${snapshot.active.get(component.id) ?? ''}</p>` as VNode;
}

export function ControllersCard(props: CardProps): VNode {
  const { activeControllers } = props.snapshot;
  const others = [...activeControllers].filter((name) => !shownControllers.some((shown) => shown === name));
  const chip = (name: string, isActive: boolean) =>
    html`<span class=${isActive ? 'picture-chip active' : 'picture-chip'}>${name}</span>`;
  return html`<${Card} ...${props}>
    <div class="picture-chips">
      ${shownControllers.map((name) => chip(name, activeControllers.has(name)))}
      ${chip(others[0] ?? 'and others', others.length > 0)}
    </div>
  <//>` as VNode;
}

export function ApiserverCard(
  props: CardProps & { readonly waiting: readonly PodState[]; readonly isLeader: boolean },
): VNode {
  const { snapshot, waiting, isLeader, onSelect, component, layout } = props;
  const width = layout.places.get(component.id)?.width ?? 0;
  return html`<${Card} ...${props}>
    <div class="picture-store">
      <${Icon} name="store" size=${18} />
      <span>Store${isLeader ? ' (leader)' : ''}</span>
      <span key=${snapshot.revision} class="picture-revision" title="Each change of an object gets the next number">
        ${snapshot.revision === undefined ? '' : `${Number(snapshot.revision).toLocaleString('en')} changes`}
      </span>
    </div>
    <div class="picture-waiting">
      <span>${waiting.length === 0 ? 'No pod waits for a node' : 'No node yet'}</span>
      <${PodTiles} pods=${waiting} room=${{ width: width - 116, rows: 1 }} onSelect=${onSelect} />
    </div>
  <//>` as VNode;
}

/** A small card for a client, such as kubectl, or for an add-on, such as the DNS server. */
export function PillCard({ component, layout, snapshot, selection, onSelect }: CardProps): VNode | null {
  const place = layout.places.get(component.id);
  if (place === undefined) return null;
  const isClient = component.kind === 'client';
  const { title, purpose } = about[component.kind];
  const classes = `picture-pill${stateClasses({ component, snapshot, selection })}`;
  return html`<button class=${classes} style=${styleOf(place)} title=${purpose} data-component=${component.id}
    onClick=${() => onSelect({ type: 'component', component })}>
    <${Icon} name=${component.kind} size=${18} /><span>${isClient ? component.name : title}</span>
  </button>` as VNode;
}

/** Returns the CSS classes for the state of a component, each with a space before it. */
export function stateClasses({
  component,
  snapshot,
  selection,
}: Pick<CardProps, 'component' | 'snapshot' | 'selection'>): string {
  let classes = '';
  if (snapshot.active.has(component.id)) classes += ' active';
  if (isSelected(selection, component.id)) classes += ' selected';
  return classes;
}
