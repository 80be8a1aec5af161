import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { host } from '../../client/host.ts';

/** Links to a file or a folder of Wherry's sources. */
export function SourceLink({ path, children }: { path: string; children?: ComponentChildren }): VNode {
  return html`<a href=${host.urlOfFile(`/sources/${path}`)} target="_blank" rel="noopener">${children ?? path}</a>` as VNode;
}
