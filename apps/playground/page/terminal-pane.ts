import { createStore, useStore } from '@wherry/dashboard/page/state/store.ts';
import { createTerminal, type PageTerminal } from '@wherry/dashboard/page/terminal/create-terminal.ts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { cluster } from './cluster.ts';

export const terminalSize = createStore<'hidden' | 'normal' | 'full'>('normal');

/** The keys that the keyboard of a phone lacks. */
const touchKeys = { Tab: '\t', Up: '\x1b[A', 'Ctrl-C': '\x03' };
const opened = Promise.withResolvers<PageTerminal['terminal']>();

export async function print(bytes: Uint8Array): Promise<void> {
  const terminal = await opened.promise;
  await new Promise<void>((resolve) => terminal.write(bytes, resolve));
}

export function focusTerminal(): void {
  void opened.promise.then((terminal) => requestAnimationFrame(() => terminal.focus()));
}

export function TerminalPane(): VNode {
  const screen = useRef<HTMLDivElement>(null);
  const head = useRef<HTMLElement>(null);
  const size = useStore(terminalSize);
  useLayoutEffect(() => {
    // Both elements exist when an effect runs.
    const element = screen.current!;
    const leave = () => (head.current!.lastElementChild as HTMLElement).focus();
    const { terminal, dispose } = createTerminal(element, leave);
    // The table of `kubectl get pods` then fits on a phone.
    if (innerWidth < 480) terminal.options.fontSize = 11;
    terminal.onData((keys) => void cluster.type(keys));
    terminal.onResize(({ cols, rows }) => void cluster.resize(cols, rows));
    const leaveToBrowser = (event: KeyboardEvent): void => {
      const copiesOrPastes = event.key === 'v' || (event.key === 'c' && terminal.hasSelection());
      if (event.ctrlKey && copiesOrPastes) event.stopPropagation();
    };
    element.addEventListener('keydown', leaveToBrowser, { capture: true });
    // The next Ctrl-C interrupts again.
    element.addEventListener('copy', () => terminal.clearSelection());
    opened.resolve(terminal);
    return dispose;
  }, []);
  const press = (keys: string) => () => cluster.type(keys).then(focusTerminal);
  const toggle = (other: typeof size, label: string, backLabel: string): VNode => {
    const isActive = size === other;
    const onClick = () => terminalSize.set(isActive ? 'normal' : other);
    return html`<button class="button button-quiet" onClick=${onClick}>${isActive ? backLabel : label}</button>`;
  };
  return html`<section class="tab-terminal" aria-label="Terminal">
    <header ref=${head}>
      <p><b>Terminal</b> <span class="muted">Shift-Esc leaves it</span></p>
      ${Object.entries(touchKeys).map(([name, keys]) => html`<button class="button touch-key" onClick=${press(keys)}>${name}</button>`)}
      ${toggle('full', 'Enlarge', 'Shrink')}${toggle('hidden', 'Hide', 'Show')}
    </header>
    <div ref=${screen}></div>
  </section>`;
}
