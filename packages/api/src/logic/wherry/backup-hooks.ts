import type { Pod } from '../../types/core/pod.ts';
import { isPodTerminal } from '../upstream/conditions.ts';

/**
 * Backup hooks are commands that run in a pod before and after its volumes are saved. The kubelet runs them for
 * `wherry backup`, which connects to kubelet.sock in `folder`. Each message is one line of JSON:
 *
 * 1. The kubelet sends `{}`, to show that it works.
 * 2. The backup sends a list of claims. The kubelet runs the pre hooks of their pods, and sends a `BackupHookReply`.
 * 3. The backup saves the volumes, and sends `{}`. The kubelet runs the post hooks, and sends a `BackupHookReply`.
 *
 * The kubelet also runs the post hooks if the connection ends, so they do not depend on the process of the backup.
 */
export const backupHooks = {
  /** The annotations of a pod begin with `pre.` or `post.` and this text. */
  annotationDomain: 'hook.backup.wherry.io/',
  /**
   * Annotation of a Node, from the controller-manager: the names of the volumes that this node saves, but whose pods
   * have hooks on other nodes. Commas separate the names.
   */
  remoteAnnotation: 'backup.wherry.io/remote-hooks',
  /** A folder in the kubelet's root directory. It exists only if the node has had volumes with hooks. */
  folder: 'backup-hooks',
  /** The file in that folder with the `HookedVolumes`. A backup can read it while the kubelet is stopped. */
  recordName: 'volumes.json',
  maxTimeoutMs: 300_000,
} as const;

export interface HookedVolumes {
  readonly version: 1;
  /** For each pod of the node that has hooks, its claims as `namespace/name`. */
  readonly claims: readonly (readonly string[])[];
  /** The names in `backupHooks.remoteAnnotation`. */
  readonly remoteVolumes: readonly string[];
}

export interface BackupHookReply {
  /** The reason why a copy of the volumes cannot be trusted. */
  readonly unprepared?: string | undefined;
  /** The failure of a post hook, which does not affect the copy. */
  readonly postFailure?: string | undefined;
}

/** Returns the keys of a pod's annotations for backup hooks, including those with typing errors. */
export function backupHookKeysOf({ metadata }: Pod): string[] {
  return Object.keys(metadata.annotations ?? {}).filter((key) => key.includes(backupHooks.annotationDomain));
}

export function hasBackupHooks(pod: Pod): boolean {
  return !isPodTerminal(pod) && backupHookKeysOf(pod).length > 0;
}
