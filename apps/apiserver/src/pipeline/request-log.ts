import type { IncomingHttpHeaders } from 'node:http';
import { StatusError } from '@wherry/apimachinery';
import type { Logger } from '@wherry/daemon';
import { StorageError } from '@wherry/store';
import { isAllowed, type IdentifiedRequest } from '../access/identify.ts';
import { errorForLog, maxName, maxText, truncate } from '../request/recorded-text.ts';
import { parseRequestInfo } from '../request/request-info.ts';
import { waitingTimeMs } from '../request/waiting-time.ts';
import type { ApiserverMetrics } from './metrics.ts';

interface AnsweredRequest {
  readonly headers: IncomingHttpHeaders;
  readonly code: number;
  readonly durationMs: number;
  readonly sizeBytes: number;
  readonly auditId: string;
  readonly isAggregated: boolean;
}

/** Counts requests and, at the level debug, logs them. */
export class RequestLog {
  readonly #log: Logger;
  readonly #metrics: ApiserverMetrics;

  constructor(log: Logger, metrics: ApiserverMetrics) {
    this.#log = log;
    this.#metrics = metrics;
  }

  /** Records an answered request. `seen` is undefined if the request was malformed. */
  answered(seen: IdentifiedRequest | undefined, request: AnsweredRequest): void {
    if (seen === undefined) return;
    const { info, query } = seen;
    const { headers, code, durationMs, sizeBytes, auditId } = request;
    // As in upstream, an aggregated API server counts its requests itself. Its errors are not those of this server.
    if (!request.isAggregated) {
      this.#metrics.requests.observe({
        info,
        code,
        isAllowed: isAllowed(seen),
        durationMs,
        sizeBytes,
        waitedMs: waitingTimeMs(info),
        isApply: info.verb === 'patch' && headers['content-type']?.startsWith(apply) === true,
        dryRun: query.size > 0 && writes.has(info.verb) ? dryRunOf(query) : '',
      });
    }
    if (!this.#log.isLevelEnabled('debug')) return;
    this.#log.debug({ ...fieldsOf(seen), code, durationMs: Math.round(durationMs * 100) / 100, auditId }, 'request');
  }

  /** Counts a watch or another stream as open until the result is disposed. */
  streaming({ info }: IdentifiedRequest): Disposable {
    return this.#metrics.requests.openStream(info);
  }

  /** Records an upgrade that has ended or was rejected. */
  upgraded(seen: IdentifiedRequest | undefined, code: number, durationMs: number, auditId: string): void {
    if (seen === undefined) return;
    const { info } = seen;
    this.#metrics.requests.observe({
      info,
      code,
      isAllowed: isAllowed(seen),
      durationMs,
      sizeBytes: 0,
      waitedMs: 0,
      isApply: false,
      dryRun: '',
    });
    this.#log.debug({ ...fieldsOf(seen), code, auditId }, 'upgrade');
  }

  /** Counts a request that was rejected because the apiserver was too busy. */
  refused({ info }: IdentifiedRequest): void {
    this.#metrics.requests.terminated(info, 429);
  }

  failed(method: string, url: string, error: unknown): void {
    // A full store is logged once, and not for each write that it refuses.
    if (error instanceof StorageError && error.code === 'no-space') return;
    const info = parseRequestInfo(method, url.split('?', 1)[0]!, undefined);
    const err = errorForLog(info, error);
    // An application that does not answer through the proxy is no fault of the apiserver.
    const isBackendDown = info?.subresource === 'proxy' && error instanceof StatusError && error.code === 503;
    const level = isBackendDown ? 'warn' : 'error';
    this.#log[level]({ method: truncate(method, maxName), url: truncate(url, maxText), err }, 'request failed');
  }
}

function fieldsOf({ info, user }: IdentifiedRequest): object {
  return { verb: truncate(info.verb, maxName), path: truncate(info.path, maxText), user: user?.name };
}

/** The beginning of the media types of server-side apply: YAML or CBOR. */
const apply = 'application/apply-patch+';
const writes = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

function dryRunOf(query: URLSearchParams): '' | 'All' | 'invalid' {
  const values = query.getAll('dryRun');
  if (values.length === 0) return '';
  return values.every((value) => value === 'All') ? 'All' : 'invalid';
}
