import { existsSync } from 'node:fs';
import {
  persistentVolumeClaims,
  persistentVolumes,
  type Pod,
  pods,
  sharedVolumes,
  volumeAnnotations,
  type VolumeRecord,
} from '@wherry/api';
import { shellWord } from '@wherry/basics';
import { isStatusReason } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { isExportedVolume } from '../../host/files/exported-volumes.ts';
import { describeVolume, isClaimDirectory, listLocalVolumes } from '../../host/files/local-volumes.ts';
import { findCompleteHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { type BackupManifest, volumeEntry } from '../../store/backups/archive.ts';
import { selectByClaim } from './choose-volumes.ts';

const apiTimeoutMs = 20_000;

/** A directory of this host, and the entry of the backup that it gets. */
export interface Target extends VolumeRecord {
  entry: string;
}

/** The place at which the pods of a claim find their data. */
interface Place {
  /** The directory; undefined if the claim has no local-path volume. */
  path?: string | undefined;
  node?: string | undefined;
  /** The reason why the cluster has not confirmed the place. */
  doubt?: string;
}

/**
 * Chooses the directories for the volumes of a backup, and warns of those that no pod would use. Volumes return to
 * their old paths. With `claim`, the data goes to the current volume of that claim.
 * @throws {CliError} if this host is in a cluster, and all volumes belong on other nodes
 */
export async function placeVolumes(paths: ClusterPaths, manifest: BackupManifest, claim?: string): Promise<Target[]> {
  const host = findCompleteHost(paths);
  const local = listLocalVolumes(paths);
  const signal = AbortSignal.timeout(apiTimeoutMs);
  const targets: Target[] = [];
  const elsewhere: string[] = [];
  const warnings: string[] = [];
  for (const volume of selectByClaim(manifest.volumes ?? [], claim, 'the backup')) {
    const known = local.findLast((one) => one.path === volume.path || (one.claim !== '' && one.claim === volume.claim));
    let place: Place = { path: (known ?? volume).path };
    if (host !== undefined) {
      try {
        place = await askCluster(paths, volume.claim, signal);
      } catch (error) {
        // A worker may read only the claims of its pods, so its own records decide.
        if (known === undefined) place = { ...place, node: manifest.nodeName, doubt: (error as Error).message };
      }
    }
    const target = { ...volume, entry: volumeEntry(volume) };
    if (claim !== undefined) target.path = place.path ?? volume.path;
    targets.push(target);
    if (place.node !== undefined && place.node !== host?.nodeName)
      elsewhere.push(
        `${describeVolume(target)} belongs on the node ${place.node}, so no pod would see its data on this host; run the command there`,
      );
    else warnings.push(...unusedWarnings(target, place));
  }
  if (elsewhere.length === targets.length) failOnProblems(elsewhere);
  const shared = host === undefined ? [] : targets.filter(({ path }) => isExportedVolume(path) && existsSync(path));
  for (const target of shared) warnings.push(...(await requireNoPods(paths, target, signal)));
  for (const warning of [...elsewhere, ...warnings]) new Progress().warn(warning);
  return targets;
}

/**
 * The mounts of a shared volume can be on any node, so only the API knows them. Returns a warning if it cannot be asked.
 * @throws {CliError} if a pod uses the volume
 */
async function requireNoPods(paths: ClusterPaths, target: Target, signal: AbortSignal): Promise<string[]> {
  const [namespace, claimName = ''] = target.claim.split('/');
  const name = describeVolume(target);
  let running: readonly Pod[];
  try {
    await using client = openHostClient(paths);
    const fieldSelector = 'spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed';
    running = (await client.resource(pods).list({ namespace, fieldSelector, signal })).items;
  } catch (error) {
    const reason = isStatusReason(error, 'Forbidden') ? 'it is a worker' : (error as Error).message;
    return [
      `this host cannot tell whether pods use ${name}: ${reason}. Running pods keep the old data until you delete them`,
    ];
  }
  const user = running.find(({ spec }) =>
    spec.volumes?.some((one) => one.persistentVolumeClaim?.claimName === claimName),
  );
  if (user !== undefined) failOnProblems([`${name} is in use by the pod ${user.metadata.name}; stop its pods first`]);
  return [];
}

function unusedWarnings(target: Target, { path, doubt }: Place): string[] {
  const name = describeVolume(target);
  if (doubt !== undefined) return [`this host has no record of ${name}, and cannot tell whether pods use it: ${doubt}`];
  if (path === target.path) return [];
  const again = `run this command with --claim=${shellWord(target.claim)} --overwrite`;
  if (path !== undefined)
    return [`no pod will see ${name}, because the claim now has the volume ${path}. To fill that one, ${again}`];
  return [
    `no pod will see ${name}, because the claim has no local-path volume. Create the claim, let its pod start once, and ${again}`,
  ];
}

async function askCluster(paths: ClusterPaths, claim: string, signal: AbortSignal): Promise<Place> {
  const [namespace, name] = claim.split('/');
  if (name === undefined) throw new Error('the backup does not name its claim');
  await using client = openHostClient(paths);
  try {
    const { volumeName } = (await client.resource(persistentVolumeClaims).get(name, { namespace, signal })).spec;
    if (!volumeName) return {};
    const { metadata, spec } = await client.resource(persistentVolumes).get(volumeName, { signal });
    const exporter = metadata.annotations?.[sharedVolumes.nodeAnnotation];
    const path = exporter === undefined ? (spec.hostPath ?? spec.local)?.path : spec.nfs?.path;
    if (path === undefined || !isClaimDirectory(path)) return {};
    return { path, node: exporter ?? metadata.annotations?.[volumeAnnotations.selectedNode] };
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return {};
    throw error;
  }
}
