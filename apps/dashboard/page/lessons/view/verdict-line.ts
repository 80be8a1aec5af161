import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { plainTextOf } from '../format/lesson.ts';
import type { Verdict } from '../run/check.ts';
import { fillIn } from '../run/set-up.ts';

interface Props {
  readonly verdict: Verdict | undefined;
  readonly namespace: string;
}

export function VerdictLine({ verdict, namespace }: Props): VNode {
  if (verdict === undefined) return html`<p role="status" class="verdict"></p>`;
  const { unmet, problem } = verdict;
  if (unmet === undefined) return html`<p role="status" class="verdict verdict-done"><b>Done.</b></p>`;
  const goal = fillIn(plainTextOf(unmet.label), namespace);
  return html`<p role="status" class="verdict"><b>Not yet.</b> ${problem ?? (goal && `Goal: ${goal}`)}</p>`;
}
