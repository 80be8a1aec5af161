import type { Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { quoteJson } from '../audit/quote-json.ts';
import { formatMicroTime } from '../audit/timestamp.ts';
import type { Entry } from '../cache/entry.ts';
import type { WatchEventType } from '../cache/watcher.ts';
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

const maxUserAgent = 256;
const maxPath = 8_192;

/**
 * Formats a request as a line of JSON. The text is built without JSON.stringify(), which would delay the request for
 * longer.
 */
export function formatRequestMessage(request: AnsweredRequest): string {
  const { info, subject, written, code } = request;
  let text = `{"type":"REQUEST","time":"${formatMicroTime(request.startedAt)}","endTime":"${formatMicroTime(request.endedAt)}"`;
  text += formatClient(request.client);
  text += `,"verb":${quoteName(info.verb)},"code":${code}`;
  if (!info.isResource) return `${text},"path":${quoteJson(truncate(info.path, maxPath))}}\n`;
  text += formatSubject(subject);
  if (info.subresource !== '') text += `,"subresource":${quoteName(info.subresource)}`;
  return `${text}${written === undefined ? '' : formatEntry(subject, written)}}\n`;
}

/** Formats a watch event as a line of JSON. `at` is a time of performance.now(). */
export function formatEventMessage(
  client: TraceClient,
  event: WatchEventType,
  subject: TraceSubject,
  entry: Entry,
  at: number,
): string {
  const head = `{"type":"EVENT","time":"${formatMicroTime(at)}"${formatClient(client)},"event":"${event}"`;
  return `${head}${formatSubject(subject)}${formatEntry(subject, entry)}}\n`;
}

/** Formats the message that tells a reader how many messages were dropped. */
export function formatLostMessage(count: number): string {
  return `{"type":"LOST","count":${count}}\n`;
}

/** Formats the first message that a reader of the trace receives. `apiserver` is the address of this apiserver. */
export function formatOpenedMessage(apiserver: string, at: number): string {
  return `{"type":"OPENED","time":"${formatMicroTime(at)}","apiserver":${quoteJson(apiserver)}}\n`;
}

/** Formats the message that tells readers whether the store's leader is in the process of this apiserver. */
export function formatStoreMessage(isLeader: boolean, at: number): string {
  return `{"type":"STORE","time":"${formatMicroTime(at)}","isLeader":${isLeader}}\n`;
}

function formatClient({ user, userAgent, from }: TraceClient): string {
  const text = `,"user":${quoteJson(user)},"userAgent":${quoteJson(userAgent.slice(0, maxUserAgent))}`;
  return from === '' ? text : `${text},"from":${quoteJson(from)}`;
}

function formatSubject({ group, kind, namespace, name }: TraceSubject): string {
  let text = group === '' ? '' : `,"group":${quoteName(group)}`;
  text += `,"kind":${quoteJson(kind)}`;
  if (namespace !== '') text += `,"namespace":${quoteName(namespace)}`;
  return name === '' ? text : `${text},"name":${quoteName(name)}`;
}

/** Quotes a part of a request. One long URL must not fill the buffer of a reader. */
function quoteName(text: string): string {
  return quoteJson(truncate(text, maxName));
}

/** The object that was formatted last. Many watches deliver the same event, one after the other. */
let last: { readonly entry: Entry; readonly text: string } | undefined;

/**
 * Formats the UID, resource version and owners of an object, and the state of a pod. Returns an empty text for a
 * Secret.
 */
function formatEntry({ group, kind }: TraceSubject, entry: Entry): string {
  if (kind === 'Secret' && group === '') return '';
  if (last?.entry === entry) return last.text;
  const { uid = '', ownerReferences } = entry.object.metadata;
  let text = `,"uid":${quoteJson(uid)},"resourceVersion":"${entry.revision}"`;
  if (ownerReferences !== undefined && ownerReferences.length > 0) text += `,"owners":${formatOwners(ownerReferences)}`;
  if (kind === 'Pod' && group === '') text += formatPodState(entry.object as Pod);
  last = { entry, text };
  return text;
}

/** Formats the node and the state of a pod, so that readers can follow its start without further requests. */
function formatPodState({ metadata, spec, status }: Pod): string {
  let text = spec.nodeName === undefined ? '' : `,"node":${quoteJson(spec.nodeName)}`;
  if (status?.phase !== undefined) text += `,"phase":${quoteJson(status.phase)}`;
  if (metadata.deletionTimestamp !== undefined) text += ',"deleting":true';
  const isReady = status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True');
  return isReady === true ? `${text},"ready":true` : text;
}

function formatOwners(owners: NonNullable<KubeObject['metadata']['ownerReferences']>): string {
  return JSON.stringify(owners.map(({ kind, name, uid }) => ({ kind, name, uid })));
}
