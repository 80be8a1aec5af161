import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { describeError } from '../../client/request.ts';
import { linkTo } from '../../state/address.ts';
import { playground } from './playground.ts';

type Action = 'addPod' | 'deletePod' | 'update' | 'remove';

const actions: readonly (readonly [Action, string, string])[] = [
  ['addPod', 'Add a pod', 'The Deployment wants one pod more'],
  ['deletePod', 'Delete a pod', 'As if it had failed. A controller replaces it'],
  ['update', 'New version', 'Replaces all pods, one after the other'],
  ['remove', 'Remove all', 'Deletes the namespace with everything in it'],
];

/** Buttons that start and change a small application, so that the picture has messages to show in an idle cluster. */
export function PlaygroundPanel(): VNode {
  const [namespace, setNamespace] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string>();
  const run = async (action: () => Promise<string | undefined>): Promise<void> => {
    setBusy(true);
    setProblem(undefined);
    try {
      setNamespace(await action());
    } catch (error) {
      setProblem(describeError(error as Error));
    }
    setBusy(false);
  };
  useEffect(() => void run(() => playground.find()), []);
  const act = (name: Action, of: string) => (): void =>
    void run(async () => {
      await playground[name](of);
      return name === 'remove' ? undefined : of;
    });
  return html`<div class="playground">
    ${
      namespace === undefined
        ? html`<p>See it for yourself: start a small application, and follow the messages.</p>
            <div class="tour-buttons"><button class="primary" disabled=${isBusy} onClick=${() => void run(() => playground.start())}>
              Start three pods</button><a href=${linkTo('/tour')}>Take the tour</a></div>`
        : html`<p>Your application runs. What happens if you …</p>
            <div class="tour-buttons">${actions.map(
              ([name, text, title]) =>
                html`<button disabled=${isBusy} title=${title} onClick=${act(name, namespace)}>${text}</button>`,
            )}</div>`
    }
    ${problem === undefined ? null : html`<p class="picture-problem" role="alert">${problem}</p>`}
  </div>` as VNode;
}
