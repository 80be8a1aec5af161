import type { Clock } from '@wherry/raft';
import type { State } from '../core/state.ts';
import type { ValueReader } from '../disk/values.ts';
import { isBeforeEnd, isSingleKey } from '../interface/byte-string.ts';
import type { RangeRequest, RangeResult } from '../interface/etcd-store.ts';
import { StorageError, type KeyValue } from '../interface/storage.ts';

/**
 * The maximum time of a range read before it lets other work run. The time is estimated from the numbers of keys and
 * bytes.
 */
const maxMicrosPerTurn = 4000;
const visitMicros = 0.6;
const readMicros = 8;
const bytesPerMicro = 1000;

/**
 * Gives access to the current state. `state` and `values` are replaced when a snapshot from the leader is installed.
 */
export interface CurrentState {
  readonly state: State;
  readonly values: ValueReader;
}

/** A range read with the options of ListOptions that etcd does not have. */
type SizedRangeRequest = RangeRequest & { maxBytes?: number | undefined; skipCount?: boolean | undefined };

/** Reads the applied state. */
export class StateReader {
  readonly #current: CurrentState;
  readonly #clock: Clock;
  /** The revisions that running range reads still need. */
  readonly #revisionsInUse = new Map<object, number>();
  /** Called when a range read is done, because it may have prevented the removal of old versions. */
  onRangeDone: () => void = () => undefined;

  constructor(current: CurrentState, clock: Clock) {
    this.#current = current;
    this.#clock = clock;
  }

  get(key: string, revision = 0): { kv?: KeyValue | undefined; revision: number } {
    const { state, values } = this.#current;
    const at = resolveRevision(state, revision);
    const history = state.index.get(key);
    const version = history === undefined ? undefined : state.superseded.versionAt(history, at);
    return { kv: version && values.keyValue(key, version), revision: at };
  }

  async range(request: SizedRangeRequest): Promise<RangeResult & { revision: number }> {
    if (isSingleKey(request)) {
      const { kv, revision } = this.get(request.key, request.revision);
      const kvs = kv === undefined ? [] : [kv];
      return { kvs: request.countOnly ? [] : kvs, count: kvs.length, more: false, revision };
    }
    const revision = resolveRevision(this.#current.state, request.revision);
    const pin = {};
    this.#revisionsInUse.set(pin, revision);
    try {
      return await this.#range(request, revision);
    } finally {
      this.#revisionsInUse.delete(pin);
      this.onRangeDone();
    }
  }

  /** Returns the oldest revision that a running range read needs, or infinity if none is running. */
  oldestNeeded(): number {
    return Math.min(Number.POSITIVE_INFINITY, ...this.#revisionsInUse.values());
  }

  async #range(request: SizedRangeRequest, revision: number): Promise<RangeResult & { revision: number }> {
    const { key, rangeEnd = '', limit = 0, countOnly = false, maxBytes = Number.POSITIVE_INFINITY } = request;
    const { state, values } = this.#current;
    const kvs: KeyValue[] = [];
    let count = 0;
    let bytes = 0;
    let from: string | undefined = key;
    while (from !== undefined) {
      const start: string = from;
      from = undefined;
      let micros = 0;
      state.index.scan(start, (history) => {
        if (!isBeforeEnd(history.key, rangeEnd)) return false;
        if (micros > maxMicrosPerTurn) {
          from = history.key;
          return false;
        }
        micros += visitMicros;
        const version = state.superseded.versionAt(history, revision);
        if (version === undefined) return true;
        count++;
        if (countOnly || (limit > 0 && kvs.length >= limit) || bytes >= maxBytes) return !request.skipCount;
        const kv = values.keyValue(history.key, version);
        kvs.push(kv);
        bytes += kv.value.length;
        micros += readMicros + kv.value.length / bytesPerMicro;
        return true;
      });
      if (from !== undefined) await this.#clock.turn();
    }
    return { kvs, revision, more: !countOnly && count > kvs.length, count };
  }
}

/**
 * Returns the revision to read, which is the newest one if `revision` is 0. Throws for a compacted or future revision.
 */
export function resolveRevision({ revision: newest, compactedRevision }: State, revision = 0): number {
  if (revision === 0) return newest;
  if (revision < compactedRevision) throw new StorageError('compacted', 'required revision has been compacted');
  if (revision > newest) throw new StorageError('future-revision', 'required revision is a future revision');
  return revision;
}
