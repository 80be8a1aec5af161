import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { ObjectLink } from '../diagnosis/findings.ts';
import { State } from '../ui/badge.ts';
import { Age } from '../ui/time.ts';
import { timeOf, type Event } from './event.ts';

interface Props {
  readonly events: readonly Event[];
  /** Whether the events are about different objects, which then have a column. */
  readonly hasObjects?: boolean;
}

/** Shows events with their whole messages. */
export function EventTable({ events, hasObjects = false }: Props): VNode {
  const titles = ['Last seen', 'Type', ...(hasObjects ? ['Object'] : []), 'Message'];
  return html`<div class=${hasObjects ? 'events with-objects' : 'events'} role="table" aria-label="Events">
    <div role="row" class="events-head">${titles.map((title) => html`<span role="columnheader">${title}</span>`)}</div>
    ${events.map((event) => {
      const { type = 'Normal', reason, message, involvedObject } = event;
      const count = event.series?.count ?? event.count ?? 1;
      return html`<div role="row" key=${event.metadata.uid}>
        <span role="cell" class="muted"><${Age} time=${timeOf(event)} /></span>
        <span role="cell"><${State} text=${type} tone=${type === 'Warning' ? 'warning' : 'neutral'} /></span>
        ${hasObjects && html`<span role="cell"><${ObjectLink} object=${involvedObject} /> <small class="muted">${involvedObject.namespace}</small></span>`}
        <span role="cell"><b>${reason}</b> ${message}${count > 1 && html` <span class="muted">(${count} times)</span>`}</span>
      </div>`;
    })}
  </div>`;
}
