import { posix } from 'node:path';
import {
  nodeReachesVolume,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type PersistentVolume,
} from '@wherry/api';
import { isDns1123Subdomain, isMap } from '@wherry/apimachinery';
import { allContainers, refOf, type ObjectRef } from '@wherry/diagnosis';
import type { MigratedVolume } from '@wherry/rehearsal/migration/report';
import type { Objects } from '../copy/objects.ts';
import { systemPath } from '../judge/volumes.ts';
import { isDistributionPath } from './host-needs.ts';
import { commandLine, hostnameLabel } from './new-nodes.ts';
import type { OldCluster, Workload } from './old-cluster.ts';

const advice = {
  provisioned:
    'Stop the pods, and import each folder on its node, or a copy of it on a new host. Do not apply the old PersistentVolume, or the volumeName of its claim.',
  static:
    'If the folder stays on its host, apply the PersistentVolume without its claimRef. To get backups and moves, import it instead, and remove volumeName from the claim.',
  unclaimed: 'No claim uses the volume. If you need its data, import the folder for a new claim.',
  inPlace:
    'The data stays where it is. Apply the PersistentVolume without its claimRef, and with the reclaim policy Retain.',
  csi: 'Install the CSI driver, and follow its manual for existing volumes or for backups. Or copy the files into a folder, and import that.',
  other: 'Wherry cannot mount this type. Use a CSI driver, or copy the files into a folder and import that.',
  unknown: 'The PersistentVolume could not be read. Run the check as an administrator.',
  hostFolder:
    'A hostPath volume works unchanged on the same host, but Wherry does not back it up. To change that, import the folder, and mount a new claim of that name.',
  hostFiles: 'A hostPath volume works unchanged on the same host. Copy its files if the host changes.',
};

/** The other maps in the spec of a PersistentVolume are sources. */
const commonFields = new Set(['capacity', 'claimRef', 'nodeAffinity']);
const programPath = /^\/(boot|s?bin|lib64|opt\/cni|var\/lib\/cni)(\/|$)|^\/(tmp|var|var\/lib)\/?$|\.sock$/;
/** Some applications keep their data below a folder of the system. */
const dataInSystemPath = /^\/(run\/media|usr\/local|etc)\/./;
const systemSetting = /^\/etc\/(cni|ssl|pki|localtime|timezone|machine-id|hosts|passwd|group|os-release)\b|\.conf$/;

/** Lists the data of a cluster. */
export function listVolumes({ objects, workloads }: OldCluster): MigratedVolume[] {
  const uses = objects.list(pods).flatMap((pod) => objects.claimsOf(pod).map(({ volume }) => ({ volume, pod })));
  const usesByVolume = Map.groupBy(uses, ({ volume }) => volume);
  const persistent = objects.list(persistentVolumes).flatMap((volume) => {
    const usedOn = (usesByVolume.get(volume) ?? []).flatMap(({ pod }) => pod.spec.nodeName ?? []);
    return describeVolume(volume, homesOf(objects, volume, usedOn));
  });
  const unread = objects
    .list(persistentVolumeClaims)
    .filter(({ spec }) => spec.volumeName && !objects.get(persistentVolumes, spec.volumeName))
    .map((claim) => ({ object: refOf(claim), claim: refOf(claim), type: 'unknown', advice: advice.unknown }));
  return [...persistent, ...unread, ...workloads.flatMap(hostPathsOf)];
}

