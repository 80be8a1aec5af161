import { shellWord } from '@wherry/basics/shell-word';
import type { RehearsalReport } from '@wherry/rehearsal/report';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { KubectlHint } from '../actions/kubectl-hint.ts';
import { host } from '../client/host.ts';
import { describeError, request } from '../client/request.ts';
import { hasLogin } from '../client/session.ts';
import { useAddress } from '../state/address.ts';
import { useMoment } from '../state/moment.ts';
import { userNamespace } from '../state/user-namespace.ts';
import { Dialog } from '../ui/dialog.ts';
import { Loading } from '../ui/notice.ts';

interface Props {
  readonly node: string;
}

/** A button that rehearses the loss of a node, and shows the report in a dialog. */
export function WhatIfButton({ node }: Props): VNode {
  const [isOpen, setOpen] = useState(false);
  const isPast = useMoment() !== undefined;
  const title = isPast ? 'The page shows the past.' : 'Play the loss of this node on a copy of the cluster';
  return html`<div class="what-if">
    <button class="button" disabled=${isPast} title=${title} onClick=${() => setOpen(true)}>What if it fails?</button>
    ${isOpen && html`<${WhatIfDialog} node=${node} onClose=${() => setOpen(false)} />`}
  </div>`;
}

function WhatIfDialog({ node, onClose }: Props & { readonly onClose: () => void }): VNode {
  // The terminal of the playground does not have this command.
  const hint =
    host.terminal === undefined && html`<${KubectlHint} command=${`wherry rehearse lose ${shellWord(node)}`} />`;
  // A form closes the dialog as Escape does, so the focus returns to the button.
  const actions = html`${hint}<form method="dialog"><button class="button" autofocus>Close</button></form>`;
  const content = hasLogin()
    ? html`<p>A shared dashboard does not rehearse, because a copy of the cluster needs too much memory. Run this command on your computer. It only reads the cluster.</p>`
    : html`<${Rehearsal} node=${node} />`;
  return html`<${Dialog} title=${`What if ${node} fails?`} onClose=${onClose} actions=${actions}>${content}<//>`;
}

/** Runs a rehearsal, and ends it when the dialog closes. */
function Rehearsal({ node }: Props): VNode {
  const { namespace = userNamespace().name } = useAddress().query;
  const [result, setResult] = useState<{ readonly view?: VNode; readonly error?: Error }>({});
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    Promise.all([import('./report-view.ts'), rehearse(node, namespace, stop.signal)]).then(
      ([{ ReportView }, report]) => setResult({ view: html`<${ReportView} report=${report} />` }),
      (error: Error) => setResult({ error }),
    );
    return () => stop.abort();
  }, [attempt]);
  const retry = (): void => {
    setResult({});
    setAttempt(attempt + 1);
  };
  if (result.view !== undefined) return result.view;
  if (result.error === undefined)
    return html`<p class="muted">A copy of the cluster is losing this node. The cluster itself does not change.</p><${Loading} />`;
  return html`<div class="notice notice-error" role="alert">
    <strong>The rehearsal failed</strong>
    <p>${describeError(result.error)}</p>
    <button class="button" onClick=${retry}>Try again</button>
  </div>`;
}

function rehearse(node: string, namespace: string, signal: AbortSignal): Promise<RehearsalReport> {
  return host.rehearse?.(node, signal) ?? request('GET', '/rehearsal', { query: { node, namespace }, signal });
}
