import type { Pod } from '@wherry/api';
import { recordPodEvent } from '../events.ts';
import { runningContainers } from '../pod/state/pod-properties.ts';
import { type BackupHook, type HookPhase, parseHooks } from './parse-hooks.ts';
import { finishInBackground, isPending, isTemporary, removePending, writePending } from './pending-hooks.ts';
import { type HookParts, runHook } from './run-hook.ts';

const maxReasonLength = 400;

/** Runs the hooks of one pod for one backup. Both methods return the message of a failure. */
export class PodHooks {
  readonly #parts: HookParts;
  readonly #pod: Pod;
  readonly #uid: string;
  #hasBegun = false;
  #post: BackupHook | undefined;

  constructor(parts: HookParts, pod: Pod) {
    this.#parts = parts;
    this.#pod = pod;
    this.#uid = pod.metadata.uid ?? '';
  }

  async runPre(): Promise<string | undefined> {
    const parts = this.#parts;
    // A pod without processes writes nothing.
    if (runningContainers(parts.containerCache.pod(this.#uid)).length === 0) return undefined;
    try {
      const { pre, post } = parseHooks(this.#pod);
      if (isPending(parts, this.#uid)) throw new Error('the hooks of another backup have not ended');
      writePending(parts, this.#uid, { post, notBeforeMs: parts.now() + (pre?.timeoutMs ?? 0) });
      this.#hasBegun = true;
      this.#post = post;
      if (pre !== undefined) await runHook(parts, this.#uid, pre);
      writePending(parts, this.#uid, { post, notBeforeMs: 0 });
      return undefined;
    } catch (error) {
      return this.#report('pre', error);
    }
  }

  async runPost(): Promise<string | undefined> {
    if (!this.#hasBegun) return undefined;
    try {
      if (this.#post !== undefined) await runHook(this.#parts, this.#uid, this.#post);
      removePending(this.#parts, this.#uid);
      return undefined;
    } catch (error) {
      if (isTemporary(error)) finishInBackground(this.#parts, this.#uid);
      else removePending(this.#parts, this.#uid);
      return this.#report('post', error);
    }
  }

  /** The event has no reason, because the output of a hook can contain secrets. */
  #report(hook: HookPhase, error: unknown): string {
    const { name, namespace } = this.#pod.metadata;
    const reason = (error as Error).message.slice(0, maxReasonLength).replaceAll(/\p{C}+/gu, ' ');
    this.#parts.log.warn({ pod: name, namespace, hook, reason }, 'backup hook failed');
    recordPodEvent(this.#parts, this.#pod, 'Warning', 'FailedBackupHook', `The ${hook} hook of a backup failed`);
    return `the ${hook} hook of the pod ${namespace}/${name} failed: ${reason}`;
  }
}