function describeVolume(volume: PersistentVolume, homes: readonly string[]): MigratedVolume[] {
  const { metadata, spec, status } = volume;
  const { name, namespace } = spec.claimRef ?? {};
  // A released volume still names its claim, and a new claim of that name may have other data.
  const isReleased = status?.phase === 'Released' || status?.phase === 'Failed';
  const claim = name && !isReleased ? { kind: 'PersistentVolumeClaim', name, namespace } : undefined;
  const [type = 'unknown'] = Object.entries(spec).find(([key, value]) => isMap(value) && !commonFields.has(key)) ?? [];
  const path = (spec.local ?? spec.hostPath)?.path;
  const rows = (more: Pick<MigratedVolume, 'path' | 'advice' | 'importCommand'>) =>
    onNodes(homes, { object: refOf(volume), claim, type, size: spec.capacity?.['storage'], path, ...more });
  if (spec.nfs) return rows({ path: `${spec.nfs.server}:${spec.nfs.path}`, advice: advice.inPlace });
  if (spec.csi) return rows({ path: `${spec.csi.driver}:${spec.csi.volumeHandle}`, advice: advice.csi });
  if (path === undefined) return rows({ advice: advice.other });
  const isProvisioned =
    metadata.annotations?.['pv.kubernetes.io/provisioned-by'] !== undefined || path.startsWith('/var/lib/rancher/');
  const isFolder = spec.volumeMode !== 'Block' && mayBeFolder(spec.hostPath?.type);
  if (!isFolder || homes.length > 1 || !(isProvisioned || mayHaveData(path, true)))
    return rows({ advice: advice.inPlace });
  if (claim === undefined) return rows({ advice: advice.unclaimed });
  return rows({
    advice: isProvisioned ? advice.provisioned : advice.static,
    importCommand: importCommand(path, claim),
  });
}

/** Returns the nodes that have the data. A folder without a node affinity has data wherever its pods run. */
function homesOf(objects: Objects, volume: PersistentVolume, usedOn: readonly string[]): string[] {
  const { nodeAffinity, local, hostPath } = volume.spec;
  const isOnHost = (local ?? hostPath) !== undefined;
  const reaching = objects.list(nodes).filter((node) => nodeReachesVolume(node, volume));
  if (reaching.length === 1 && (isOnHost || nodeAffinity)) return [reaching[0]!.metadata.name];
  if (!isOnHost) return [];
  const named = (nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
    .filter(({ key, operator }) => operator === 'In' && (key === hostnameLabel || key === 'metadata.name'))
    .flatMap(({ values = [] }) => values);
  return [...new Set(usedOn.length > 0 ? usedOn : named)];
}

export function hostPathsOf({ object, spec, pods: own }: Workload): MigratedVolume[] {
  const specs = [spec, ...own.map((pod) => pod.spec)];
  const homes = [...new Set(specs.flatMap((one) => one.nodeName ?? one.nodeSelector?.[hostnameLabel] ?? []))];
  const mounts = allContainers(spec).flatMap(({ volumeMounts = [] }) => volumeMounts);
  return (spec.volumes ?? []).flatMap(({ name, hostPath }) => {
    if (hostPath === undefined || /Socket|Device/.test(hostPath.type ?? '')) return [];
    const { path, type } = hostPath;
    const isWritten = object.kind !== 'DaemonSet' && mounts.some((mount) => mount.name === name && !mount.readOnly);
    if (!mayHaveData(path, isWritten)) return [];
    const row = { object: refOf(object), type: 'hostPath', path, advice: advice.hostFiles };
    if (!isWritten || !mayBeFolder(type) || homes.length > 1) return onNodes(homes, row);
    const claim = { ...row.object, name: `${object.metadata.name}-${name}` };
    return onNodes(homes, { ...row, advice: advice.hostFolder, importCommand: importCommand(path, claim) });
  });
}

function onNodes(names: readonly string[], volume: MigratedVolume): MigratedVolume[] {
  return names.length === 0 ? [volume] : names.map((node) => ({ ...volume, node }));
}

function mayBeFolder(hostPathType: string | undefined): boolean {
  return !hostPathType || hostPathType.startsWith('Directory');
}

function mayHaveData(given: string, isWritten: boolean): boolean {
  const path = posix.normalize(given);
  if (isDistributionPath(path) || programPath.test(path)) return false;
  return !systemPath.test(path) || (isWritten && dataInSystemPath.test(path) && !systemSetting.test(path));
}

/** The API validates neither the path nor the claimRef of a volume, so they could look like flags. */
function importCommand(path: string, { name, namespace = '' }: ObjectRef): string | undefined {
  if (!path.startsWith('/') || [name, namespace].some((one) => isDns1123Subdomain(one).length > 0)) return undefined;
  return commandLine('sudo', 'wherry', 'volume', 'import', path, name, '-n', namespace);
}
