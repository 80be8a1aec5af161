import { StatusError } from '@wherry/apimachinery';
import type { VNode } from 'preact';
import { hasLogin, sessionKey } from '../client/session.ts';
import { html } from 'htm/preact';
import { useConnectionError } from '../state/connection.ts';

/**
 * Shows a message while the cluster cannot be read. The views keep the last known state, and continue when the cluster
 * responds again.
 */
export function ConnectionNotice(): VNode | null {
  const error = useConnectionError();
  if (error === undefined) return null;
  if (!(error instanceof StatusError) || error.code !== 401)
    return html`<div class="notice notice-warning" role="status">
      <p><strong>No connection to the cluster.</strong> This page shows the last known state, and tries again.</p>
      <p class="muted">${error.message}</p>
    </div>`;
  return html`<div class="notice notice-error" role="alert">
    <p><strong>Your credentials are not valid any more.</strong></p>
    ${
      hasLogin()
        ? html`<${LogOut} label="Log in again" />`
        : html`<p>${error.message}</p><p>Renew them, then run <code>wherry dashboard</code> again.</p>`
    }
  </div>`;
}

export function LogOut({ label }: { readonly label: string }): VNode {
  return html`<form method="post" action="/logout">
    <input type="hidden" name="key" value=${sessionKey()} /><button class="button">${label}</button>
  </form>`;
}
