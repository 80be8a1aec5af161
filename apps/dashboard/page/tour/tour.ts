import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { describeError } from '../client/request.ts';
import { SourceLink } from '../picture/code/source-link.ts';
import { travelMs } from '../picture/model/flight-times.ts';
import { focusOn } from '../picture/model/snapshot.ts';
import { closeSandbox, openSandbox, removeForgotten } from '../picture/source/sandbox.ts';
import { formatDuration } from '../picture/view/format-time.ts';
import { Stage } from '../picture/view/stage.ts';
import { usePicture, useRefresh, type LivePicture } from '../picture/view/use-picture.ts';
import { useSnapshot } from '../picture/view/use-snapshot.ts';
import { linkTo } from '../state/address.ts';
import { recordTour } from './record-tour.ts';
import { reportsReadyPod, type ShownStep } from './steps.ts';
import { TourObjects } from './tour-objects.ts';

type State =
  | { readonly phase: 'intro' }
  | { readonly phase: 'running'; readonly namespace: string }
  | {
      readonly phase: 'steps';
      readonly namespace: string;
      readonly steps: readonly ShownStep[];
      readonly index: number;
    }
  | { readonly phase: 'end'; readonly steps: readonly ShownStep[] }
  | { readonly phase: 'failed'; readonly message: string };

const lesson = 'tour';
/** Speed of the messages in the tour, compared with the normal speed. It leaves enough time to read their labels. */
const speed = 0.3;

/** The view with the guided tour. It creates a real Deployment, and shows the resulting messages one by one. */
export function Tour(): VNode {
  const picture = usePicture();
  const refresh = useRefresh(picture);
  const { model, problem } = picture;
  const [state, setState] = useState<State>({ phase: 'intro' });
  const [leave] = useState(() => new AbortController());
  useEffect(() => () => leave.abort(), []);
  const namespace = 'namespace' in state ? state.namespace : undefined;
  useEffect(() => {
    // The namespace is also deleted when somebody leaves the tour before its end.
    if (namespace !== undefined) return () => void closeSandbox(namespace).catch(() => undefined);
    return undefined;
  }, [namespace]);
  const show = (steps: readonly ShownStep[], index: number, of: string): void => {
    play(picture, steps[index]!);
    setState({ phase: 'steps', namespace: of, steps, index });
    refresh();
  };
  const start = async (): Promise<void> => {
    try {
      await removeForgotten();
      const created = await openSandbox(lesson);
      setState({ phase: 'running', namespace: created });
      show(await recordTour(picture, created, leave.signal), 0, created);
    } catch (error) {
      setState({ phase: 'failed', message: describeError(error as Error) });
    }
  };
  const end = (): void => {
    if (state.phase === 'steps') setState({ phase: 'end', steps: state.steps });
    model.player.goLive(picture.clock.now());
  };
  return html`<section class="picture lesson tour" aria-label="Guided tour">
    <header><h1>How a pod is born</h1><p>A guided tour with a real Deployment on your cluster, one message at a time.</p></header>
    ${problem === undefined ? null : html`<p class="picture-problem" role="alert">${problem}</p>`}
    <div class="picture-columns" hidden=${picture.isForbidden}>
      <${Scene} picture=${picture} steps=${state.phase === 'steps' ? state.steps.slice(0, state.index + 1) : []} />
      <aside class="picture-panel" aria-live="polite">
        ${
          state.phase === 'steps'
            ? html`<${Step} steps=${state.steps} index=${state.index} onShow=${(index: number) => show(state.steps, index, state.namespace)} onEnd=${end} />`
            : html`<${Around} state=${state} isConnected=${model.apiservers.length > 0} onStart=${() => void start()} />`
        }
      </aside>
    </div>
  </section>` as VNode;
}

