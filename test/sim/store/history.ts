import type { KeyValue, Operation, TxnRequest, TxnResult } from '@wherry/store';
import type { Finding } from '../world/disk.ts';
import { type MvccModel, sameState, describeEvents, describeKey } from './mvcc-model.ts';

/** The outcome of a call: a result, an error that guarantees that nothing was changed, or unknown. */
export type Outcome<T> = { type: 'ok'; result: T } | { type: 'failed'; code: string } | { type: 'unknown' };

/** A call of a client. `called` and `returned` are positions among the calls and returns of all clients. */
export interface Call<Request = unknown, Result = unknown> {
  id: number;
  member: number;
  request: Request;
  outcome: Outcome<Result>;
  called: number;
  calledMs: number;
  returned: number;
  /** The highest revision in the results of writes and linearizable reads before the call. */
  floor: number;
}

export type TxnCall = Call<TxnRequest, TxnResult>;

export interface ReadRequest {
  type: 'get' | 'list';
  /** The key or prefix. */
  key: string;
  revision: number;
  linearizable: boolean;
}

export interface ReadResult {
  revision: number;
  kvs: KeyValue[];
}

export type ReadCall = Call<ReadRequest, ReadResult>;

/** Compares all results with the content of the store at their revision, and the order of revisions with real time. */
export class HistoryCheck {
  readonly #model: MvccModel;
  readonly #finding: Finding;
  /** The transaction that wrote each revision, as far as it is known. */
  readonly #writers = new Map<number, number>();

  constructor(model: MvccModel, finding: Finding) {
    this.#model = model;
    this.#finding = finding;
  }

  transaction(call: TxnCall): void {
    const { request, outcome, floor } = call;
    if (outcome.type === 'ok') {
      const { revision } = outcome.result;
      const changed = this.#evaluate(call, outcome.result);
      if (revision < floor || (changed && revision <= floor)) {
        this.#finding(`linearizability: ${describeCall(call)} has revision ${revision}, but ${floor} was known before`);
      }
    } else if (outcome.type === 'failed') {
      for (const value of valuesOf(request)) {
        const revision = this.#model.valueRevisions.get(value);
        if (revision !== undefined)
          this.#finding(`${describeCall(call)} failed with ${outcome.code}, but was executed in revision ${revision}`);
      }
    }
  }

