import { createHash } from 'node:crypto';
import type { Lease, Resource } from '@wherry/api';
import { deepEqual, type KubeObject } from '@wherry/apimachinery';
import { keyOf } from '@wherry/client';
import type { WatchEvent } from '@wherry/store';

export interface Delivery {
  readonly sender: string;
  atMs: number;
  /** `lost`: the sender has got no answer or a 5xx. `late`: it had given up before the request even arrived. */
  fate?: 'lost' | 'late';
}

export interface Write<T extends KubeObject = KubeObject> {
  readonly atMs: number;
  /** The process that sent the request, such as `controllers-3` or `user`. */
  readonly writer: string;
  readonly request: Delivery | undefined;
  /** Undefined for a new object. */
  readonly old: T | undefined;
  /** The new state, or the last one of a removed object. */
  readonly object: T;
  readonly isRemoval: boolean;
}

const maxLines = 60;
const maxLineLength = 260;
const unprinted =
  /^(managedFields|containerStatuses|(host|pod)IPs|hostIP|startTime|last(Transition|Update|Heartbeat|Probe)Time|(acquire|renew)Time|lease\w+|qosClass|PodReadyToStartContainers|Initialized|ContainersReady)$/;

/** All writes of a run and the resulting objects. They come straight from the store, so no fault can falsify them. */
export class History {
  /** All writes, except those of Events and the renewals of Leases. */
  readonly writes: Write[] = [];
  readonly counts = new Map<string, number>();
  /** The last request. It is processed in one instant, so it has caused the writes of that instant. */
  request: Delivery | undefined;
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  readonly #notes: { atMs: number; text: string; isDetail: boolean }[] = [];
  readonly #hash = createHash('sha256');

  get hash(): string {
    return this.#hash.copy().digest('hex').slice(0, 16);
  }

  /** Adds a request or a response to the hash. */
  mix(text: string, body: Uint8Array | string = ''): void {
    this.#hash.update(`${performance.now()} ${text}`).update(body);
  }

