import { readFileSync } from 'node:fs';
import { connect, type ClientHttp2Session } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Identity } from '../../harness/control-plane/apiserver-process.ts';
import { benchConfigMap } from '../../harness/control-plane/bench-client.ts';

/**
 * A separate process: `overload-generator.ts IDENTITY USER REQUESTS SECONDS` keeps REQUESTS requests in flight. Like
 * client-go, it waits before it repeats a rejected request. Prints the result as JSON.
 */
export interface OverloadResult {
  /** The number of responses by HTTP status. */
  readonly statuses: Readonly<Record<string, number>>;
  /** Responses with status 429 and without the header Retry-After. */
  readonly withoutRetryAfter: number;
}

const path = '/api/v1/namespaces/default/configmaps';
const streams = 100;

const [identityFile, user, requests, seconds] = process.argv.slice(2) as [string, string, string, string];
const identity = JSON.parse(readFileSync(identityFile, 'utf8')) as Identity;
const statuses: Record<string, number> = {};
let withoutRetryAfter = 0;
let sent = 0;
const until = performance.now() + Number(seconds) * 1_000;

const sessions = Array.from({ length: Math.ceil(Number(requests) / streams) }, () =>
  connect(`https://localhost:${identity.port}`, { ...identity, peerMaxConcurrentStreams: streams }),
);
await Promise.all(sessions.flatMap((session) => Array.from({ length: streams }, () => repeat(session))));
for (const session of sessions) session.close();
process.stdout.write(JSON.stringify({ statuses, withoutRetryAfter } satisfies OverloadResult));

async function repeat(session: ClientHttp2Session): Promise<void> {
  while (performance.now() < until) {
    const { status, retryAfter } = await ask(session, sent++);
    statuses[status] = (statuses[status] ?? 0) + 1;
    if (status === 429 && retryAfter === undefined) withoutRetryAfter++;
    if (retryAfter !== undefined) await sleep(Number(retryAfter) * 1_000);
  }
}

/** Sends a write, a list or one of two reads, in turn. */
function ask(session: ClientHttp2Session, n: number): Promise<{ status: number; retryAfter: string | undefined }> {
  const body = n % 4 === 0 ? benchConfigMap(`overload-${process.pid}-${n}`) : undefined;
  const readPath = n % 4 === 1 ? `${path}?limit=500` : `${path}/map-${n % 500}`;
  const stream = session.request({
    ':method': body === undefined ? 'GET' : 'POST',
    ':path': body === undefined ? readPath : path,
    'content-type': 'application/json',
    'impersonate-user': user,
  });
  return new Promise((resolve) => {
    let answer = { status: 0, retryAfter: undefined as string | undefined };
    stream.on('response', (headers) => {
      answer = { status: headers[':status'] ?? 0, retryAfter: headers['retry-after'] };
    });
    stream.on('error', () => undefined);
    stream.on('close', () => resolve(answer));
    stream.resume();
    stream.end(body);
  });
}