  /**
   * Checks a transaction, and returns whether it changed something. If it did, the revision is its own. Otherwise, its
   * result reflects that revision.
   */
  #evaluate(call: TxnCall, result: TxnResult): boolean {
    const { revision } = result;
    const before = this.#effect(call, revision - 1);
    const events = this.#model.eventsAt(revision) ?? [];
    const wrote =
      before.writes.length > 0 &&
      before.writes.length === events.length &&
      before.writes.every((write, i) => sameWrite(write, events[i])) &&
      sameAnswer(before, result);
    if (wrote) {
      const writer = this.#writers.get(revision);
      if (writer !== undefined) this.#finding(`calls ${writer} and ${call.id} both wrote revision ${revision}`);
      this.#writers.set(revision, call.id);
      return true;
    }
    const after = this.#effect(call, revision);
    if (after.writes.length === 0 && sameAnswer(after, result)) return false;
    const answer = result.results.map(({ kvs }) => kvs.map(describeKey).join()).join('; ');
    this.#finding(
      `an acknowledged write is lost, or its answer is wrong: ${describeCall(call)} at revision ${revision} (${result.succeeded}; ${answer}), which contains ${describeEvents(events)}`,
    );
    return false;
  }

  /** Returns the effect of a transaction on the state at a revision. */
  #effect({ request }: TxnCall, revision: number): Effect {
    const model = this.#model;
    const succeeded = request.compares.every(({ key, target, op, value }) => {
      const found = { createRevision: 0, modRevision: 0, version: 0, lease: 0, ...model.get(key, revision) }[target];
      if (op === '=') return found === value;
      if (op === '!=') return found !== value;
      return op === '<' ? found < value : found > value;
    });
    const writes: Write[] = [];
    const results: KeyValue[][] = [];
    // Transactions in this test use each key only once, except for a get before.
    for (const operation of succeeded ? request.success : (request.failure ?? []))
      results.push(this.#run(operation, revision, writes));
    return { succeeded, writes, results };
  }

  #run(operation: Operation, revision: number, events: Write[]): KeyValue[] {
    const model = this.#model;
    if (operation.type === 'deletePrefix') {
      const kvs = model.list(operation.prefix, revision);
      for (const { key } of kvs) events.push({ type: 'delete', key });
      return kvs;
    }
    const before = model.get(operation.key, revision);
    const kvs = before ? [before] : [];
    if (operation.type === 'put') {
      events.push({ type: 'put', key: operation.key, value: operation.value, lease: operation.lease ?? 0 });
    } else if (operation.type === 'delete' && before) {
      events.push({ type: 'delete', key: operation.key });
    }
    return kvs;
  }

  /**
   * Checks that every revision has a known cause. `explained` returns whether there was another cause than a
   * transaction.
   */
  everyRevision(
    calls: readonly TxnCall[],
    open: readonly TxnRequest[],
    explained: (revision: number) => boolean,
  ): void {
    const model = this.#model;
    const requested = new Set(calls.flatMap(({ request }) => valuesOf(request)));
    for (let revision = 2; revision <= model.revision; revision++) {
      const events = model.eventsAt(revision) ?? [];
      const foreign = events.find(({ type, kv }) => type === 'put' && !requested.has(Buffer.from(kv.value).toString()));
      if (foreign) this.#finding(`no client wrote ${describeKey(foreign.kv)}`);
      if (this.#writers.has(revision) || events.some(({ type }) => type === 'put')) continue;
      const maybe = open.some((request) => events.every(({ kv }) => mayDelete(request, kv.key)));
      if (!explained(revision) && !maybe)
        this.#finding(`no client requested revision ${revision}: ${describeEvents(events)}`);
    }
  }

  read(call: ReadCall): void {
    const { request, outcome, floor } = call;
    if (outcome.type !== 'ok') return;
    const { revision, kvs } = outcome.result;
    if (request.linearizable && request.revision === 0 && revision < floor) {
      this.#finding(`linearizability: ${describeCall(call)} has revision ${revision}, but ${floor} was known before`);
    }
    const at = request.revision || revision;
    if (revision > this.#model.revision)
      this.#finding(`${describeCall(call)} has revision ${revision}, which no member has`);
    const expected =
      request.type === 'list'
        ? this.#model.list(request.key, at)
        : [this.#model.get(request.key, at)].filter((kv) => kv !== undefined);
    const same = kvs.length === expected.length && expected.every((kv, i) => sameState(kv, kvs[i]));
    if (!same)
      this.#finding(
        `${describeCall(call)} at revision ${at} returned ${kvs.map(describeKey).join()} instead of ${expected.map(describeKey).join()}`,
      );
  }
}

function mayDelete({ success, failure = [] }: TxnRequest, key: string): boolean {
  return [...success, ...failure].some(
    (operation) =>
      (operation.type === 'delete' && operation.key === key) ||
      (operation.type === 'deletePrefix' && key.startsWith(operation.prefix)),
  );
}

type Write = { type: 'put'; key: string; value: Uint8Array; lease: number } | { type: 'delete'; key: string };

interface Effect {
  succeeded: boolean;
  writes: Write[];
  /** The results of each operation. */
  results: KeyValue[][];
}

function sameAnswer(effect: Effect, { succeeded, results }: TxnResult): boolean {
  return (
    effect.succeeded === succeeded &&
    effect.results.length === results.length &&
    effect.results.every((kvs, i) => sameStates(kvs, results[i]?.kvs ?? []))
  );
}

function sameStates(a: readonly KeyValue[], b: readonly KeyValue[]): boolean {
  return a.length === b.length && a.every((kv, i) => sameState(kv, b[i]));
}

function sameWrite(write: Write, event: { type: string; kv: KeyValue } | undefined): boolean {
  if (event === undefined || write.type !== event.type || write.key !== event.kv.key) return false;
  return (
    write.type === 'delete' || (write.lease === event.kv.lease && Buffer.compare(write.value, event.kv.value) === 0)
  );
}

export function valuesOf({ success, failure = [] }: TxnRequest): string[] {
  return [...success, ...failure].flatMap((operation) =>
    operation.type === 'put' ? [Buffer.from(operation.value).toString()] : [],
  );
}

export function describeCall({ id, member, request, calledMs }: Call): string {
  const text = JSON.stringify(request, (_, value: unknown) => {
    const bytes = value as { type?: unknown; data?: number[] } | undefined;
    return bytes?.type === 'Buffer' && bytes.data ? Buffer.from(bytes.data).toString() : value;
  });
  return `call ${id} to ${member} at ${calledMs.toFixed(1)} ${text}`;
}
