import { internalError, jsonPatch } from '@wherry/apimachinery';
import { measureWait } from '../../../request/waiting-time.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from '../../plugin.ts';
import { replaceRequestObject } from '../replace-request-object.ts';
import { CompiledConfigurationCache } from '../compiled-configuration-cache.ts';
import { Reinvocation } from '../reinvocation.ts';
import type { VersionedAttributes } from '../versioned-attributes.ts';
import { matchWebhook, compileWebhooks, callAdmissionWebhook, type CompiledWebhook } from './call-webhook.ts';

/** Prefixes of audit annotations, as in upstream. */
const mutation = 'mutation.webhook.admission.k8s.io/';
const validation = 'validating.webhook.admission.k8s.io/';

const mutatingWebhooks = new CompiledConfigurationCache(['mutatingwebhookconfigurations'], compileWebhooks);

/**
 * Calls the mutating webhooks one after the other. Each webhook receives the object with the changes of the earlier
 * ones.
 */
export const mutatingAdmissionWebhook: AdmissionPlugin = {
  name: 'MutatingAdmissionWebhook',
  connects: true,
  mutate(request, registry) {
    const hooks = mutatingWebhooks.of(request, registry);
    return hooks && callMutatingWebhooks(hooks, request, registry);
  },
};

async function callMutatingWebhooks(
  hooks: Promise<readonly CompiledWebhook[]>,
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<void> {
  const tracker = (request.reinvocation ??= new Reinvocation()).webhooks;
  tracker.beginRun(request.object);
  const round = request.reinvocation.isSecond ? 1 : 0;
  for (const [index, hook] of (await hooks).entries()) {
    const { configuration, webhook } = hook;
    if (!tracker.mustCall(webhook)) continue;
    const attributes = await matchWebhook(hook, request, registry);
    if (attributes === undefined) continue;
    const key = `${mutation}round_${round}_index_${index}`;
    let mutated = false;
    try {
      const reviewed = callAdmissionWebhook(hook, request, registry, attributes, true);
      const verdict = await measureWait(request.context?.info, reviewed);
      if (verdict === undefined) request.context?.audit?.annotate(`failed-open.${key}`, webhook.name);
      mutated = await patchRequest(request, attributes, verdict?.patch ?? [], webhook.name);
    } finally {
      const value = { configuration, webhook: webhook.name, mutated };
      request.context?.audit?.annotate(key, JSON.stringify(value));
    }
    tracker.recordCall(webhook, mutated, webhook.reinvocationPolicy);
  }
  tracker.endRun(request.object);
}

const validatingWebhooks = new CompiledConfigurationCache(['validatingwebhookconfigurations'], compileWebhooks);

/** Calls all validating webhooks in parallel. */
export const validatingAdmissionWebhook: AdmissionPlugin = {
  name: 'ValidatingAdmissionWebhook',
  connects: true,
  validate(request, registry) {
    const hooks = validatingWebhooks.of(request, registry);
    return hooks && callValidatingWebhooks(hooks, request, registry);
  },
};

async function callValidatingWebhooks(
  hooks: Promise<readonly CompiledWebhook[]>,
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<void> {
  const concerned: { hook: CompiledWebhook; attributes: VersionedAttributes }[] = [];
  for (const hook of await hooks) {
    const attributes = await matchWebhook(hook, request, registry);
    if (attributes !== undefined) concerned.push({ hook, attributes });
  }
  const asked = concerned.map(async ({ hook, attributes }, index) => {
    const verdict = await callAdmissionWebhook(hook, request, registry, attributes, false);
    if (verdict === undefined)
      request.context?.audit?.annotate(`failed-open.${validation}round_0_index_${index}`, hook.webhook.name);
  });
  // Wait for all calls, so that none is still running when the request ends. The first denial in the order of the
  // webhooks is thrown.
  const answers = await measureWait(request.context?.info, Promise.allSettled(asked));
  const refused = answers.find((result) => result.status === 'rejected');
  if (refused !== undefined) throw refused.reason;
}

/**
 * Applies the JSON patch of a webhook to the object of the request. Throws 500 for an invalid patch.
 * @returns true if the object has changed
 */
async function patchRequest(
  request: AdmissionRequest,
  attributes: VersionedAttributes,
  patch: readonly unknown[],
  by: string,
): Promise<boolean> {
  if (patch.length === 0) return false;
  try {
    return await replaceRequestObject(request, attributes, `admission webhook ${JSON.stringify(by)}`, (object) =>
      jsonPatch(object, patch),
    );
  } catch (error) {
    throw internalError((error as Error).message);
  }
}
