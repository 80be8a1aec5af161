import { findIngressBackend } from '@wherry/api/ingress-routing';
import type { Ingress } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import { host } from '../../client/host.ts';
import { listObjects } from '../../client/objects.ts';
import { describeError } from '../../client/request.ts';
import { objectPath } from '../../client/resource.ts';
import { stream } from '../../client/stream.ts';
import { services } from '../../picture/source/sandbox.ts';
import { ExpressionError, type Facts } from '../format/expression.ts';
import type { Condition, RequestCheck } from '../format/lesson.ts';
import { factsOf } from './facts.ts';

export interface Verdict {
  /** The first condition that does not hold. Without one, the step is done. */
  readonly unmet?: Condition;
  /** The reason, for the author of the lesson. */
  readonly reason?: string | undefined;
  /** A sentence for the user, if the condition could not be checked. */
  readonly problem?: string;
  /** Whether the check is so expensive that it must not be repeated. */
  readonly isFinal?: boolean;
}

const requestTimeoutMs = 5_000;
const maxResponseLength = 1 << 20;
const ingresses = { group: 'networking.k8s.io', version: 'v1', plural: 'ingresses' };

/** Checks the conditions of a step once, in their order. */
export async function runCheck(check: readonly Condition[], namespace: string): Promise<Verdict> {
  const facts = factsOf(namespace);
  for (const condition of check) {
    try {
      const reason = await findReason(condition, facts, namespace);
      if (reason !== undefined) return { unmet: condition, reason };
    } catch (error) {
      if (!(error instanceof ExpressionError)) return { unmet: condition, problem: describeError(error as Error) };
      const problem = `The check in line ${condition.line} of the lesson is wrong: ${error.message}.`;
      return { unmet: condition, problem, isFinal: error.isOverLimit };
    }
  }
  return {};
}

/** Returns the reason why a condition does not hold, or undefined if it holds. */
async function findReason(condition: Condition, facts: Facts, namespace: string): Promise<string | undefined> {
  if ('request' in condition) return sendRequest(condition.request, namespace);
  const { holds, missing = 'the expression is false' } = await condition.expression(facts, host.nowMs());
  return holds ? undefined : missing;
}

/** Sends the request through the apiserver's proxy, which reaches only the pods of the namespace. */
async function sendRequest({ url, contains }: RequestCheck, namespace: string): Promise<string | undefined> {
  const isService = !url.hostname.includes('.');
  const name = isService ? `${url.hostname}:${url.port || 80}` : await findBackend(url, namespace);
  if (name === undefined) return `no Ingress with an address has a rule for ${url.href}`;
  const path = objectPath({ ...services, namespace, name }, `proxy${url.pathname}${url.search}`);
  const signal = AbortSignal.timeout(requestTimeoutMs);
  const decoder = new TextDecoder();
  let text = '';
  try {
    // A failed request is normal here, and browsers report only those of streams without an error in the console.
    for await (const chunk of stream(path, { signal })) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length > maxResponseLength) break;
    }
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    // The learner cannot repair a missing permission, or a pod whose program is not simulated.
    if (error.reason === 'Forbidden' || /\bsimulated?\b/.test(error.message)) throw error;
    return `the request has failed: ${error.message.slice(0, 200)}`;
  }
  if (signal.aborted) return 'the request got no answer';
  return text.includes(contains) ? undefined : `the response is ${JSON.stringify(text.slice(0, 200))}`;
}

/** Returns the `SERVICE:PORT` to which an ingress controller sends a request. */
async function findBackend(url: URL, namespace: string): Promise<string | undefined> {
  const { items } = await listObjects<Ingress>(ingresses, { namespace });
  const served = items.filter(({ status }) => status?.loadBalancer?.ingress?.length);
  const service = findIngressBackend(served, url.host, url.pathname)?.backend.service;
  return service && `${service.name}:${service.port?.number ?? service.port?.name}`;
}