/** Draws the components and the objects. `steps` ends with the current step, and is empty before and after the tour. */
function Scene({ picture, steps }: { picture: LivePicture; steps: readonly ShownStep[] }): VNode {
  const { model } = picture;
  const earlier = steps.map(({ flight }) => flight);
  const shown = earlier.pop();
  // The slowed messages about the pod can arrive after those about the Service. No step may undo an earlier one.
  const snapshot = useSnapshot(picture, Math.max(model.player.time, ...earlier.map(({ arriveAt }) => arriveAt)));
  const arrived = shown !== undefined && model.player.time >= shown.arriveAt ? [...earlier, shown] : earlier;
  return html`<div class="picture-main">
    <${Stage} model=${model} snapshot=${shown === undefined ? snapshot : focusOn(snapshot, shown)} showsBackground=${false}
      focus=${shown?.id} selection=${undefined} onSelect=${() => undefined} />
    ${shown !== undefined && html`<${TourObjects} messages=${arrived.map(({ message }) => message)} current=${shown.message} />`}
  </div>` as VNode;
}

/** Shows one message on its way, and stops when it has arrived. */
function play({ model: { player } }: LivePicture, { flight }: ShownStep): void {
  player.seek(flight.departAt - travelMs * 0.15);
  player.stopAt = flight.arriveAt;
  player.speed = speed;
  player.isPaused = false;
}

interface StepProps {
  readonly steps: readonly ShownStep[];
  readonly index: number;
  readonly onShow: (index: number) => void;
  readonly onEnd: () => void;
}

function Step({ steps, index, onShow, onEnd }: StepProps): VNode {
  const { title, text, source, excerpt } = steps[index]!;
  const isLast = index === steps.length - 1;
  const goOn = (): void => (isLast ? onEnd() : onShow(index + 1));
  return html`<div class="tour-step">
    <div class="tour-progress">
      <span>Step ${index + 1} of ${steps.length}</span>
      ${steps.map((_, each) => html`<i class=${each <= index ? 'done' : ''}></i>`)}
    </div>
    <h2>${title}</h2>
    <p>${text}</p>
    <p class="tour-source">The code that does it: <${SourceLink} path=${source} excerpt=${excerpt}>${excerpt.name}() in ${source.split('/').at(-1)}<//></p>
    <div class="tour-buttons">
      <button disabled=${index === 0} onClick=${() => onShow(index - 1)}>Back</button>
      <button onClick=${() => onShow(index)}>Show again</button>
      <button class="primary" onClick=${goOn}>${isLast ? 'Finish' : 'Next'}</button>
    </div>
  </div>` as VNode;
}

function Around({ state, isConnected, onStart }: { state: State; isConnected: boolean; onStart: () => void }): VNode {
  switch (state.phase) {
    case 'running':
      return html`<h2>Your program starts …</h2><p>The messages are being recorded. In a moment you see them one by one.</p>` as VNode;
    case 'end':
      return html`<h2>That is all</h2>
        <p>You have seen ${state.steps.length} messages. In reality, the pod was ready after
          <b> ${formatDuration(durationOf(state.steps))}</b>.</p>
        <p>No component gave another one an order. Each one watched the API server, saw what was missing, and did its part. That
          is why Kubernetes can lose any of them, and go on when it is back.</p>
        <p>The namespace of the tour and its objects are being removed.</p>
        <div class="tour-buttons"><a href=${linkTo('/lessons')}>Take a lesson</a><button onClick=${onStart}>Again</button></div>` as VNode;
    case 'failed':
      return html`<h2>The tour cannot go on</h2><p class="picture-problem" role="alert">${state.message}</p>
        <div class="tour-buttons"><button class="primary" onClick=${onStart}>Try again</button></div>` as VNode;
    default:
      return html`<h2>Follow a pod</h2>
        <p>You start a small program on this cluster, and follow it through all components: from your wish to a running pod. You see one
          message at a time, slowed down.</p>
        <p>It takes two minutes. Everything happens in a namespace of its own, which is removed at the end.</p>
        <div class="tour-buttons"><button class="primary" disabled=${!isConnected} onClick=${onStart}>Start the tour</button></div>` as VNode;
  }
}

function durationOf(steps: readonly ShownStep[]): number {
  const flights = steps.map(({ flight }) => flight);
  const ready = flights.find(reportsReadyPod) ?? flights.at(-1)!;
  return Date.parse(ready.message.time) - Date.parse(flights[0]!.message.time);
}
