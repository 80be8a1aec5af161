import { StatusError, type ObjectMeta } from '@wherry/apimachinery';
import type { AnswerFault, FaultInjector, FaultRequest, OpenWatch, WatchFaults } from '@wherry/apiserver';
import { ClusterFaults, matchesClient } from '@wherry/standalone/for-check-operator';
import { unrecordedKinds } from './cluster-state.ts';
import { labelOf, type IsIgnored } from './fields.ts';
import type { Masks } from './masks.ts';

export interface Write {
  /** The verb, with the subresource, such as `update-status`. */
  readonly verb: string;
  readonly kind: string;
  readonly label: string;
  /** Whether a real apiserver could answer with a conflict. */
  readonly canConflict: boolean;
  /** The revision of the change; undefined if the request has changed nothing. */
  revision?: number;
  error?: string;
}

/** Called before a write, and may throw its error. The returned function is called before the answer. */
export type WriteHook = (write: Write, request: FaultRequest) => (() => AnswerFault | undefined) | undefined;

const readVerbs = new Set(['get', 'list', 'watch']);
export const maxRecorded = 10_000;

/** Records the requests of the operator, from inside the apiserver. */
export class Traffic implements FaultInjector {
  readonly isArmed = true;
  readonly faults: ClusterFaults = new ClusterFaults(() => true);
  /** The answered writes. */
  readonly writes: Write[] = [];
  readonly watches: Set<FaultRequest> = new Set();
  readonly kindsWithEvents: Set<string> = new Set();
  /** The kinds that the operator reads with `resourceVersion=0`. */
  readonly kindsOfAnyAge: Set<string> = new Set();
  /** The different requests of the current process. A new one is a sign of progress, but a periodic one is not. */
  readonly requests: Set<string> = new Set();
  /** The descriptions of forbidden requests, by request. */
  readonly denied: Map<string, string> = new Map();
  readonly leases: Map<string, { name: string; namespace: string }> = new Map();
  readonly pending: Map<FaultRequest, { write: Write; after?: ReturnType<WriteHook> }> = new Map();
  onWrite: WriteHook | undefined;
  readonly #masks: Masks;
  readonly #isIgnored: IsIgnored;

  constructor(masks: Masks, isIgnored: IsIgnored) {
    this.#masks = masks;
    this.#isIgnored = isIgnored;
  }

  get watchedKinds(): Set<string> {
    return new Set(this.watches.values().map(({ kind }) => kind));
  }

  async beforeRequest(
    request: FaultRequest,
    _gone: AbortSignal,
    readMetadata: () => Promise<Partial<ObjectMeta>>,
  ): Promise<undefined> {
    const { kind, info } = request;
    if (!isOperator(request) || kind === '' || readVerbs.has(info.verb)) return;
    const sent = await readMetadata();
    const name = info.name || sent.name || `${sent.generateName ?? ''}*`;
    const namespace = kind === 'Namespace' ? '' : info.namespace;
    const label = labelOf(kind, { name, namespace });
    if (kind === 'Lease' && this.leases.size < maxRecorded) this.leases.set(label, { name, namespace });
    if (unrecordedKinds.has(kind) || this.#isIgnored(kind, name)) return;
    const verb = info.subresource === '' ? info.verb : `${info.verb}-${info.subresource}`;
    const canConflict = info.verb === 'update' || (info.verb === 'patch' && Boolean(sent.resourceVersion));
    const write = { verb, kind, label: this.#masks.name(label), canConflict };
    // The write is recorded even if the hook throws.
    this.pending.set(request, { write });
    const after = this.onWrite?.(write, request);
    this.pending.set(request, { write, after });
  }

  wrote(request: FaultRequest, { revision }: { readonly revision: number }): void {
    const write = this.pending.get(request)?.write;
    if (write) write.revision = revision;
  }

  beforeAnswer(request: FaultRequest, error: unknown): AnswerFault | undefined {
    if (!isOperator(request)) return undefined;
    const { kind, info } = request;
    const status = error instanceof StatusError ? error.status : undefined;
    const key = `${info.verb} ${info.path}`;
    if (this.requests.size < maxRecorded && kind !== 'Event') this.requests.add(key);
    const denial = status?.code === 403 ? describeDenial(request, status.message ?? '') : undefined;
    // A later step may grant the permission.
    if (denial === undefined) this.denied.delete(key);
    else if (this.denied.size < maxRecorded && !this.#isIgnored(kind, info.name)) this.denied.set(key, denial);
    const { write, after } = this.pending.get(request) ?? {};
    if (write === undefined) return undefined;
    this.pending.delete(request);
    if (error !== undefined) write.error = `${status?.code ?? 500} ${status?.reason ?? ''}`.trim();
    const answer = after?.();
    if (this.writes.length < maxRecorded) this.writes.push(write);
    return answer;
  }

  revisionToList(request: FaultRequest, newest: number): number {
    if (isOperator(request)) this.kindsOfAnyAge.add(request.kind);
    return this.faults.revisionToList(request, newest);
  }

  watchOpened(request: FaultRequest, watch: OpenWatch): WatchFaults {
    const faults = this.faults.watchOpened(request, watch);
    if (!isOperator(request) || unrecordedKinds.has(request.kind)) return faults;
    this.watches.add(request);
    return {
      beforeEvent: (type, key) => {
        this.kindsWithEvents.add(request.kind);
        return faults.beforeEvent(type, key);
      },
      closed: () => {
        this.watches.delete(request);
        faults.closed();
      },
    };
  }
}

function isOperator(request: FaultRequest): boolean {
  return matchesClient(undefined, request);
}

/** Admission answers with 403 too, for example in a namespace that is being deleted. Only RBAC counts here. */
function describeDenial({ info, kind }: FaultRequest, message: string): string | undefined {
  const { verb, group, resource, subresource, namespace } = info;
  if (message.includes('attempting to grant RBAC')) return `${verb} a ${kind} with permissions that it does not have`;
  if (!message.includes(` cannot ${verb} `)) return undefined;
  if (!info.isResource) return `${verb} ${info.path}`;
  let description = `${verb} ${resource}`;
  if (group) description += `.${group}`;
  if (subresource) description += `/${subresource}`;
  if (namespace) description += ` in the namespace ${namespace}`;
  return description;
}
