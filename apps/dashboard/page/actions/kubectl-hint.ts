import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

/** Shows the kubectl command for an action of the page, with a button that copies the command. */
export function KubectlHint({ command }: { readonly command: string }): VNode {
  const [copied, setCopied] = useState('');
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(command);
    setCopied(command);
  };
  return html`<div class="kubectl-hint">
    <code>${command}</code>
    <button type="button" class="button" aria-label="Copy the command" onClick=${copy}>
      ${copied === command ? 'Copied' : 'Copy'}
    </button>
  </div>`;
}
