import { once } from 'node:events';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { JsonMap } from '@wherry/apimachinery';
import { RestClient, type ClientConfig } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { createCa, issue } from '@wherry/pki';
import { expect, onTestFinished } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import type { ApiserverOptions } from '../options.ts';

interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly spec: JsonMap & { token?: string; user?: string; resourceAttributes?: JsonMap };
}

/** Returns the status of a review. With undefined, it has written the response itself, or never will. */
type Reviewer = (spec: Review['spec'], response: ServerResponse) => JsonMap | undefined | Promise<JsonMap>;

const ca = await createCa('webhooks');
const identity = await issue(ca, { commonName: 'webhook', ipAddresses: ['127.0.0.1'], usages: ['server'] });

/** Starts an HTTPS server until the end of the test. */
export async function serveHttps(handle: (request: IncomingMessage, response: ServerResponse) => unknown) {
  const server = createServer(identity, handle).listen(0, '127.0.0.1');
  const stop = (): void => server.close().closeAllConnections();
  onTestFinished(stop);
  await once(server, 'listening');
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: ca.cert, stop };
}

/** Starts a webhook for TokenReviews or SubjectAccessReviews, and writes its kubeconfig. */
export async function startReviewWebhook(reviewer: Reviewer) {
  const reviews: Review[] = [];
  const { url, stop } = await serveHttps(async (request, response) => {
    const review = (await json(request)) as Review;
    reviews.push(review);
    const status = await reviewer(review.spec, response);
    if (status !== undefined) response.end(JSON.stringify({ ...review, status }));
  });
  const kubeconfig = await temporaryFile({
    clusters: [{ name: 'hook', cluster: { server: `${url}/review`, 'certificate-authority-data': btoa(ca.cert) } }],
    contexts: [{ name: 'hook', context: { cluster: 'hook' } }],
    'current-context': 'hook',
  });
  return { kubeconfig, reviews, stop };
}

/** Writes JSON to a file that exists until the end of the test. Returns its path. */
export async function temporaryFile(content: unknown): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'wherry-access-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, 'file');
  await writeFile(path, JSON.stringify(content));
  return path;
}

/** Starts an apiserver that checks its files often, until the end of the test. Its log is written to `logFile`. */
export async function startWithAccess(
  access: ApiserverOptions['externalAccess'],
  more: Partial<ApiserverOptions> = {},
) {
  const metrics = new Registry();
  const logFile = await temporaryFile('');
  const log = createLogger('apiserver', { v: 6, file: logFile });
  const cluster = await startTestApiserver({ externalAccess: { reloadMs: 10, ...access }, metrics, log, ...more });
  onTestFinished(() => cluster.close());
  const open = (config: ClientConfig): RestClient => {
    const client = new RestClient(config);
    onTestFinished(() => client.close());
    return client;
  };
  return {
    admin: cluster.client,
    metrics,
    logFile,
    as: async (user: string, groups?: string[]) => open(await cluster.configFor(user, groups)),
    withToken: (token?: string) => open({ servers: cluster.config.servers, ca: cluster.config.ca, token }),
    /** Replaces a file, and waits until the log has the message about its reload. */
    async rewrite(path: string, content: unknown, message = 'configuration reloaded'): Promise<void> {
      const readLog = () => readFile(logFile, 'utf8');
      const before = (await readLog()).length;
      await writeFile(`${path}.new`, JSON.stringify(content));
      await rename(`${path}.new`, path);
      await eventually(async () => expect((await readLog()).slice(before)).toContain(message));
    },
  };
}
