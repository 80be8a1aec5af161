import type { Node, PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import {
  formatStorage,
  localPathNodeOf,
  readNodeFolders,
  usedVolumesOf,
  type NodeFolder,
} from '@wherry/api/volume-usage';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { isAllowed } from '../client/access.ts';
import { listObjects } from '../client/objects.ts';
import { describeError, request } from '../client/request.ts';
import type { KubeObject } from '../client/resource.ts';
import { pause } from '../client/watch.ts';
import { useCollection } from '../state/collection.ts';
import { useMoment } from '../state/moment.ts';
import { SectionTable } from './section-table.ts';

type Row = readonly [label: string, value: string];

const refreshMs = 15_000;
const nodeTimeoutMs = 10_000;
const core = { group: '', version: 'v1' };

/** The disk usage of a PersistentVolume or a bound claim. The usage at a past moment is not known. */
export function VolumeUsage({ object }: { readonly object: KubeObject }): VNode | null {
  const name = useMoment() === undefined ? volumeNameOf(object) : undefined;
  const { items } = useCollection<Row[]>(
    name && JSON.stringify(['volume usage', name]),
    () => '',
    async (sink, signal) => {
      while (name !== undefined && !signal.aborted) {
        const rows = await readRows(name, signal).catch((error: Error) => unknownBecause(describeError(error)));
        if (signal.aborted) return;
        sink.replace([rows]);
        do await pause(refreshMs, signal);
        while (document.hidden && !signal.aborted);
      }
    },
  );
  const [rows] = items;
  return rows === undefined ? null : html`<${SectionTable} title="Disk usage" columns=${[]} rows=${rows} />`;
}

function volumeNameOf(object: KubeObject): string | undefined {
  if (object.apiVersion !== 'v1') return undefined;
  if (object.kind === 'PersistentVolume') return object.metadata.name;
  if (object.kind !== 'PersistentVolumeClaim') return undefined;
  const { spec, status } = object as KubeObject & PersistentVolumeClaim;
  return status?.phase === 'Bound' ? spec.volumeName : undefined;
}

async function readRows(name: string, signal: AbortSignal): Promise<Row[]> {
  // Each denied request would be an error in the browser's console.
  if (!(await isAllowed({ verb: 'get', group: '', resource: 'nodes', subresource: 'proxy' })))
    return unknownBecause('you may not get nodes/proxy');
  const path = `/api/v1/persistentvolumes/${encodeURIComponent(name)}`;
  const volume = await request<PersistentVolume>('GET', path, { signal });
  const owner = localPathNodeOf(volume);
  const { items: nodes } = await listObjects<KubeObject & Node>({ ...core, plural: 'nodes' }, { signal });
  const { folders, unread } = await readNodeFolders(
    nodes.filter(({ metadata }) => owner === undefined || metadata.name === owner),
    (nodePath) => request('GET', nodePath, { signal: AbortSignal.any([signal, AbortSignal.timeout(nodeTimeoutMs)]) }),
  );
  const [used] = usedVolumesOf([volume], folders);
  return used ? rowsOf(used.folder) : unknownBecause(unread[0]?.reason ?? 'no node measures this volume');
}

function rowsOf({ isMissing, usedBytes, countTime, availableBytes = 0, freeBytes }: NodeFolder): Row[] {
  if (freeBytes === undefined) return unknownBecause(isMissing ? 'the folder is missing' : 'the disk does not respond');
  const rows: Row[] = [];
  if (usedBytes === undefined) rows.push(...unknownBecause('the files have not been counted'));
  else rows.push([countTime === undefined ? 'Used in the file system' : 'Used', formatStorage(usedBytes)]);
  if (availableBytes < freeBytes) rows.push(['Free in the volume', formatStorage(availableBytes)]);
  rows.push(['Free on the disk', formatStorage(freeBytes)]);
  if (countTime !== undefined) rows.push(['Counted', new Date(countTime).toLocaleString()]);
  return rows;
}

function unknownBecause(reason: string): Row[] {
  return [['Used', `Unknown: ${reason}`]];
}
