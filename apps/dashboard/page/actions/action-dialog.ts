import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { showToast } from '../state/toasts.ts';
import { Dialog } from '../ui/dialog.ts';
import { ErrorNotice } from '../ui/notice.ts';
import { KubectlHint } from './kubectl-hint.ts';

export interface ActionDialogProps {
  readonly title: string;
  /** Text of the button that starts the action. */
  readonly confirm: string;
  /** The kubectl command that does the same. */
  readonly command: string;
  readonly isDangerous?: boolean;
  readonly isReady?: boolean;
  /**
   * Performs the action and returns a message for the user. The dialog then closes. If the action fails, the dialog
   * shows the error.
   */
  readonly run: () => Promise<string>;
  readonly onClose: () => void;
  readonly children?: ComponentChildren;
}

/**
 * A dialog in which the user confirms an action. It shows the equivalent kubectl command, and the error if the action
 * fails.
 */
export function ActionDialog(props: ActionDialogProps): VNode {
  const { title, confirm, command, isDangerous = false, isReady = true, run, onClose, children } = props;
  const [isRunning, setRunning] = useState(false);
  const [error, setError] = useState<Error>();
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (isRunning || !isReady) return;
    setRunning(true);
    setError(undefined);
    try {
      showToast(await run());
      onClose();
    } catch (caught) {
      setError(caught as Error);
      setRunning(false);
    }
  };
  const buttons = html`
    <button type="button" class="button" onClick=${onClose}>${isRunning ? 'Stop' : 'Cancel'}</button>
    <button
      type="submit" form="action" class=${isDangerous ? 'button button-dangerous' : 'button button-primary'}
      disabled=${isRunning || !isReady}
    >${isRunning ? 'Working …' : confirm}</button>
  `;
  return html`<${Dialog} title=${title} onClose=${onClose} actions=${buttons}>
    <form id="action" onSubmit=${submit}>
      ${children}
      ${error && html`<${ErrorNotice} error=${error} />`}
      <${KubectlHint} command=${command} />
    </form>
  <//>`;
}
