import { hash, randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Pod } from '@wherry/api';
import type { JsonPatchOperation, KubeObject } from '@wherry/apimachinery';
import { readStream } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { serveHealth, type HealthServer, type Logger, type ServeHealthOptions } from '@wherry/daemon';
import type { KeyPair } from '@wherry/pki';
import { admitPod, reviewAutoscaler } from '../core/admission.ts';
import { autoscalers, type Autoscaler } from '../core/autoscaler.ts';
import { checkpoints } from '../core/checkpoint.ts';
import type { ClusterCache } from './cluster-cache.ts';

export interface WebhookOptions extends Pick<ServeHealthOptions, 'host' | 'port' | 'health' | 'metrics'> {
  readonly identity: KeyPair;
  readonly cache: ClusterCache;
  readonly log: Logger;
}

export interface WebhookServer extends HealthServer {
  readonly path: string;
}

interface AdmissionRequest {
  readonly uid: string;
  readonly namespace: string;
  readonly kind: { readonly kind: string };
  readonly object: KubeObject;
}

const maxBodyBytes = 3 * 2 ** 20;
/** Label of the checkpoint with which `isWebhookCalled` tests the webhook. */
const probeLabel = 'wherry.io/webhook-probe';

/**
 * Serves the admission webhook, with health checks and metrics. The webhook never rejects a request.
 *
 * Its responses contain the recommendations of any namespace, and the apiserver sends no credentials to webhooks. So the
 * path is a secret, which the caller writes into the configuration of the webhook.
 */
export async function serveWebhook({ identity, cache, log, ...options }: WebhookOptions): Promise<WebhookServer> {
  const path = `/mutate/${randomBytes(16).toString('hex')}`;
  const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?', 1)[0] ?? '';
  // The time of a comparison of hashes reveals nothing about the path.
  const isWebhook = (request: IncomingMessage): boolean => hash('sha256', pathOf(request)) === hash('sha256', path);
  const notFound = { status: 404, contentType: 'text/plain', body: '404 page not found\n' };
  const authorize = (request: IncomingMessage) =>
    Promise.resolve(isWebhook(request) || pathOf(request) === '/metrics' ? undefined : notFound);
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<boolean> => {
    if (!isWebhook(request) || request.method !== 'POST') return false;
    try {
      const bytes = await readStream(request, maxBodyBytes, `the request is larger than ${maxBodyBytes} bytes`);
      const review = JSON.parse(bytes.toString()) as { request: AdmissionRequest };
      const body = JSON.stringify(await answer(review.request, cache));
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    } catch (error) {
      log.warn({ err: error }, 'admission request failed');
      response.writeHead(400, { 'content-type': 'text/plain' }).end('the admission request could not be processed\n');
    }
    return true;
  };
  return { ...(await serveHealth({ ...options, tls: { ...identity, authorize }, handle })), path };
}

/**
 * Tests with a dry run whether the apiserver reaches the webhook. Its failures are ignored, so without this test each
 * round would evict pods and get the same ones back.
 */
export async function isWebhookCalled(client: RestClient, namespace: string, signal: AbortSignal): Promise<boolean> {
  const probe = { metadata: { generateName: 'webhook-probe-', namespace, labels: { [probeLabel]: 'sent' } } };
  const { metadata } = await client.resource(checkpoints).create(probe, { dryRun: true, signal });
  return metadata.labels?.[probeLabel] === 'answered';
}

async function answer({ uid, namespace, kind, object }: AdmissionRequest, cache: ClusterCache): Promise<object> {
  // Without the LimitRanges, a patch could make the apiserver reject the pod.
  if (!cache.hasSynced) throw new Error('caches have not synced');
  let patch: JsonPatchOperation[] = [];
  let warnings: string[] = [];
  if (kind.kind === 'Pod') patch = admitPod(object as Pod, await cache.viewWithOwners(namespace, object as Pod));
  else if (kind.kind === autoscalers.kind) {
    // The schema is validated after this webhook, so the target may be missing.
    const { spec } = object as Partial<Autoscaler>;
    if (spec?.targetRef) warnings = reviewAutoscaler(object as Autoscaler, cache.view(namespace));
  } else patch = [{ op: 'add', path: '/metadata/labels', value: { [probeLabel]: 'answered' } }];
  const change = patch.length > 0 && {
    patchType: 'JSONPatch',
    patch: Buffer.from(JSON.stringify(patch)).toString('base64'),
  };
  const response = { uid, allowed: true, warnings, ...change };
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response };
}
