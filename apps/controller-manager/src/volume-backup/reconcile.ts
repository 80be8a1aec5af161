import {
  backupHooks,
  backupReportPrefix,
  lastBackupAnnotations,
  lastBackupOf,
  localPath,
  sharedVolumes,
  volumeAnnotations,
  type BackupReport,
  type Node,
  type PersistentVolume,
} from '@wherry/api';
import { deepEqual, type KubeObject } from '@wherry/apimachinery';
import { formatTime } from '@wherry/client';
import type { PatchStep, Plan } from '../runner/plan.ts';

export interface NodeBackupsView {
  readonly node: Node;
  /** The volumes that the node saves. */
  readonly volumes: readonly PersistentVolume[];
  /** The names of those volumes that have pods with hooks on other nodes. */
  readonly remoteVolumes: readonly string[];
}

const maxPathLength = 4096;

/** Returns the node that has the data of a volume. No other node may report a backup of that volume. */
export function savingNodeOf({ metadata: { annotations = {} } }: PersistentVolume): string | undefined {
  const provisioner = annotations[volumeAnnotations.provisionedBy];
  if (provisioner === localPath.provisioner) return annotations[volumeAnnotations.selectedNode];
  return provisioner === sharedVolumes.provisioner ? annotations[sharedVolumes.nodeAnnotation] : undefined;
}

/** A report leaves the Node when its volume has it, or at once if it is invalid or about the volume of another node. */
export function reconcileBackups({ node, volumes, remoteVolumes }: NodeBackupsView): Plan {
  const { name, annotations = {} } = node.metadata;
  const volumesByKey = new Map(volumes.map((volume) => [backupReportPrefix + volume.metadata.name, volume]));
  const patch: PatchStep[] = [];
  const nodeChanges: Record<string, string | null> = {};
  for (const [key, text] of Object.entries(annotations)) {
    if (!key.startsWith(backupReportPrefix)) continue;
    const volume = volumesByKey.get(key);
    const report = parseReport(text);
    const backup = report && { ...report, node: name };
    if (volume === undefined || backup === undefined || deepEqual(lastBackupOf(volume), backup))
      nodeChanges[key] = null;
    else patch.push(annotate('persistentvolumes', volume, lastBackupAnnotations(backup, volume)));
  }
  const remote = remoteVolumes.toSorted().join();
  if (remote !== (annotations[backupHooks.remoteAnnotation] ?? ''))
    nodeChanges[backupHooks.remoteAnnotation] = remote || null;
  if (Object.keys(nodeChanges).length > 0) patch.push(annotate('nodes', node, nodeChanges));
  return { patch };
}

function parseReport(text: string): BackupReport | undefined {
  try {
    const { time, file } = (JSON.parse(text) ?? {}) as Record<string, unknown>;
    if (typeof time !== 'string' || Number.isNaN(Date.parse(time))) return undefined;
    if (typeof file !== 'string' || file === '' || file.length > maxPathLength) return undefined;
    return { time: formatTime(Date.parse(time)), file: file.replaceAll(/\p{C}/gu, '?') };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** With the resource version, the patch cannot remove a newer report. */
function annotate(resource: string, { metadata }: KubeObject, annotations: Record<string, string | null>): PatchStep {
  const { name, uid, resourceVersion } = metadata;
  const patch = { metadata: { resourceVersion, annotations } };
  return { resource, namespace: undefined, name, uid, type: 'merge', patch };
}
