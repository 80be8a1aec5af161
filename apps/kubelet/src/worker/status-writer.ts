import { setTimeout as sleep } from 'node:timers/promises';
import { deepEqual, isNotFound, logLevelOf, StatusError } from '@wherry/apimachinery';
import { pods, type Pod, type PodStatus } from '@wherry/api';
import { tracing, type SpanRunner } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../logger.ts';
import { statusPatch } from '../pod/status/status-patch.ts';

interface PodEntry {
  pod: Pod;
  /** Status that must be written; undefined if the API already has it. */
  wanted: PodStatus | undefined;
  /** Continues the span in which the wanted status was computed. */
  inSpan?: SpanRunner | undefined;
  /** Last known status of the pod in the API. */
  stored: PodStatus | undefined;
  storedVersion: bigint;
  writing: Promise<void> | undefined;
  /** Resolved if the apiserver rejects the wanted status as invalid or too large. */
  rejection: PromiseWithResolvers<void>;
}

const retryMs = 500;
const maxRetryMs = 30_000;

/**
 * Writes the statuses of pods to the API. Only changed fields are written. If a status changes again before it was
 * written, only the latest one is written.
 */
export class StatusWriter {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #entries = new Map<string, PodEntry>();

  constructor(client: RestClient, log: Logger) {
    this.#client = client;
    this.#log = log;
  }

  /** Called for each version of a pod from the informer. Its status is ignored if a later version is already known. */
  observe(pod: Pod): void {
    const entry = this.#entry(pod);
    const version = versionOf(pod);
    // The versions of an informer go back only if the store was replaced.
    const hasGoneBack = version < versionOf(entry.pod);
    entry.pod = pod;
    if (version <= entry.storedVersion && !hasGoneBack) return;
    entry.stored = pod.status;
    entry.storedVersion = version;
  }

  /** Returns the latest known status of the pod in the API. */
  stored(pod: Pod): PodStatus | undefined {
    return this.#entry(pod).stored;
  }

  set(pod: Pod, status: PodStatus): void {
    const entry = this.#entry(pod);
    if (entry.writing === undefined && deepEqual(plain(entry.stored), plain(status))) return;
    if (tracing.tracer && !deepEqual(entry.wanted, status)) entry.inSpan = tracing.tracer.capture();
    entry.wanted = status;
    entry.rejection = Promise.withResolvers();
    this.#startWriting(entry);
  }

  /**
   * Waits until the latest status was written or the pod no longer exists. A status that the apiserver rejects ends the
   * wait too, because it would keep the pod from being deleted.
   */
  async flush(pod: Pod): Promise<void> {
    const entry = this.#entries.get(pod.metadata.uid ?? '');
    await Promise.race([entry?.writing, entry?.rejection.promise]);
  }

  isWritten(podUid: string): boolean {
    return this.#entries.get(podUid)?.wanted === undefined;
  }

  forget(podUid: string): void {
    const entry = this.#entries.get(podUid);
    if (entry !== undefined) entry.wanted = undefined;
    this.#entries.delete(podUid);
  }

  #startWriting(entry: PodEntry): void {
    entry.writing ??= this.#write(entry).finally(() => {
      entry.writing = undefined;
      // set() may have been called after the last write had ended.
      if (entry.wanted !== undefined) this.#startWriting(entry);
    });
  }

  async #write(entry: PodEntry): Promise<void> {
    let delayMs = retryMs;
    while (entry.wanted !== undefined) {
      const { pod, wanted } = entry;
      const patch = statusPatch(entry.stored, wanted);
      if (patch === undefined) {
        entry.wanted = undefined;
        return;
      }
      const { name, namespace, uid } = pod.metadata;
      try {
        const body = { metadata: { uid }, status: patch };
        const options = { type: 'strategic', namespace, subresource: 'status' } as const;
        const send = (): Promise<Pod> => this.#client.resource(pods).patch(name, body, options);
        const after = await (entry.inSpan?.(send) ?? send());
        delayMs = retryMs;
        entry.stored = after.status;
        entry.storedVersion = versionOf(after);
        if (entry.wanted === wanted) entry.wanted = undefined;
      } catch (error) {
        if (isNotFound(error) || !this.#entries.has(uid ?? '')) entry.wanted = undefined;
        else {
          this.#log[logLevelOf(error)]({ pod: name, namespace, err: error }, 'pod status not written');
          if (isRejection(error) && entry.wanted === wanted) entry.rejection.resolve();
          await sleep(delayMs, undefined, { ref: false });
          delayMs = Math.min(delayMs * 2, maxRetryMs);
        }
      }
    }
  }

  #entry(pod: Pod): PodEntry {
    const uid = pod.metadata.uid ?? '';
    const known = this.#entries.get(uid);
    if (known !== undefined) return known;
    const entry: PodEntry = {
      pod,
      wanted: undefined,
      stored: pod.status,
      storedVersion: versionOf(pod),
      writing: undefined,
      rejection: Promise.withResolvers(),
    };
    this.#entries.set(uid, entry);
    return entry;
  }
}

function isRejection(error: unknown): boolean {
  return error instanceof StatusError && (error.code === 413 || error.code === 422);
}

/** Returns the resourceVersion of a pod. The apiserver's versions are increasing numbers, so they can be compared. */
function versionOf(pod: Pod): bigint {
  return BigInt(pod.metadata.resourceVersion ?? '0');
}

/** Removes undefined fields, which the API does not return either, so that statuses can be compared. */
function plain(status: PodStatus | undefined): unknown {
  return status === undefined ? undefined : JSON.parse(JSON.stringify(status));
}
