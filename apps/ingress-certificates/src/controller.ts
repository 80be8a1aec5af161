import { isDeepStrictEqual } from 'node:util';
import { configMaps, type Ingress, ingresses as ingressResource, secrets } from '@wherry/api';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import { isNotFound } from '@wherry/apimachinery';
import { customResource, EventRecorder, Informer, type RestClient, runWorkers, WorkQueue } from '@wherry/client';
import { CertificateKeeper, type KeeperOptions } from './certificate-keeper.ts';
import { asIngress, type IngressRoute, namespacesByHost, sitesOf } from './core/sites.ts';

const { namespace, servingNamespace, name, credentialsName } = ingressCertificates;
const hostsName = 'ingress-hosts';
const routeResource = customResource<IngressRoute>({
  group: 'traefik.io',
  version: 'v1alpha1',
  kind: 'IngressRoute',
  plural: 'ingressroutes',
});
/** Each task has its own worker, because an order can take minutes. */
const tasks = ['certificates', 'hosts'] as const;

/** Keeps the certificates and the list of hosts current, until the signal aborts. */
export async function runController(options: Omit<KeeperOptions, 'events'>, signal: AbortSignal): Promise<void> {
  const { client, log, clock } = options;
  const queue = new WorkQueue<(typeof tasks)[number]>({ clock, maxDelayMs: 60_000 });
  const wake = (): void => tasks.forEach((task) => queue.add(task));
  const onError = (error: unknown, delayMs: number) => log.warn({ err: error, delayMs }, 'list or watch failed');
  const named = (one: string) => ({ namespace, fieldSelector: `metadata.name=${one}`, onError });
  // Ingresses must get their renewals even if somebody has deleted the definitions of Traefik's kinds.
  const routesAreMissing = Promise.withResolvers<void>();
  const routes = new Informer(client, routeResource, {
    startsWithNewest: true,
    onError: (error, delayMs) => (isNotFound(error) ? routesAreMissing.resolve() : onError(error, delayMs)),
  });
  const ingresses = new Informer(client, ingressResource, { startsWithNewest: true, onError });
  const informers = [
    ingresses,
    routes,
    new Informer(client, configMaps, named(name)),
    new Informer(client, secrets, named(name)),
    new Informer(client, secrets, named(credentialsName)),
    new Informer(client, secrets, { namespace: servingNamespace, onError }),
  ];
  for (const informer of informers) informer.addHandler({ onAdd: wake, onUpdate: wake, onDelete: wake });

  const events = new EventRecorder(client, name, {
    onError: (error) => log.warn({ err: error }, 'an event could not be written'),
  });
  const keeper = new CertificateKeeper({ ...options, events });
  const reconcile = (task: string) => {
    const all = [...ingresses.store.list(), ...routes.store.list().map(asIngress)];
    return task === 'hosts' ? recordHosts(client, all, signal) : keeper.reconcile(sitesOf(all), signal);
  };
  const work = async (): Promise<void> => {
    await ingresses.waitForSync(signal);
    await Promise.race([routes.waitForSync(signal), routesAreMissing.promise]);
    await runWorkers(queue, tasks.length, reconcile, signal, (task, error) =>
      log.warn({ err: error, task }, 'could not reconcile'),
    );
  };
  try {
    await Promise.all([...informers.map((informer) => informer.run(signal)), work()]);
  } finally {
    queue.shutDown();
    await events.flush();
  }
}

async function recordHosts(client: RestClient, ingresses: readonly Ingress[], signal: AbortSignal): Promise<void> {
  const data = namespacesByHost(ingresses);
  const live = await client.resource(configMaps).get(hostsName, { namespace, signal });
  if (!isDeepStrictEqual({ ...live.data }, data))
    await client.resource(configMaps).update({ ...live, data }, { signal });
}
