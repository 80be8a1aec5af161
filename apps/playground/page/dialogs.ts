import { createStore } from '@wherry/dashboard/page/state/store.ts';
import { Dialog } from '@wherry/dashboard/page/ui/dialog.ts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { reset } from './cluster.ts';

export const openDialog = createStore<VNode | undefined>(undefined);

const ways = [
  { view: '/tour', title: 'Take the tour', text: 'Follow a new pod through the cluster, message by message.' },
  { view: '/lessons', title: 'Take a lesson', text: 'Build an application step by step, or repair a broken one.' },
  {
    view: '/picture',
    title: 'Open the terminal',
    text: 'Use kubectl on an empty cluster, and watch each command travel.',
  },
];

/** Each dialog gets a new key, so that it inherits no state from the one before. */
let dialogCount = 0;

/** Shows a dialog until it answers. @throws {Error} if another one is open */
export async function ask<T>(create: (answer: (value?: T) => void) => VNode): Promise<T | undefined> {
  if (openDialog.get() !== undefined) throw new Error('another dialog is open');
  dialogCount++;
  const answer = await new Promise<T | undefined>((resolve) =>
    openDialog.set(html`<div key=${dialogCount}>${create(resolve)}</div>`),
  );
  // Closing the dialog before its removal returns the focus.
  document.querySelector('dialog')?.close();
  openDialog.set(undefined);
  return answer;
}

/** @returns the view that the user has chosen */
export function welcome(): Promise<string | undefined> {
  return ask<string>(
    (answer) => html`<${Dialog} title="Kubernetes in this tab" onClose=${() => answer()}>
      <p>The API server, the store, the scheduler and the controllers of Wherry really run here; the nodes and their containers are simulated.</p>
      ${ways.map(({ view, title, text }) => html`<button class="button way" onClick=${() => answer(view)}><b>${title}</b> ${text}</button>`)}
      <p class="muted">Nothing leaves your browser. There are no webhooks, certificates or service account tokens.${' '}
        <a href="licenses.txt" target="_blank">Licenses</a></p>
    <//>`,
  );
}

export async function confirmReset(): Promise<void> {
  const agrees = await ask<true>((answer) => {
    const actions = html`<button class="button" onClick=${() => answer()}>Cancel</button>
      <button class="button button-primary" onClick=${() => answer(true)}>Reset</button>`;
    return html`<${Dialog} title="Reset the cluster?" actions=${actions} onClose=${() => answer()}>
      <p>This deletes all its objects and volumes, and the files in the terminal.</p>
    <//>`;
  });
  if (agrees) await reset();
}
