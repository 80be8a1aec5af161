import { isDns1123Subdomain } from '@wherry/apimachinery';
import { shellWord } from '@wherry/basics';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isLocalPath, readClusterObjects } from '../../life-cycle/volume-moves/cluster-objects.ts';
import { volumeRowsOf, type VolumeRow } from './volume-rows.ts';

/** Returns the text below the table of `volume list`. */
export function listAdvice(rows: readonly VolumeRow[]): string {
  const old = rows.filter(({ status }) => status === 'Old' || status === 'Stale');
  const lastCopies = old.filter(({ mayBeLastCopy }) => mayBeLastCopy);
  const refused = new Set(lastCopies.map(claimOf));
  const unneeded = old.filter((row) => !refused.has(claimOf(row)));
  return [
    mismatchAdvice(rows),
    section(
      'These imports are unfinished. If the command has ended, run it again as root:',
      rows.filter(({ status }) => status === 'Importing'),
      (row) => `on ${row.node}: wherry volume import ${shellWord(row.importSource ?? '')} ${claimOf(row)}`,
    ),
    section(
      'Wherry does not back up these volumes. For a folder of a node, see "wherry volume import --help":',
      rows.filter(({ isNeverBackedUp }) => isNeverBackedUp),
      ({ namespace, claim }) => `${namespace}/${claim}`,
    ),
    section('These old folders may be the last copies of their data:', lastCopies, placeOf),
    section(
      'These old folders may have changes that their volumes lack:',
      unneeded.filter((row) => row.mayHaveLaterChanges),
      placeOf,
    ),
    section('To delete the old folders for good:', unneeded, (row) => `wherry volume prune ${claimOf(row)}`),
  ].join('');
}

/** Compares a restored store with the disks of the nodes. The restore is complete by then, so a failure is only a text. */
export async function restoredStoreAdvice(paths: ClusterPaths): Promise<string> {
  const later = 'To compare the store with the disks, run later: wherry volume list -A';
  try {
    await using client = openHostClient(paths);
    const { claims, volumes, disks } = await readClusterObjects(client);
    const rows = volumeRowsOf(claims, volumes, disks);
    const orphans = rows.filter(({ status }) => status === 'Orphaned');
    const unread = volumes.some(isLocalPath) ? disks.unread.map(({ node }) => node).join(', ') : '';
    return [
      mismatchAdvice(rows),
      section(
        'The store does not know these volumes. Their data is kept, and "wherry volume list -A" shows it:',
        orphans,
        placeOf,
      ),
      unread && `\nThe folders on ${unread} are unknown. ${later}\n`,
    ].join('');
  } catch (error) {
    return `\nThe volumes were not checked: ${(error as Error).message}. ${later}\n`;
  }
}

function mismatchAdvice(rows: readonly VolumeRow[]): string {
  const bound = new Set(rows.filter(({ request }) => request !== undefined).map(({ volume }) => volume));
  const withStatus = (status: string): VolumeRow[] =>
    rows.filter((row) => row.status === status && bound.has(row.volume));
  const newest = withStatus('Newest');
  const lost = withStatus('Missing').filter((row) => !newest.some(({ volume }) => volume === row.volume));
  const why = (row: VolumeRow): string => `wherry why pvc ${claimOf(row)}`;
  return [
    section(
      'The newest data of these claims is on another node. To use it:',
      newest,
      (row) => `wherry volume move ${claimOf(row)} --to ${row.node}`,
    ),
    section('These claims have data on two nodes. To choose one:', withStatus('Diverged'), why),
    section('The folders of these claims are missing. To find their data:', lost, why),
  ].join('');
}

function section(title: string, rows: readonly VolumeRow[], lineOf: (row: VolumeRow) => string): string {
  // The names come from files on the nodes, so they could look like options.
  const isName = (text: string): boolean => isDns1123Subdomain(text).length === 0;
  const named = rows.filter(({ claim, namespace }) => isName(claim) && isName(namespace));
  const lines = new Set(named.map((row) => `  ${lineOf(row)}\n`));
  return lines.size === 0 ? '' : `\n${title}\n${[...lines].join('')}`;
}

function claimOf({ claim, namespace }: VolumeRow): string {
  return `${claim} -n ${namespace}`;
}

function placeOf({ namespace, claim, node }: VolumeRow): string {
  return `${namespace}/${claim} on ${node}`;
}
