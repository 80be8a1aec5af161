import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { arrowStep } from './arrow-keys.ts';

export interface MenuItem {
  readonly label: string;
  readonly onSelect: () => void;
  readonly isDangerous?: boolean;
  /** The reason why the item cannot be used; undefined if it can be used. */
  readonly disabledReason?: string | undefined;
}

/** A button that opens a list of actions. */
export function Menu({ label, items }: { readonly label: string; readonly items: readonly MenuItem[] }): VNode {
  const [isOpen, setOpen] = useState(false);
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!isOpen) return;
    element.current?.querySelector<HTMLElement>('[role=menuitem]')?.focus();
    const closeOutside = (event: Event): void => {
      if (!element.current?.contains(event.target as Node)) setOpen(false);
    };
    const listening = new AbortController();
    addEventListener('pointerdown', closeOutside, listening);
    // A click in another frame arrives only as this event.
    addEventListener('blur', () => setOpen(false), listening);
    return () => listening.abort();
  }, [isOpen]);
  const handleKey = (event: KeyboardEvent): void => {
    const all = [...(element.current?.querySelectorAll<HTMLElement>('[role=menuitem]') ?? [])];
    const step = arrowStep(event, 'vertical');
    if (event.key === 'Escape' && isOpen) {
      setOpen(false);
      element.current?.querySelector('button')?.focus();
    } else if (step === 0) return;
    else if (isOpen)
      all[(all.indexOf(document.activeElement as HTMLElement) + step + all.length) % all.length]?.focus();
    else setOpen(true);
    event.preventDefault();
  };
  const select = (item: MenuItem): void => {
    if (item.disabledReason !== undefined) return;
    setOpen(false);
    element.current?.querySelector('button')?.focus();
    item.onSelect();
  };
  return html`<div class="menu" ref=${element} onKeyDown=${handleKey}>
    <button class="button" aria-haspopup="menu" aria-expanded=${isOpen ? 'true' : 'false'}
      onClick=${() => setOpen(!isOpen)}>${label}</button>
    ${
      isOpen &&
      html`<div class="menu-items" role="menu">
        ${items.map(
          (item) => html`<button role="menuitem" class=${item.isDangerous ? 'dangerous' : ''}
            aria-disabled=${item.disabledReason === undefined ? 'false' : 'true'} tabindex="-1"
            onClick=${() => select(item)}>${item.label}${item.disabledReason && html`<small>${item.disabledReason}</small>`}</button>`,
        )}
      </div>`
    }
  </div>`;
}
