import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { Section } from './describe.ts';

/** Shows a section. In a narrow window, each cell is a line with the title of its column. */
export function SectionTable({ title, columns, rows }: Section): VNode {
  return html`<section>
    <h2>${title}</h2>
    <table class=${columns.length === 0 ? 'fields fields-map' : 'fields'} aria-label=${title}>
      ${columns.length > 0 && html`<thead><tr>${columns.map((column) => html`<th>${column}</th>`)}</tr></thead>`}
      <tbody>
        ${rows.map((row) => html`<tr>${row.map((cell, index) => html`<td data-column=${columns[index]}>${cell || null}</td>`)}</tr>`)}
      </tbody>
    </table>
  </section>`;
}
