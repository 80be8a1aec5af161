import { setHost } from '@wherry/dashboard/page/client/host.ts';
import { isLink } from '@wherry/dashboard/page/lessons/format/link.ts';
import { useStore } from '@wherry/dashboard/page/state/store.ts';
import { restoreTheme } from '@wherry/dashboard/page/ui/theme.ts';
import { Toasts } from '@wherry/dashboard/page/ui/toast.ts';
import { html, render } from 'htm/preact';
import type { VNode } from 'preact';
import { notices, phase, startCluster } from './cluster.ts';
import { Controls } from './controls.ts';
import { dashboardHost } from './dashboard-host.ts';
import { confirmReset, openDialog, welcome } from './dialogs.ts';
import { Divider } from './divider.ts';
import { acceptDrops } from './files.ts';
import { isTerminalBelow } from './layout.ts';
import { focusTerminal, print, TerminalPane, terminalSize } from './terminal-pane.ts';

const waitingTexts = {
  starting: 'The cluster is starting.',
  resetting: 'The cluster is being deleted. If this takes long, close other tabs of this page.',
  moved: 'The cluster has moved to another tab, with all its data.',
};

startCluster({
  print,
  edit: async (file, save) => (await import('./editor-dialog.ts')).edit(file, save),
  share: async (text, isLesson) => (await import('./link-dialog.ts')).share(text, isLesson),
});
setHost(dashboardHost);
Object.assign(window, { dashboardHost });
restoreTheme();
acceptDrops(window);
addEventListener('hashchange', () => {
  if (isLink(location.hash)) location.reload();
});
// A link stays in the address until the cluster runs, so that it outlasts a reset of damaged data.
phase.subscribe(() => {
  if (phase.get() === 'running' && !location.hash.startsWith('#/')) history.replaceState(null, '', '#/picture');
});
render(html`<${Playground} />`, document.getElementById('page')!);
void begin(location.hash);

async function begin(fragment: string): Promise<void> {
  if (fragment === '') return offerWays();
  if (isLink(fragment)) {
    const { followLink } = await import('./link-dialog.ts');
    const view = await followLink(fragment);
    location.replace(`#${view}`);
  }
  focusTerminal();
}

async function offerWays(): Promise<void> {
  const view = await welcome();
  if (view === undefined) return;
  location.hash = view;
  terminalSize.set(view === '/tour' ? 'hidden' : 'normal');
  if (view === '/picture') focusTerminal();
  else document.querySelector('iframe')?.contentDocument?.getElementById('content')?.focus({ preventScroll: true });
}

function connectFrame({ target }: Event): void {
  const frame = (target as HTMLIFrameElement).contentWindow!;
  acceptDrops(frame);
  // The tour hides the terminal, and ends with a link to the lessons, which need it.
  frame.addEventListener('click', (event) => {
    if ((event.target as Element).closest('a[href*="#/lessons"]')) terminalSize.set('normal');
  });
}

function Playground(): VNode {
  const current = useStore(phase);
  const messages = useStore(notices);
  const chosenSize = useStore(terminalSize);
  const size = current === 'running' ? chosenSize : 'normal';
  const isBelow = useStore(isTerminalBelow) && size === 'normal';
  const content =
    current === 'running'
      ? html`<iframe title="Dashboard" src="dashboard.html" onLoad=${connectFrame}></iframe>`
      : html`<${NotRunning} reason=${current} />`;
  return html`<div class="tab">
    <div role="alert">${messages.map(
      (message) => html`<div class="notice notice-warning" key=${message}><p>${message}</p>
        <button class="button" onClick=${() => notices.set(messages.filter((one) => one !== message))}>Close</button></div>`,
    )}</div>
    <main class=${`tab-panes terminal-${size} ${isBelow ? 'terminal-below' : ''}`}>
      <div class="tab-dashboard">${content}</div>
      <${Divider} />
      <${TerminalPane}><${Controls} onAbout=${offerWays} /><//>
    </main>
    ${useStore(openDialog)}
    <${Toasts} />
  </div>`;
}

function NotRunning({ reason }: { readonly reason: keyof typeof waitingTexts | Error }): VNode {
  const reload = (label: string) =>
    html`<button class="button button-primary" onClick=${() => location.reload()}>${label}</button>`;
  if (typeof reason === 'string') {
    return html`<div class="tab-message"><p role="status">${waitingTexts[reason]}</p>${reason === 'moved' && reload('Use it here')}</div>`;
  }
  // The remedies in the store's messages are for hosts.
  return html`<div class="tab-message">
    <p role="alert">The cluster cannot start. It needs a browser from 2025 or later. If its saved data is damaged, reset it.</p>
    <p class="muted">${reason.message.split('. ')[0]}</p>
    <p>${reload('Try again')} <button class="button" onClick=${confirmReset}>Reset the cluster</button></p>
  </div>`;
}
