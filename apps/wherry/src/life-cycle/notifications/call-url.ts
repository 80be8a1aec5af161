import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import * as https from 'node:https';
import { getCACertificates } from 'node:tls';
import { trustAnchors } from '@wherry/basics';
import type { CallFailure } from '../../host/files/notification-files.ts';
import type { Post } from './messages.ts';

// An import would also load undici, which takes longer than a request.
const http = process.getBuiltinModule('node:http');
const defaultTimeoutMs = 10_000;
const maxPauseMs = 30 * 60_000;

interface CallOptions {
  /** Without it, the request is a GET. */
  post?: Post;
  /** The failure of the call before. */
  earlier?: CallFailure | undefined;
  nowMs: number;
  timeoutMs?: number;
}

/**
 * Sends one request, and returns its failure. The reason has no part of the URL or of the response, which may repeat
 * the URL. A redirect is a failure, because it would lead root's request to a place that the owner has not chosen.
 */
export async function callUrl(url: string, options: CallOptions): Promise<CallFailure | undefined> {
  const { post, earlier, nowMs, timeoutMs = defaultTimeoutMs } = options;
  const failure = (reason: string, wantedPauseMs = 0): CallFailure => {
    const sinceMs = Math.min(earlier?.sinceMs ?? nowMs, nowMs);
    // The pause doubles. A receiver that does not answer may still show each attempt.
    return { sinceMs, reason, retryAtMs: nowMs + Math.min(Math.max(nowMs - sinceMs, wantedPauseMs), maxPauseMs) };
  };
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const { statusCode = 0, headers } = await send(new URL(url), post, signal);
    if (statusCode >= 200 && statusCode < 300) return undefined;
    const advice = statusCode >= 300 && statusCode < 400 ? '; redirects are not followed, so give the final URL' : '';
    const reason = `the receiver answered ${statusCode} ${http.STATUS_CODES[statusCode] ?? ''}`.trim() + advice;
    return failure(reason, Number(headers['retry-after']) * 1000 || 0);
  } catch (error) {
    if (signal.aborted) return failure(`the receiver did not answer within ${timeoutMs / 1000} s`);
    return failure(`the request failed (${(error as NodeJS.ErrnoException).code ?? (error as Error).name})`);
  }
}

/** Whether a call must wait after a failure. A time that is too far ahead comes from a wrong clock. */
export function isPaused(failure: CallFailure | undefined, nowMs: number): boolean {
  const pauseMs = (failure?.retryAtMs ?? 0) - nowMs;
  return pauseMs > 0 && pauseMs <= maxPauseMs;
}

async function send(url: URL, post: Post | undefined, signal: AbortSignal): Promise<IncomingMessage> {
  const options = { method: post ? 'POST' : 'GET', headers: { 'user-agent': 'wherry', ...post?.headers }, signal };
  const request =
    url.protocol === 'http:' ? http.request(url, options) : https.request(url, { ...options, ...trust() });
  // `once` reports the errors before the response. Later ones do not matter.
  request.on('error', () => undefined).end(post?.body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  request.destroy();
  return response;
}

/** An ntfy at home may have its certificate from an authority that the owner has installed on the host. */
function trust(): https.RequestOptions {
  return trustAnchors([...new Set([...getCACertificates('default'), ...getCACertificates('system')])].join('\n'));
}
