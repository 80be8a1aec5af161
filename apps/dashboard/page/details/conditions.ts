import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import { State } from '../ui/badge.ts';
import { Age } from '../ui/time.ts';
import type { Tone } from '../ui/tone.ts';

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

/** Matches condition types that report a problem if their status is True, such as MemoryPressure. */
const isProblem = /(Pressure|Unavailable|Failure|Failed|Problem|Degraded|Stalled|Terminating)$/;

export function Conditions({ object }: { readonly object: KubeObject }): VNode | null {
  const { conditions = [] } = (object['status'] ?? {}) as { conditions?: readonly Condition[] };
  if (conditions.length === 0) return null;
  return html`<section>
    <h2>Conditions</h2>
    <ul class="conditions">
      ${conditions.map(
        (condition) => html`<li key=${condition.type}>
          <${State} text=${condition.type} tone=${toneOfCondition(condition)} />
          <span>${statusText(condition)}</span>
          <span class="muted">${toneOfCondition(condition) !== 'good' && (condition.message || condition.reason)}</span>
          <span class="muted"><${Age} time=${condition.lastTransitionTime} /></span>
        </li>`,
      )}
    </ul>
  </section>`;
}

export function toneOfCondition({ type, status, reason }: Pick<Condition, 'type' | 'status' | 'reason'>): Tone {
  if (status === 'Unknown') return 'warning';
  // Both values of these conditions are normal.
  if (type === 'Unused' || type === 'ScaledToZero') return 'neutral';
  // Pods of a completed job are not ready, and need not be.
  if (reason === 'PodCompleted') return 'neutral';
  // A pod has no sandbox before it starts and after it has finished.
  if (type === 'PodReadyToStartContainers' && status === 'False') return 'neutral';
  return (status === 'True') === isProblem.test(type) ? 'bad' : 'good';
}

function statusText({ status }: Condition): string {
  if (status === 'True') return 'Yes';
  if (status === 'False') return 'No';
  return 'Unknown';
}
