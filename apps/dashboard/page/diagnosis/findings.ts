import { findingsAbout, type Finding, type ObjectRef } from '@wherry/diagnosis';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { linkTo } from '../state/address.ts';
import { useKinds } from '../state/discovery.ts';
import { pathOfObject } from '../state/links.ts';
import { State } from '../ui/badge.ts';
import { useDiagnosis, type Diagnosis } from './use-diagnosis.ts';

/** Maximum number of causes above the details of an object. */
const maxAboutObject = 3;

/** The causes of an object's problems, with their evidence and repairs. Shows nothing for a healthy object. */
export function ObjectFindings({
  object,
  isOpen,
}: {
  readonly object: ObjectRef;
  readonly isOpen: boolean;
}): VNode | null {
  const findings = findingsAbout(useDiagnosis(object.namespace).findings, object);
  if (findings.length === 0) return null;
  return html`<${Findings} findings=${findings} max=${maxAboutObject} isOpen=${isOpen} />`;
}

/** Shows that a diagnosis has no result yet. Without this note, a broken object would look healthy until then. */
export function DiagnosisProgress({ diagnosis }: { readonly diagnosis: Diagnosis }): VNode | null {
  const { isLoaded, error } = diagnosis;
  if (isLoaded) return null;
  if (error !== undefined) return html`<span class="tone-warning" title=${error.message}>The diagnosis failed</span>`;
  return html`<span class="muted" aria-busy="true">Checking …</span>`;
}

interface FindingsProps {
  readonly findings: readonly Finding[];
  readonly max: number;
  /** Whether evidence and repair are shown without a click. */
  readonly isOpen?: boolean;
}

/** One row for each cause. */
export function Findings({ findings, max, isOpen = false }: FindingsProps): VNode {
  return html`<section class="findings" aria-label="Diagnosis">
    <ul>${findings.slice(0, max).map((finding) => html`<${Row} key=${keyOf(finding)} finding=${finding} isOpen=${isOpen} />`)}</ul>
    ${findings.length > max && html`<p class="muted">and ${findings.length - max} more, which <code>wherry why</code> prints</p>`}
  </section>`;
}

function Row({ finding, isOpen }: { readonly finding: Finding; readonly isOpen: boolean }): VNode {
  const { reason, cause, chain, evidence, repair } = finding;
  const namespace = chain[0]?.namespace;
  return html`<li class="finding">
    <p class="finding-head">
      <${State} text=${reason} tone="bad" />
      <span>${chain.map((ref, index) => html`${index > 0 && ' › '}<${ObjectLink} object=${ref} />`)}</span>
      ${namespace !== undefined && html`<span class="muted">in ${namespace}</span>`}
    </p>
    <p>${cause}</p>
    <details open=${isOpen}>
      <summary>Evidence and repair</summary>
      <ul>${evidence.map((line) => html`<li>${line}</li>`)}</ul>
      <pre><code>${repair}</code></pre>
    </details>
  </li>`;
}

/** Links to the details of an object of which only the kind's name is known. */
export function ObjectLink({ object: { kind, namespace, name } }: { readonly object: ObjectRef }): VNode {
  const type = useKinds().kinds.find((one) => one.kind === kind);
  if (type === undefined) return html`<span>${kind} ${name}</span>`;
  const path = pathOfObject({ ...type, namespace: type.namespaced ? namespace : undefined, name });
  return html`<a href=${linkTo(path)}>${kind} ${name}</a>`;
}

function keyOf({ reason, chain }: Finding): string {
  return JSON.stringify([reason, chain]);
}
