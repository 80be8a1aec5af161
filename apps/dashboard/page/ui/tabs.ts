import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { arrowStep } from './arrow-keys.ts';

export interface Tab {
  readonly id: string;
  readonly title: string;
}

export interface TabsProps {
  readonly tabs: readonly Tab[];
  readonly selected: string;
  readonly onSelect: (id: string) => void;
}

/** A row of tabs. Arrow keys change the selected one. */
export function Tabs({ tabs, selected, onSelect }: TabsProps): VNode {
  const move = (event: KeyboardEvent): void => {
    const step = arrowStep(event, 'horizontal');
    if (step === 0) return;
    event.preventDefault();
    const index = tabs.findIndex(({ id }) => id === selected) + step;
    const next = tabs[(index + tabs.length) % tabs.length];
    if (next === undefined) return;
    onSelect(next.id);
    const list = event.currentTarget as HTMLElement;
    queueMicrotask(() => list.querySelector<HTMLElement>('[aria-selected="true"]')?.focus());
  };
  return html`<div class="tabs" role="tablist" onKeyDown=${move}>
    ${tabs.map(
      ({ id, title }) => html`<button
        key=${id} role="tab" aria-selected=${String(id === selected)} tabindex=${id === selected ? 0 : -1}
        onClick=${() => onSelect(id)}>${title}</button>`,
    )}
  </div>`;
}
