import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useStore } from '../state/store.ts';
import { toasts, dismissToast } from '../state/toasts.ts';

export function Toasts(): VNode {
  return html`<div class="toasts" role="status" aria-live="polite">
    ${useStore(toasts).map(
      ({ id, text, isError }) => html`<div key=${id} class=${isError ? 'toast toast-error' : 'toast'}>
        <span>${text}</span><button aria-label="Dismiss" onClick=${() => dismissToast(id)}>×</button>
      </div>`,
    )}
  </div>`;
}
