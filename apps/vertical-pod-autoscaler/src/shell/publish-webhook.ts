import type { MutatingWebhookConfiguration, WebhookClientConfig } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { Informer, runWorkers, WorkQueue, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { builtInResource } from '../core/workloads.ts';

const name = 'vpa-webhook-config';
/** `wherry` knows this name, and does not report the path as a change of a user. */
const fieldManager = 'vertical-pod-autoscaler';
const configurations = builtInResource<MutatingWebhookConfiguration>(
  'admissionregistration.k8s.io',
  'v1',
  'MutatingWebhookConfiguration',
  false,
);

/** Keeps the CA and the secret path of this process in the configuration of the webhook, until the signal aborts. */
export async function publishWebhook(
  client: RestClient,
  { ca, path }: { readonly ca: string; readonly path: string },
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const caBundle = Buffer.from(ca).toString('base64');
  const wanted = ({ service, url }: WebhookClientConfig): WebhookClientConfig =>
    service ? { caBundle, service: { ...service, path } } : { caBundle, url: new URL(path, url).href };
  const informer = new Informer(client, configurations, {
    fieldSelector: `metadata.name=${name}`,
    onError: (error, delayMs) => log.warn({ err: error, delayMs }, 'list or watch failed'),
  });
  const queue = new WorkQueue();
  // The delay slows down two processes that overwrite each other, such as a new pod and one on a lost node.
  informer.addHandler({ onAdd: () => queue.add(name), onUpdate: () => queue.addAfter(name, 10_000) });
  const publish = async (): Promise<void> => {
    const webhooks = informer.store.get(name)?.webhooks ?? [];
    const outdated = webhooks.filter(({ clientConfig }) => !deepEqual(clientConfig, wanted(clientConfig)));
    if (outdated.length === 0) return;
    const patch = { webhooks: outdated.map((one) => ({ name: one.name, clientConfig: wanted(one.clientConfig) })) };
    await client.resource(configurations).patch(name, patch, { type: 'strategic', fieldManager, signal });
  };
  const onError = (_: string, error: unknown): void => log.warn({ err: error }, 'the webhook could not be published');
  try {
    await Promise.all([informer.run(signal), runWorkers(queue, 1, publish, signal, onError)]);
  } finally {
    queue.shutDown();
  }
}
