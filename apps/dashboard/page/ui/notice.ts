import { StatusError } from '@wherry/apimachinery';
import type { ComponentChildren, VNode } from 'preact';
import { html } from 'htm/preact';
import { describeError } from '../client/request.ts';

/** A message that is shown when there is no content. */
export function EmptyState({
  title,
  children,
}: {
  readonly title: string;
  readonly children?: ComponentChildren;
}): VNode {
  return html`<div class="empty"><h2>${title}</h2>${children && html`<p>${children}</p>`}</div>`;
}

/** Shows the error of a request. If `onRetry` is set, there is a button to try again. */
export function ErrorNotice({ error, onRetry }: { readonly error: Error; readonly onRetry?: () => void }): VNode {
  return html`<div class="notice notice-error" role="alert">
    <strong>${errorTitle(error)}</strong>
    <p>${describeError(error)}</p>
    ${onRetry && html`<button class="button" onClick=${onRetry}>Try again</button>`}
  </div>`;
}

export function Loading(): VNode {
  return html`<div class="loading" role="status" aria-label="Loading"></div>`;
}

function errorTitle(error: Error): string {
  if (!(error instanceof StatusError)) return 'No connection to the cluster';
  if (error.code === 401) return 'Your credentials are not valid';
  if (error.code === 403) return 'You do not have permission';
  if (error.code === 404) return 'Not found';
  return 'The request failed';
}
