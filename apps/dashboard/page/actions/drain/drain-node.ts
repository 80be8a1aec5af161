import type { Pod } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { ErrorNotice, Loading } from '../../ui/notice.ts';
import { ActionDialog } from '../action-dialog.ts';
import type { ActionProps } from '../action-props.ts';
import { setUnschedulable } from './cordon.ts';
import { drain, type EvictionProgress, type EvictionState } from './drain.ts';
import { type DrainPlan, drainFlags, planDrain } from './drain-plan.ts';
import { evictPod, podsOnNode } from './evict-pod.ts';
import { kubectlCommand } from '../kubectl-command.ts';

const roundMs = 2000;
/**
 * Number of attempts to evict the pods, which take half an hour. If a PodDisruptionBudget blocks an eviction for
 * longer, an administrator must solve the problem.
 */
const maxRounds = 900;

export function DrainNode({ target, onClose }: ActionProps): VNode {
  const { name } = target;
  const [plan, setPlan] = useState<DrainPlan>();
  const [isAccepted, setAccepted] = useState(false);
  const [error, setError] = useState<Error>();
  const [progress, setProgress] = useState<readonly EvictionProgress[]>();
  const closed = useRef(new AbortController());
  useEffect(() => {
    podsOnNode(name).then((pods) => setPlan(planDrain(pods)), setError);
    return () => closed.current.abort();
  }, []);
  const hasLosses = plan !== undefined && plan.losesData.length + plan.losesPod.length > 0;
  const run = async (): Promise<string> => {
    await setUnschedulable(target, true);
    let last: readonly EvictionProgress[] = [];
    await drain({
      pods: plan?.evict ?? [],
      evict: evictPod,
      listUids: async () => new Set((await podsOnNode(name)).map(({ metadata }) => metadata.uid ?? '')),
      onProgress: (latest) => setProgress((last = [...latest])),
      pause: () => new Promise((resolve) => setTimeout(resolve, roundMs)),
      signal: closed.current.signal,
      maxRounds,
    });
    const left = last.filter(({ state }) => state !== 'gone').length;
    if (left > 0) throw new Error(`${left} pods are still on the node.`);
    return `${name} is drained.`;
  };
  return html`<${ActionDialog}
    title=${`Drain ${name}`} confirm="Drain" run=${run} onClose=${onClose}
    command=${kubectlCommand(['drain', name, ...(plan === undefined ? [] : drainFlags(plan))])}
    isDangerous=${hasLosses} isReady=${plan !== undefined && (!hasLosses || isAccepted)}
  >
    ${error && html`<${ErrorNotice} error=${error} />`}
    ${!plan && !error && html`<${Loading} />`}
    ${plan && !progress && describePlan(plan)}
    ${
      hasLosses &&
      !progress &&
      html`<label class="choice">
        <input
          type="checkbox" checked=${isAccepted}
          onChange=${(event: { currentTarget: HTMLInputElement }) => setAccepted(event.currentTarget.checked)}
        />
        <span>Evict these pods too</span>
      </label>`
    }
    ${progress && describeProgress(progress)}
  <//>`;
}

function describePlan({ evict, stay, losesData, losesPod }: DrainPlan): VNode {
  return html`
    <p>
      The node gets no new pods, and ${count(evict)} evicted. Controllers start them on other nodes. Disruption budgets are
      respected.
    </p>
    ${stay.length > 0 && html`<p class="muted">Pods of DaemonSets stay: ${names(stay)}</p>`}
    ${losesPod.length > 0 && html`<p>Nothing starts these pods again: <b>${names(losesPod)}</b></p>`}
    ${losesData.length > 0 && html`<p>These pods lose the data in their emptyDir volumes: <b>${names(losesData)}</b></p>`}
  `;
}

const stateTexts: Readonly<Record<EvictionState, string>> = {
  waiting: 'is next',
  blocked: 'waits for its disruption budget',
  leaving: 'is stopping',
  gone: 'is gone',
  failed: 'could not be evicted',
};

function describeProgress(progress: readonly EvictionProgress[]): VNode {
  const open = progress.filter(({ state }) => state !== 'gone');
  const gone = progress.length - open.length;
  return html`
    <label class="field">
      <span role="status">${gone} of ${progress.length} pods are gone</span>
      <progress max=${progress.length} value=${gone}></progress>
    </label>
    <ul class="drain-progress">
      ${open.map(
        ({ pod, state, message }) =>
          html`<li key=${pod.metadata.uid}><b>${names([pod])}</b> ${stateTexts[state]} <small>${message}</small></li>`,
      )}
    </ul>
  `;
}

function count(pods: readonly Pod[]): string {
  return pods.length === 1 ? '1 pod is' : `${pods.length} pods are`;
}

const maxNames = 10;

function names(pods: readonly Pod[]): string {
  const shown = pods.slice(0, maxNames).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  return pods.length > maxNames ? `${shown.join(', ')} and ${pods.length - maxNames} more` : shown.join(', ');
}
