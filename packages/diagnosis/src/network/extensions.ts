import type { APIService, MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '@wherry/api';
import { getCondition } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, symptomOf, type Explanation, type Observation } from '../finding.ts';
import { commandOn, replaceCommand } from '../repairs/commands.ts';
import { afterSaving } from '../repairs/recreate.ts';
import { sentence, titleOf } from '../wording.ts';

type Configuration = ValidatingWebhookConfiguration | MutatingWebhookConfiguration;

export interface Webhook {
  readonly configuration: Configuration;
  readonly webhook: NonNullable<Configuration['webhooks']>[number];
  readonly index: number;
}

/** Time in which the pods of a new API normally start. */
const startMs = 120_000;

/** Reports admission webhooks and aggregated APIs that the apiserver cannot reach. */
export function* checkExtensions(view: ClusterView): Iterable<Observation> {
  for (const found of webhooksOf(view)) {
    const { name, clientConfig, failurePolicy, rules = [] } = found.webhook;
    if (failurePolicy === 'Ignore' || clientConfig.service === undefined) continue;
    const refused = rules.map(
      ({ operations = [], resources = [] }) => `${operations.join(', ')} of ${resources.join(', ')}`,
    );
    yield* checkService(view, found.configuration, clientConfig.service, {
      reason: 'WebhookFails',
      subject: `The apiserver refuses all requests that the webhook ${name} must check`,
      evidence: [`Its failurePolicy is Fail. It checks ${refused.join('; ') || 'nothing'}.`],
      repair: `# Install the webhook's server. To admit the requests unchecked instead:\n${webhookRepair(found)}`,
    });
  }
  for (const api of view.list('APIService')) yield* checkApi(view, api);
}

/** Returns the other namespaces whose Services may explain a problem of one namespace. */
export function extensionNamespaces(view: ClusterView, namespace: string): string[] {
  const failures = view.snapshot.objects.map((object) =>
    object.kind === 'Event' ? (object as { message?: string }).message : '',
  );
  const named = new Set(failures.map((message) => failingWebhookName(message ?? '')));
  const ofWebhooks = webhooksOf(view)
    .filter(({ webhook }) => named.has(webhook.name))
    .map(({ webhook }) => webhook.clientConfig.service);
  const ofApis = view
    .list('APIService')
    .filter(isUnavailable)
    .map(({ spec }) => spec?.service);
  return [...new Set([...ofWebhooks, ...ofApis].map((service) => service?.namespace ?? namespace))];
}

export function failingWebhookName(message: string): string | undefined {
  return /failed calling webhook "([^"]+)"/.exec(message)?.[1];
}

export function findWebhook(view: ClusterView, name: string): Webhook | undefined {
  return webhooksOf(view).find(({ webhook }) => webhook.name === name);
}

export function webhookRepair({ configuration, index }: Webhook): string {
  return replaceCommand(configuration, `/webhooks/${index}/failurePolicy`, 'Ignore');
}

function webhooksOf(view: ClusterView): Webhook[] {
  return [...view.list('ValidatingWebhookConfiguration'), ...view.list('MutatingWebhookConfiguration')].flatMap(
    (configuration) => (configuration.webhooks ?? []).map((webhook, index) => ({ configuration, webhook, index })),
  );
}

function isUnavailable({ status }: APIService): boolean {
  return getCondition(status?.conditions, 'Available')?.status === 'False';
}

function* checkApi(view: ClusterView, api: APIService): Iterable<Observation> {
  if (!isUnavailable(api) || api.spec?.service === undefined) return;
  const { message, lastTransitionTime } = getCondition(api.status?.conditions, 'Available') ?? {};
  const subject = `The API ${api.spec.group}/${api.spec.version} is unavailable, so no namespace can be deleted`;
  const found: Omit<Explanation, 'cause'> = {
    reason: 'ApiUnavailable',
    evidence: [`The condition Available of ${titleOf(api)} is False: ${sentence(message)}`],
    repair: `# Repair the server of this API. If it was removed on purpose:\n${afterSaving(api, commandOn('delete', api))}`,
  };
  yield* checkService(view, api, api.spec.service, { ...found, subject });
  if (view.ageMs(lastTransitionTime) > startMs)
    yield faultOf(api, { ...found, part: 'unknown', isLastResort: true, cause: `${subject}: ${sentence(message)}` });
}

function* checkService(
  view: ClusterView,
  object: KubeObject,
  { name = '', namespace }: { readonly name?: string | undefined; readonly namespace?: string | undefined },
  { subject, ...found }: Omit<Explanation, 'cause'> & { readonly subject: string },
): Iterable<Observation> {
  const service = view.get('Service', name, namespace);
  if (service !== undefined) yield symptomOf(object, service);
  if (!view.isMissing('Service', name, namespace)) return;
  yield faultOf(object, {
    ...found,
    part: name,
    cause: `${subject}. Its Service ${namespace}/${name} does not exist.`,
  });
}
