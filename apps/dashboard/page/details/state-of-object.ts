import { nameSelector } from '@wherry/apimachinery';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import { useTable } from '../state/live-table.ts';
import { useKinds } from '../state/discovery.ts';
import { State } from '../ui/badge.ts';
import { isFinished, toneOfCount, toneOfStatus } from '../ui/tone.ts';

/** The state that `kubectl get` shows for an object. The server computes it, so it is the same as in the list. */
export function StateOfObject({ object }: { readonly object: KubeObject }): VNode | null {
  const { namespace, name } = object.metadata;
  const [group, version] = splitVersion(object.apiVersion ?? '');
  const kind = useKinds().kinds.find((one) => one.group === group && one.kind === object.kind);
  const { columns, items } = useTable(kind && { ...kind, version }, {
    namespace,
    fieldSelector: nameSelector(name),
  });
  const cellOf = (title: string): string | undefined => {
    const value = items[0]?.cells[columns.findIndex((column) => column.name === title)];
    return value === undefined || value === null ? undefined : String(value);
  };
  const state = cellOf('Status') ?? cellOf('Phase');
  const ready = cellOf('Ready');
  const runningTone = toneOfCount(ready ?? '') === 'neutral' ? 'good' : 'warning';
  const readyTone = isFinished(state) ? 'neutral' : runningTone;
  return html`${state && html`<${State} text=${state} tone=${toneOfStatus(state, ready)} />`}
    ${ready?.includes('/') && html`<${State} text=${`${ready} ready`} tone=${readyTone} />`}`;
}

function splitVersion(apiVersion: string): readonly [group: string, version: string] {
  const [first = '', second] = apiVersion.split('/');
  return second === undefined ? ['', first] : [first, second];
}
