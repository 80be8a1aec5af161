import { setTimeout as sleep } from 'node:timers/promises';
import type { Storage, Store } from '@wherry/store';
import { compactTo } from './compaction.ts';

/** Each write of this key asks all members to erase the compacted history from their files. */
const requestKey = '/wherry/erase-history';
/** The prefix of one key for each member. The value is the revision of the last request that the member has done. */
const donePrefix = '/wherry/erased-history/';
const pollMs = 100;

/**
 * Erases the history of the store, such as values from before their encryption. A compaction alone leaves them in
 * raft's log and in LevelDB's files.
 */
export class HistoryEraser {
  readonly #storage: Storage;
  readonly #member: Store | undefined;

  /** @param member the member of the embedded store; undefined with an external etcd, which is only compacted */
  constructor(storage: Storage, member: Store | undefined) {
    this.#storage = storage;
    this.#member = member;
  }

  /**
   * Compacts the store and waits until all members have erased their files. Returns the names of the members that have
   * not when the signal is aborted. They do it as soon as they run.
   */
  async erase(signal: AbortSignal): Promise<{ revision: number; pendingMembers: string[] }> {
    const revision = await this.#put(requestKey, '');
    await compactTo(this.#storage, revision);
    for (;;) {
      const pendingMembers: string[] = [];
      for (const { id, name } of this.#member?.members() ?? [])
        if ((await this.#doneBy(id)) < revision) pendingMembers.push(name);
      if (pendingMembers.length === 0 || signal.aborted) return { revision, pendingMembers };
      await sleep(pollMs);
    }
  }

  /** Erases the files of this member if there is a new request. */
  async eraseIfRequested(): Promise<void> {
    if (this.#member === undefined) return;
    const { memberId } = this.#member.status();
    const { kv } = await this.#storage.get(requestKey, { consistency: 'serializable' });
    if (kv === undefined || (await this.#doneBy(memberId)) >= kv.modRevision) return;
    // The apiserver that received the request may not have compacted the store yet, or may have crashed.
    await compactTo(this.#storage, kv.modRevision);
    await this.#member.defragment();
    await this.#put(doneKey(memberId), String(kv.modRevision));
  }

  async #doneBy(memberId: number): Promise<number> {
    const { kv } = await this.#storage.get(doneKey(memberId), { consistency: 'serializable' });
    return kv === undefined ? 0 : Number(Buffer.from(kv.value).toString()) || 0;
  }

  async #put(key: string, text: string): Promise<number> {
    const put = { type: 'put', key, value: Buffer.from(text) } as const;
    return (await this.#storage.txn({ compares: [], success: [put], ignoreQuota: true })).revision;
  }
}

function doneKey(memberId: number): string {
  return donePrefix + memberId.toString(16);
}
