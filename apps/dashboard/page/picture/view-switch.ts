import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { Lazy } from '../ui/lazy.ts';
import type { LivePicture } from './view/use-picture.ts';

export type PictureView = 'cluster' | 'application';

interface SwitchProps {
  readonly view: PictureView;
  readonly onChange: (view: PictureView) => void;
}

export function ViewSwitch({ view, onChange }: SwitchProps): VNode {
  const button = (value: PictureView, text: string): VNode =>
    html`<button aria-pressed=${view === value} onClick=${() => onChange(value)}>${text}</button>`;
  return html`<div class="picture-views" role="group" aria-label="View">
    ${button('cluster', 'Cluster')}${button('application', 'Application')}
  </div>` as VNode;
}

const load = async () => (await import('./application/view/application-view.ts')).ApplicationView;

/** The view "Application". Its code is loaded when it is first shown. */
export function Application(props: { readonly picture: LivePicture; readonly namespace: string | undefined }): VNode {
  return html`<${Lazy} key=${props.namespace} load=${load} ...${props} />` as VNode;
}
