import type { Node, PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import { formatStorage, readNodeFolders } from '@wherry/api/volume-usage';
import { StatusError } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics';
import { bool, type CommandSpec, type Invocation } from '@wherry/command-line';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { outputFlags, printableLine, printTable } from '../output.ts';
import { listAdvice } from './volume-advice.ts';
import { volumeRowsOf, type VolumeRow } from './volume-rows.ts';

const nodeTimeoutMs = 10_000;
/** The table shows the age of a count that is older. */
const recentMs = 300_000;
const columns = ['NAMESPACE', 'CLAIM', 'STATUS', 'NODE', 'REQUEST', 'USED', 'DISK FREE', 'BACKUP', 'PATH'];

export const volumeListCommand: CommandSpec = defineClusterCommand({
  name: 'list',
  aliases: ['ls'],
  summary: 'List the claims with their nodes, disk usage and last backups',
  usage: '[flags]',
  description: `List the claims with their nodes, disk usage and last backups.

The list also has the folders that take space although no claim uses them, such as those that a move has left behind.

To see more than the claims, you need permission to list persistentvolumes and nodes, and to get nodes/proxy. A missing
permission, or a node that does not respond, gives a warning.`,
  examples: `# List the volumes of the current namespace
wherry volume list

# List the volumes of all namespaces, with sizes in bytes
wherry volume list -A -o json`,
  flags: { ...outputFlags, 'all-namespaces': bool('List the volumes of all namespaces', false, { short: 'A' }) },
  needs: ['api'],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { session, io, flags, err } = invocation;
    const namespace = flags['all-namespaces'] ? undefined : await session.namespace();
    const rows = await readRows(invocation, namespace);
    if (rows.length === 0 && flags.output === '')
      return err(namespace === undefined ? 'No volumes found\n' : `No volumes found in ${namespace} namespace.\n`);
    const first = namespace === undefined ? 0 : 1;
    const cells = rows.map((row) => cellsOf(row, io.now().getTime()).slice(first));
    printTable(invocation, { columns: columns.slice(first), rows: cells, json: rows });
    if (flags.output === '') err(listAdvice(rows));
  },
});

async function readRows(
  { session, io, err }: Pick<Invocation, 'session' | 'io' | 'err'>,
  namespace: string | undefined,
): Promise<VolumeRow[]> {
  const client = await session.client();
  const warn = (text: string): void => err(`Warning: ${printableLine(text)}\n`);
  const get = <T>(path: string, timeoutMs = session.timeoutMs): Promise<T> =>
    client.request<T>({ method: 'GET', path, timeoutMs, signal: io.signal });
  const list = async <T>(path: string): Promise<T[]> => (await get<{ items: T[] }>(`/api/v1/${path}`)).items;
  const listIfAllowed = <T>(plural: string): Promise<T[] | undefined> =>
    list<T>(plural).catch((error: unknown) => {
      if (!(error instanceof StatusError) || error.code !== 403) throw error;
      warn(`the usage is unknown: you may not list ${plural}`);
      return undefined;
    });

  const scope = namespace === undefined ? '' : `namespaces/${encodeURIComponent(namespace)}/`;
  const claims = await list<PersistentVolumeClaim>(`${scope}persistentvolumeclaims`);
  const nodes = (await listIfAllowed<Node>('nodes')) ?? [];
  const disks = await readNodeFolders(nodes, (path) => get(path, nodeTimeoutMs));
  // The volumes are read last, so that the folder of a new volume does not look orphaned.
  const volumes = await listIfAllowed<PersistentVolume>('persistentvolumes');
  if (volumes === undefined) return volumeRowsOf(claims, [], { folders: [], read: [], unread: [] });
  for (const [reason, group] of Map.groupBy(disks.unread, (one) => one.reason))
    warn(`the usage on ${group.map(({ node }) => node).join(', ')} is unknown: ${reason}`);
  return volumeRowsOf(claims, volumes, disks).filter((row) => namespace === undefined || row.namespace === namespace);
}

function cellsOf(row: VolumeRow, nowMs: number): string[] {
  const { namespace, claim, status, node, request, freeBytes, lastBackupTime, path } = row;
  const free = freeBytes === undefined ? undefined : formatStorage(freeBytes);
  const backup = lastBackupTime === null ? '<none>' : formatAge(lastBackupTime, nowMs);
  return [namespace, claim, status, node, request, formatUsed(row, nowMs), free, backup, path].map(
    (cell) => cell || '-',
  );
}

function formatUsed({ usedBytes, countTime, freeBytes }: VolumeRow, nowMs: number): string | undefined {
  if (usedBytes === undefined) return freeBytes === undefined ? undefined : '<not counted>';
  const used = formatStorage(usedBytes);
  if (countTime === undefined) return `${used} (file system)`;
  return nowMs - Date.parse(countTime) > recentMs ? `${used} (${formatAge(countTime, nowMs)})` : used;
}

function formatAge(time: string | undefined, nowMs: number): string | undefined {
  const ageMs = nowMs - Date.parse(time ?? '');
  return Number.isNaN(ageMs) ? undefined : `${humanDuration(Math.max(0, ageMs))} ago`;
}