  count(what: string, times = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + times);
  }

  /** Records something other than a write. A detail is only printed on request. */
  note(text: string, isDetail = false): void {
    this.#notes.push({ atMs: performance.now(), text, isDetail });
  }

  record({ type, kv, previous }: WatchEvent): Write | undefined {
    if (!/^\/registry\/(?!events\/|masterleases\/|ranges\/)/.test(kv.key)) return undefined;
    const isRemoval = type === 'delete';
    const stored = isRemoval ? previous : kv;
    if (stored === undefined) throw new Error(`the removal of ${kv.key} has no previous value`);
    const object = JSON.parse(Buffer.from(stored.value).toString()) as KubeObject;
    const ofKind = this.#ofKind(object.kind!);
    const old = ofKind.get(keyOf(object));
    if (isRemoval) ofKind.delete(keyOf(object));
    else ofKind.set(keyOf(object), object);
    const holderOf = (one: KubeObject | undefined) => (one as Lease | undefined)?.spec.holderIdentity;
    if (object.kind === 'Lease' && holderOf(old) === holderOf(object)) return undefined;
    const atMs = performance.now();
    const request = this.request?.atMs === atMs ? this.request : undefined;
    const write = { atMs, writer: request?.sender ?? 'apiserver', request, old, object, isRemoval };
    this.writes.push(write);
    this.count(`write of ${object.kind}`);
    return write;
  }

  all(): KubeObject[] {
    return [...this.#objects.values()].flatMap((ofKind) => [...ofKind.values()]);
  }

  /** Returns all objects of a resource, or those in the namespace of another object. */
  list<T extends KubeObject>({ kind }: Resource<T>, beside?: KubeObject): T[] {
    const all = [...this.#ofKind(kind).values()] as T[];
    return beside ? all.filter(({ metadata }) => metadata.namespace === beside.metadata.namespace) : all;
  }

  get<T extends KubeObject>({ kind }: Resource<T>, name = '', namespace?: string): T | undefined {
    return this.#ofKind(kind).get(keyOf({ metadata: { name, namespace } })) as T | undefined;
  }

  ownedBy<T extends KubeObject>(resource: Resource<T>, owner: KubeObject): T[] {
    return this.list(resource).filter((object) => ownerUid(object) === owner.metadata.uid);
  }

  /** Returns the controller of an object, if it exists and has this kind. */
  ownerOf<T extends KubeObject>(resource: Resource<T>, object: KubeObject): T | undefined {
    return this.list(resource).find(({ metadata }) => metadata.uid === ownerUid(object));
  }

  writesOf<T extends KubeObject>(object: T): Write<T>[] {
    return this.writes.filter((write) => write.object.metadata.uid === object.metadata.uid) as Write<T>[];
  }

  /** Returns the last writes of some objects, their owners and their dependents, or all lines that match a pattern. */
  describe(about: readonly KubeObject[], pattern: string | undefined): string[] {
    const names = new Set(about.map(nameOf));
    const uids = about.map(({ metadata }) => metadata.uid);
    const owners = about.map(ownerUid);
    const isShown = ({ object }: Write): boolean =>
      about.length === 0 ||
      names.has(nameOf(object)) ||
      owners.includes(object.metadata.uid) ||
      uids.includes(ownerUid(object)) ||
      (object.kind === 'Lease' && object.metadata.namespace === 'kube-system');
    const writes = pattern === undefined ? this.writes.filter(isShown).slice(-maxLines) : this.writes;
    const notes = this.#notes.filter(
      ({ atMs, isDetail }) => pattern !== undefined || (!isDetail && atMs >= (writes[0]?.atMs ?? 0)),
    );
    return [...writes.map((write) => ({ atMs: write.atMs, text: describeWrite(write) })), ...notes]
      .filter(({ text }) => new RegExp(pattern ?? '').test(text))
      .sort((a, b) => a.atMs - b.atMs)
      .map(({ atMs, text }) => withTime(atMs, text).slice(0, pattern === undefined ? maxLineLength : undefined));
  }

  #ofKind(kind: string): Map<string, KubeObject> {
    const objects = this.#objects.get(kind) ?? new Map<string, KubeObject>();
    this.#objects.set(kind, objects);
    return objects;
  }
}

export function nameOf(object: KubeObject): string {
  return `${object.kind} ${keyOf(object)}`;
}

export function ownerUid({ metadata }: KubeObject): string | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller)?.uid;
}

export function withTime(atMs: number, text: string): string {
  return `${(atMs / 1000).toFixed(3).padStart(9)} ${text}`;
}

export function describeWrite({ writer: name, request, old, object, isRemoval }: Write): string {
  const fates = { lost: 'answer lost', late: 'late' };
  const writer = request?.fate ? `${name} (${fates[request.fate]})` : name;
  if (old === undefined || isRemoval) return `${writer} ${isRemoval ? 'removes' : 'creates'} ${nameOf(object)}`;
  return `${writer} changes ${nameOf(object)}: ${changesOf(old, object).join(' ')}`;
}

/** Returns the changed fields as `name=value`, by their last name. Conditions are named by their type. */
export function changesOf(old: unknown, value: unknown, name = ''): string[] {
  if (deepEqual(old, value) || unprinted.test(name)) return [];
  const isMap = (one: unknown): boolean => typeof one === 'object' && one !== null && !Array.isArray(one);
  if (name !== 'conditions' && !isMap(value)) return [`${name}=${JSON.stringify(value) ?? ''}`];
  const fieldsOf = (one: unknown): Record<string, unknown> =>
    Array.isArray(one)
      ? Object.fromEntries(one.map(({ type, status, reason = '' }) => [type, `${status} ${reason}`.trim()]))
      : { ...(one as object) };
  const before = fieldsOf(old);
  const after = fieldsOf(value);
  return Object.keys({ ...before, ...after }).flatMap((field) => changesOf(before[field], after[field], field));
}
