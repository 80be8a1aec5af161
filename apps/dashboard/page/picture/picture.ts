import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { setQuery, useAddress } from '../state/address.ts';
import { PlaygroundPanel } from './playground/playground-panel.ts';
import { thisCluster } from './source/this-cluster.ts';
import { StoryPanel } from './story/story-panel.ts';
import { Application, ViewSwitch, type PictureView } from './view-switch.ts';
import { Controls } from './view/controls.ts';
import { Faults } from './view/faults.ts';
import { Narration } from './view/feed.ts';
import { Legend } from './view/legend.ts';
import { ComponentPanel } from './view/panel.ts';
import type { Selection } from './view/selection.ts';
import { Stage } from './view/stage.ts';
import { useKeys } from './view/use-keys.ts';
import { usePicture, useRefresh, type LivePicture } from './view/use-picture.ts';
import { useSnapshot } from './view/use-snapshot.ts';

const introductions: Readonly<Record<PictureView, string>> = {
  cluster: 'Every change in your cluster goes through the API server. Watch the messages travel.',
  application: 'A request reaches a pod through an Ingress or a Service. Click a Service to see its rules.',
};

/** The live picture, with a view of the cluster and a view of the applications in it. */
export function Picture(): VNode {
  const picture = usePicture();
  const { query } = useAddress();
  const view = query['view'] === 'application' ? 'application' : 'cluster';
  const choose = (next: PictureView): void => setQuery({ view: next === 'cluster' ? undefined : next });
  return html`<section class="picture live-picture" aria-label="Live picture of the cluster">
    <header><h1>Live picture</h1><p>${introductions[view]}</p></header>
    <${ViewSwitch} view=${view} onChange=${choose} />
    ${view === 'cluster' ? html`<${Cluster} picture=${picture} />` : html`<${Application} picture=${picture} namespace=${query['namespace']} />`}
  </section>` as VNode;
}

/** Shows the components of the cluster, and the messages between them while they travel. */
function Cluster({ picture }: { readonly picture: LivePicture }): VNode {
  const { model, clock, problem } = picture;
  const [selection, select] = useState<Selection>();
  const [showsBackground, showBackground] = useState(true);
  const refresh = useRefresh(picture);
  const { player, timeline } = model;
  const snapshot = useSnapshot(picture);
  useKeys({
    Escape: () => select(undefined),
    ' ': () => {
      player.isPaused = !player.isPaused;
      refresh();
    },
  });
  if (picture.isForbidden) return html`<p class="picture-problem" role="alert">${problem}</p>`;
  const summaries = model.connections.summarize(player.time);
  const common = { timeline, time: player.time, onSelect: select };
  return html`${problem === undefined ? null : html`<p class="picture-problem" role="alert">${problem}</p>`}
    <div class="picture-columns">
      <div class="picture-main">
        <${Stage} model=${model} snapshot=${snapshot} showsBackground=${showsBackground} selection=${selection} onSelect=${select} />
        <${Controls} player=${player} timeline=${timeline} now=${clock.now()} showsBackground=${showsBackground}
          onBackground=${showBackground} onChange=${refresh} />
        <${Legend} hasConnections=${!model.connections.isEmpty} />
      </div>
      <aside class=${selection === undefined ? 'picture-panel overall' : 'picture-panel'}>
        ${
          selection === undefined
            ? html`<${Narration} headlines=${snapshot.headlines} summaries=${summaries} onSelect=${select} />
              <${Faults} pods=${snapshot.pods} onSelect=${select} /><${PlaygroundPanel} />`
            : html`<button class="picture-close" onClick=${() => select(undefined)} title="Escape">Close</button>`
        }
        ${selection?.type === 'component' ? html`<${ComponentPanel} component=${selection.component} ...${common} />` : null}
        ${
          selection?.type === 'object'
            ? html`<${StoryPanel} object=${selection.object} log=${model.log} read=${thisCluster.read} onSelect=${select} />`
            : null
        }
      </aside>
    </div>` as VNode;
}
