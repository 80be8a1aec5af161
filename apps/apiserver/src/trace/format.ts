import { isPodReady, type Pod } from '@wherry/api';
import type { TraceConnection } from '@wherry/client/trace';
import { formatMicroTime } from '../audit/timestamp.ts';
import type { Entry } from '../cache/entry.ts';
import type { CacheEvent, WatchEventType } from '../cache/watcher.ts';
import { maxName, truncate } from '../request/recorded-text.ts';
import type { RequestInfo } from '../request/request-info.ts';

/** The client that has sent a request or opened a watch. */
export interface TraceClient {
  readonly user: string;
  readonly userAgent: string;
  /** The network address of the client. It distinguishes daemons on several nodes that have the same user. */
  readonly from: string;
}

/** The object that a message is about. `name` and `namespace` are empty if the request has none. */
export interface TraceSubject {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** A request that has been answered. Times are those of performance.now(). */
export interface AnsweredRequest {
  readonly client: TraceClient;
  readonly info: RequestInfo;
  readonly subject: TraceSubject;
  /** The object as the request has written it; undefined if the request has not written it. */
  readonly written: Entry | undefined;
  readonly code: number;
  readonly startedAt: number;
  readonly endedAt: number;
}

export type Connection = Omit<TraceConnection, 'type' | 'time'>;

const maxUserAgent = 256;
const maxPath = 8_192;

/** Formats a request as a line of JSON. Names are truncated, because one long URL must not fill a reader's buffer. */
export function formatRequestMessage(request: AnsweredRequest): string {
  const { info, subject, written } = request;
  const head = {
    type: 'REQUEST',
    time: formatMicroTime(request.startedAt),
    endTime: formatMicroTime(request.endedAt),
    ...clientFields(request.client),
    verb: truncate(info.verb, maxName),
    code: request.code,
  };
  if (!info.isResource) return line({ ...head, path: truncate(info.path, maxPath) });
  const subresource = truncate(info.subresource, maxName) || undefined;
  return line({ ...head, ...subjectFields(subject), subresource, ...(written && entryFields(subject, written)) });
}

/** Formats a watch event as a line of JSON. `at` is a time of performance.now(). */
export function formatEventMessage(
  client: TraceClient,
  event: WatchEventType,
  subject: TraceSubject,
  { entry, deleted }: CacheEvent,
  at: number,
): string {
  const stillExists = (event === 'DELETED' && !deleted) || undefined;
  const head = { type: 'EVENT', time: formatMicroTime(at), ...clientFields(client), event, stillExists };
  return line({ ...head, ...subjectFields(subject), ...entryFields(subject, entry) });
}

/** Formats a connection as a line of JSON. The texts that can come from a pod's script are truncated. */
export function formatConnectionMessage(connection: Connection, at: number): string {
  const { address, reason, dnsName, ingress } = connection;
  const texts = {
    address: truncate(address, maxName),
    reason: reason && truncate(reason, maxName),
    dnsName: dnsName && truncate(dnsName, maxName),
    ingress: ingress && { ...ingress, host: truncate(ingress.host, maxName), path: truncate(ingress.path, maxName) },
  };
  return line({ type: 'CONNECTION', time: formatMicroTime(at), ...connection, ...texts });
}

/** Formats the message that tells a reader how many messages were dropped. */
export function formatLostMessage(count: number): string {
  return line({ type: 'LOST', count });
}

/** Formats the first message that a reader of the trace receives. `apiserver` is the address of this apiserver. */
export function formatOpenedMessage(apiserver: string, at: number): string {
  return line({ type: 'OPENED', time: formatMicroTime(at), apiserver });
}

/** Formats the message that tells readers whether the store's leader is in the process of this apiserver. */
export function formatStoreMessage(isLeader: boolean, at: number): string {
  return line({ type: 'STORE', time: formatMicroTime(at), isLeader });
}

function line(message: object): string {
  return `${JSON.stringify(message)}\n`;
}

function clientFields({ user, userAgent, from }: TraceClient): object {
  return { user, userAgent: userAgent.slice(0, maxUserAgent), from: from || undefined };
}

function subjectFields({ group, kind, namespace, name }: TraceSubject): object {
  const shown = (text: string) => truncate(text, maxName) || undefined;
  return { group: shown(group), kind, namespace: shown(namespace), name: shown(name) };
}

/** Returns the UID, resource version and owners of an object, and the state of a pod. Returns nothing of a Secret. */
function entryFields({ group, kind }: TraceSubject, entry: Entry): object {
  if (kind === 'Secret' && group === '') return {};
  const { uid = '', ownerReferences = [] } = entry.object.metadata;
  const owners = ownerReferences.map((owner) => ({ kind: owner.kind, name: owner.name, uid: owner.uid }));
  const fields = { uid, resourceVersion: String(entry.revision), owners: owners.length > 0 ? owners : undefined };
  return kind === 'Pod' && group === '' ? { ...fields, ...podFields(entry.object as Pod) } : fields;
}

/** Returns the node and the state of a pod, so that readers can follow its start without further requests. */
function podFields({ metadata, spec, status }: Pod): object {
  const isReady = isPodReady({ status });
  const deleting = metadata.deletionTimestamp !== undefined || undefined;
  return { node: spec.nodeName, phase: status?.phase, deleting, ready: isReady || undefined };
}
