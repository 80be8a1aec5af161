import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject, ObjectRef, ResourceRef } from '../client/resource.ts';
import type { TableRow } from '../client/table.ts';
import { linkTo } from '../state/address.ts';
import { findKind, useKinds } from '../state/discovery.ts';
import { pathOfKind, pathOfObject } from '../state/links.ts';
import { useTable } from '../state/live-table.ts';
import { titleOfKind } from '../objects/kind-title.ts';
import { State } from '../ui/badge.ts';
import { toneOfStatus } from '../ui/tone.ts';
import { relationsOf, type Relation } from './related.ts';

/** Maximum number of related objects that are shown for a kind. A link leads to the others. */
const maxShown = 8;

/** Shows the owners of an object, and other related objects, such as the pods that the object owns. */
export function RelatedObjects({ object }: { readonly object: KubeObject }): VNode {
  const { kinds } = useKinds();
  const owners = (object.metadata.ownerReferences ?? []).flatMap(({ apiVersion, kind, name }) => {
    const group = apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
    const found = kinds.find((one) => one.group === group && one.kind === kind);
    if (found === undefined) return [];
    return [
      {
        title: 'Owned by',
        ref: { ...found, namespace: found.namespaced ? object.metadata.namespace : undefined, name },
      },
    ];
  });
  return html`<section class="related" aria-label="Related objects">
    ${[...owners, ...relationsOf(object)].map(
      (relation) => html`<${RelationEntry} key=${keyOf(relation)} relation=${relation} />`,
    )}
  </section>`;
}

function keyOf(relation: Relation): string {
  return 'ref' in relation
    ? `${relation.title} ${pathOfObject(relation.ref)}`
    : `${relation.title} ${pathOfKind(relation.resource)}`;
}

function RelationEntry({ relation }: { readonly relation: Relation }): VNode | null {
  const isSelection = 'resource' in relation;
  const listed = isSelection ? relation : undefined;
  const { items } = useTable(listed?.resource, listed?.selection ?? {});
  if (!isSelection) return html`<${RelatedLink} title=${relation.title} refOfObject=${relation.ref} />`;
  const { title, resource, selection, ownerUid } = relation;
  const rows = items.filter(({ object }) => isOwned(object, ownerUid));
  const all = linkTo(pathOfKind(resource), { namespace: selection.namespace, labels: selection.labelSelector });
  return html`${rows.slice(0, maxShown).map(({ object, cells }) => {
    const ref = { ...resource, namespace: object.metadata.namespace, name: object.metadata.name ?? '' };
    return html`<${RelatedLink} key=${object.metadata.uid} title=${title} refOfObject=${ref} state=${stateOf(resource, cells)} />`;
  })}
  ${rows.length > maxShown && html`<p><a href=${all}>${rows.length - maxShown} more</a></p>`}`;
}

function isOwned({ metadata }: KubeObject, ownerUid: string | undefined): boolean {
  return ownerUid === undefined || (metadata.ownerReferences ?? []).some(({ uid }) => uid === ownerUid);
}

/** Returns the status of a pod, from the columns Ready and Status of its table row. Returns undefined for other kinds. */
function stateOf({ plural }: ResourceRef, cells: TableRow['cells']): VNode | undefined {
  const ready = String(cells[1]);
  const status = String(cells[2]);
  return plural === 'pods'
    ? html`<${State} text=${`${status}, ${ready} ready`} tone=${toneOfStatus(status, ready)} />`
    : undefined;
}

interface RelatedLinkProps {
  readonly title: string;
  readonly refOfObject: ObjectRef;
  readonly state?: VNode;
}

function RelatedLink({ title, refOfObject, state }: RelatedLinkProps): VNode {
  const kind = findKind(useKinds().kinds, refOfObject);
  const name = kind?.kind ?? titleOfKind(undefined, refOfObject);
  return html`<a class="related-link" href=${linkTo(pathOfObject(refOfObject))}>
    <span class="muted">${title} ${name}</span>
    <span class="name">${refOfObject.name}</span>
    ${state}
  </a>`;
}
