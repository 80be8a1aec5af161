import { refOf, withUniqueKind } from '@wherry/diagnosis';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useRef } from 'preact/hooks';
import { ActionMenu } from '../actions/index.ts';
import type { KubeObject, ObjectRef } from '../client/resource.ts';
import { DiagnosisProgress, ObjectFindings } from '../diagnosis/findings.ts';
import { ManagedBy } from '../diagnosis/manager-notices.ts';
import { useDiagnosis } from '../diagnosis/use-diagnosis.ts';
import { titleOfKind } from '../objects/kind-title.ts';
import { WhatIfButton } from '../rehearsal/what-if.ts';
import { linkTo, setQuery, useAddress } from '../state/address.ts';
import { findKind, useKinds } from '../state/discovery.ts';
import { pathOfKind, resourceOf } from '../state/links.ts';
import { useObject } from '../state/live-list.ts';
import { EmptyState, ErrorNotice, Loading } from '../ui/notice.ts';
import { Lazy } from '../ui/lazy.ts';
import { Tabs } from '../ui/tabs.ts';
import { Age } from '../ui/time.ts';
import { useTitle } from '../ui/title.ts';
import type { Params } from '../view.ts';
import { parts } from './parts.ts';
import { StateOfObject } from './state-of-object.ts';
import { Summary } from './summary.ts';

/** The details of an object of any kind: a summary, and further tabs, such as the logs of a pod and the YAML editor. */
export function ObjectDetails({ params }: { readonly params: Params }): VNode {
  const { namespace = '-', name = '' } = params;
  const ref: ObjectRef = { ...resourceOf(params), namespace: namespace === '-' ? undefined : namespace, name };
  const { object, isLoaded, error } = useObject(ref);
  // A deleted object stays on the page, because it may be what the user wants to understand.
  const last = useRef<KubeObject | undefined>(undefined);
  if (object !== undefined) last.current = object;
  const { tab } = useAddress().query;
  useTitle(name);
  if (last.current === undefined) {
    if (error !== undefined) return html`<${ErrorNotice} error=${error} />`;
    if (!isLoaded) return html`<${Loading} />`;
    const back = html`<a href=${linkTo(pathOfKind(ref))}>Show all ${ref.plural}</a>`;
    return html`<${EmptyState} title=${`${name} does not exist`}>${back}<//>`;
  }
  const isDeleted = isLoaded && object === undefined;
  return html`<${Head} target=${ref} object=${last.current} isDeleted=${isDeleted} />
    ${
      isDeleted &&
      html`<div class="notice notice-warning" role="status"><p><strong>This object has been deleted.</strong> The page shows its last state.</p></div>`
    }
    ${!isDeleted && html`<${ObjectFindings} object=${refOf(withUniqueKind(last.current))} isOpen=${tab === undefined} />`}
    <${Content} target=${ref} object=${last.current} />`;
}

interface HeadProps {
  readonly target: ObjectRef;
  readonly object: KubeObject;
  readonly isDeleted: boolean;
}

function Head({ target, object, isDeleted }: HeadProps): VNode {
  const title = titleOfKind(findKind(useKinds().kinds, target), target);
  const { namespace, creationTimestamp } = object.metadata;
  const diagnosis = useDiagnosis(target.namespace, !isDeleted);
  const isNode = target.group === '' && target.plural === 'nodes';
  return html`<header class="view-head">
    <div>
      <p class="breadcrumb">
        <a href=${linkTo(pathOfKind(target))}>${title}</a>${namespace !== undefined && html`<span>${namespace}</span>`}
      </p>
      <h1>${target.name}</h1>
      <p class="view-facts">
        <${StateOfObject} object=${object} /><span class="muted">created <${Age} time=${creationTimestamp} /> ago</span>
        <${ManagedBy} object=${object} />
        ${!isDeleted && html`<${DiagnosisProgress} diagnosis=${diagnosis} />`}
      </p>
    </div>
    ${!isDeleted && isNode && html`<${WhatIfButton} node=${target.name} />`}
    ${!isDeleted && html`<${ActionMenu} ...${target} />`}
  </header>`;
}

function Content({ target, object }: { readonly target: ObjectRef; readonly object: KubeObject }): VNode {
  const { tab = 'summary' } = useAddress().query;
  const available = parts.filter(({ isFor }) => isFor(target));
  const part = available.find(({ id }) => id === tab);
  const select = (id: string): void => setQuery({ tab: id === 'summary' ? undefined : id });
  return html`<${Tabs} tabs=${[{ id: 'summary', title: 'Summary' }, ...available]} selected=${part?.id ?? 'summary'} onSelect=${select} />
    ${part === undefined ? html`<${Summary} object=${object} />` : html`<${Lazy} key=${part.id} load=${part.load} ...${target} />`}`;
}
