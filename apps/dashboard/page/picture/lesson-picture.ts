import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Application, ViewSwitch, type PictureView } from './view-switch.ts';
import { Stage } from './view/stage.ts';
import { usePicture, useRefresh, type LivePicture } from './view/use-picture.ts';
import { useSnapshot } from './view/use-snapshot.ts';

interface Props {
  /** The namespace of the view "Application". Undefined for all namespaces. */
  readonly namespace: string | undefined;
  /** The view until the user chooses one. The picture follows when this property changes. */
  readonly initialView: PictureView;
}

/**
 * The picture beside the text of a lesson, without panels and controls. Users who may not read the trace get only the
 * view "Application".
 */
export function LessonPicture({ namespace, initialView }: Props): VNode {
  const picture = usePicture();
  const [choice, setChoice] = useState<{ readonly view: PictureView; readonly insteadOf: PictureView }>();
  const chosen = choice?.insteadOf === initialView ? choice.view : initialView;
  const view = picture.isForbidden ? 'application' : chosen;
  const choose = (next: PictureView): void => setChoice({ view: next, insteadOf: initialView });
  return html`<section class="picture lesson-picture" aria-label="Live picture">
    ${!picture.isForbidden && html`<${ViewSwitch} view=${view} onChange=${choose} />`}
    ${view === 'cluster' ? html`<${ClusterStage} picture=${picture} />` : html`<${Application} picture=${picture} namespace=${namespace} />`}
  </section>` as VNode;
}

function ClusterStage({ picture }: { readonly picture: LivePicture }): VNode {
  useRefresh(picture);
  const snapshot = useSnapshot(picture);
  const { model, problem } = picture;
  return html`${problem !== undefined && html`<p class="picture-problem" role="alert">${problem}</p>`}
    <${Stage} model=${model} snapshot=${snapshot} showsBackground=${false} selection=${undefined} onSelect=${() => undefined} />` as VNode;
}
