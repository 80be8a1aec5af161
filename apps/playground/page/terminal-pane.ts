import { createStore, useStore } from '@wherry/dashboard/page/state/store.ts';
import { createTerminal, type PageTerminal } from '@wherry/dashboard/page/terminal/create-terminal.ts';
import { Icon } from '@wherry/dashboard/page/ui/icon.ts';
import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { cluster, phase } from './cluster.ts';

export const terminalSize = createStore<'hidden' | 'normal' | 'full'>('normal');

/** The keys that the keyboard of a phone lacks. */
const touchKeys = { Tab: '\t', Up: '\x1b[A', 'Ctrl-C': '\x03' };
const maxInterruptMs = 2_000;
const opened = Promise.withResolvers<PageTerminal['terminal']>();
/** The button of a lesson that has given the focus to the terminal. */
let lastRunButton: HTMLElement | undefined;

export async function print(bytes: Uint8Array): Promise<void> {
  const terminal = await opened.promise;
  await new Promise<void>((resolve) => terminal.write(bytes, resolve));
}

export function focusTerminal(): void {
  void opened.promise.then((terminal) => requestAnimationFrame(() => terminal.focus()));
}

/** Types a command. It first interrupts a running command or a begun line, which would swallow the keys. */
export async function runInTerminal(command: string): Promise<void> {
  const terminal = await opened.promise;
  terminalSize.set('normal');
  if (!isAtPrompt(terminal)) await interrupt(terminal);
  terminal.input(`${command}\r`);
  // The keyboard of a phone would cover the output.
  if (matchMedia('(pointer: coarse)').matches) return;
  lastRunButton =
    document.querySelector('iframe')?.contentDocument?.querySelector<HTMLElement>('button:focus') ?? undefined;
  focusTerminal();
}

/** The terminal and its bar, which also holds the menus of the page. */
export function TerminalPane({ children }: { readonly children: ComponentChildren }): VNode {
  const bar = useRef<HTMLElement>(null);
  const size = useStore(terminalSize);
  const isRunning = useStore(phase) === 'running';
  const leave = (): void => {
    // A learner goes on in the lesson.
    const lesson = document.querySelector('iframe')?.contentDocument?.querySelector<HTMLElement>('.lesson');
    if (!lesson || size === 'full') return (bar.current!.lastElementChild as HTMLElement).focus();
    const target = lastRunButton?.isConnected ? lastRunButton : lesson.querySelector<HTMLElement>('.lesson-text');
    target?.focus();
  };
  const resizeButton = (to: typeof size, label: string, icon: string): VNode =>
    html`<button class="icon-button" title=${label} aria-label=${label} onClick=${() => terminalSize.set(to)}><${Icon} name=${icon} /></button>`;
  const enlargeButton =
    size === 'full'
      ? resizeButton('normal', 'Shrink the terminal', 'shrink')
      : resizeButton('full', 'Enlarge the terminal', 'enlarge');
  return html`<section class="tab-terminal" aria-label="Terminal">
    <header class="tab-bar" ref=${bar}>
      <p class="tab-title"><b>Wherry playground</b> <span>Real control plane · </span>Simulated nodes</p>
      <p class="tab-leave">Shift-Esc leaves the terminal</p>
      ${children}
      ${size !== 'hidden' && enlargeButton}
      ${
        size === 'hidden'
          ? html`<button class="button" aria-label="Show the terminal" onClick=${() => terminalSize.set('normal')}>Terminal</button>`
          : resizeButton('hidden', 'Hide the terminal', 'down')
      }
    </header>
    ${isRunning && html`<${Screen} onLeave=${leave} />`}
  </section>`;
}

function Screen({ onLeave }: { readonly onLeave: () => void }): VNode {
  const screen = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    // The element exists when an effect runs.
    const element = screen.current!;
    const { terminal, dispose } = createTerminal(element, onLeave);
    terminal.options.fontSize = Number.parseFloat(getComputedStyle(element).fontSize);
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
  return html`<div class="tab-screen" ref=${screen}></div>
    <div class="touch-keys">
      ${Object.entries(touchKeys).map(([name, keys]) => html`<button class="button" onClick=${press(keys)}>${name}</button>`)}
    </div>`;
}

/** Presses Ctrl-C and waits for the prompt. The wait has a limit, because the user may have changed the prompt. */
async function interrupt(terminal: PageTerminal['terminal']): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const listener = terminal.onWriteParsed(() => {
    if (isAtPrompt(terminal)) resolve();
  });
  setTimeout(resolve, maxInterruptMs);
  terminal.input(touchKeys['Ctrl-C']);
  await promise;
  listener.dispose();
}

function isAtPrompt({ buffer: { active } }: PageTerminal['terminal']): boolean {
  const line = active.getLine(active.baseY + active.cursorY)?.translateToString() ?? '';
  return /^[~/]\S* \$ *$/.test(line);
}
