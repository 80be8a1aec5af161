import type { KeyVersion } from '../core/key-index.ts';
import type { State } from '../core/state.ts';
import { isInRange } from '../interface/byte-string.ts';
import type { KeyRange } from '../interface/etcd-store.ts';
import type { KeyValue, WatchBatch, WatchEvent } from '../interface/storage.ts';
import { decodeChange, recordValue, type ChangeRecord } from './record.ts';
import type { ValueReader } from './values.ts';

/** The maximum number of records that are read for one batch of events. A revision is never split. */
const maxRecordsPerBatch = 300;
/** The maximum size of the records that are read for one batch of events. A revision is never split. */
const maxBytesPerBatch = 2 << 20;

/**
 * Reads the next watch events from disk, starting at revision `from` and ending at `to` or earlier. Neither revision
 * may be compacted.
 */
export function readEvents(state: State, values: ValueReader, range: KeyRange, from: number, to: number): WatchBatch {
  const events: WatchEvent[] = [];
  let records = 0;
  let bytes = 0;
  let revision = Math.max(from, 2) - 1;
  while (revision < to && records < maxRecordsPerBatch && bytes < maxBytesPerBatch) {
    revision++;
    let count = 1;
    for (let sub = 0; sub < count; sub++) {
      const stored = values.recordAt(revision, sub);
      const record = decodeChange(stored, revision, sub);
      count = record.count;
      records++;
      bytes += stored.length;
      if (!isInRange(record.key, range)) continue;
      const event = toEvent(state, values, record, recordValue(stored));
      bytes += event.previous?.value.length ?? 0;
      events.push(event);
    }
  }
  return { revision, events };
}

function toEvent(state: State, values: ValueReader, record: ChangeRecord, value: Uint8Array): WatchEvent {
  const { key, revision, createRevision, version, lease } = record;
  const kv: KeyValue = { key, value, createRevision, modRevision: revision, version, lease };
  const before = versionBefore(state, key, revision);
  return {
    type: version === 0 ? 'delete' : 'put',
    kv,
    previous: before === undefined ? undefined : values.keyValue(key, before),
  };
}

/**
 * Returns the version that the key had before its change in `revision`. Returns undefined if the key did not exist
 * before, or if compaction may have removed that version.
 */
function versionBefore(state: State, key: string, revision: number): KeyVersion | undefined {
  if (revision <= state.compactedRevision) return undefined;
  const history = state.index.get(key);
  return history && state.superseded.versionBefore(history, revision);
}
