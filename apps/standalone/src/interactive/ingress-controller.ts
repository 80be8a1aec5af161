import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { ingressClasses, ingresses, type Ingress } from '@wherry/api';
import { simulatedIngress, unservedClassOf } from '@wherry/api/simulated-ingress';
import { deepEqual, isNotFound } from '@wherry/apimachinery';
import { EventRecorder, Informer, keyOf, runWorkers, WorkQueue, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { socketPair } from '@wherry/shell';
import { apply } from '../kit/apply.ts';
import { toStream } from '../network/entrances.ts';
import { LoopbackClients, loopbackHost } from '../network/loopback-clients.ts';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import { IngressProxy } from './ingress-proxy.ts';
import { describeUnsimulatedIngress } from './warnings.ts';

interface IngressContext {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Logger;
  readonly network: SimulatedNetwork;
  readonly components: { run(name: string, work: (signal: AbortSignal) => Promise<void>): void };
}

type Addresses = { ip: string; ports: { port: number; protocol: 'TCP' }[] }[];

/** Thrown if none of the ports can be opened. The message is complete. */
export class IngressPortError extends Error {}

const { className, controller, urlAnnotation } = simulatedIngress;

/** Starts the simulated ingress controller on the first of the ports that is free, and creates its class. */
export async function startIngressController(ports: readonly number[], context: IngressContext): Promise<void> {
  const server = await listen(ports);
  const { port } = server.address() as AddressInfo;
  context.components.run('ingress controller', (signal) => run(server, context, signal));
  const annotations = {
    'ingressclass.kubernetes.io/is-default-class': 'true',
    [urlAnnotation]: `http://${loopbackHost}:${port}`,
  };
  const type = { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass' };
  await apply(context.client, { ...type, metadata: { name: className, annotations }, spec: { controller } });
}

/** Returns the URL of the controller, or undefined if the cluster has none. */
export async function readIngressUrl(client: RestClient): Promise<string | undefined> {
  const { items } = await client.resource(ingressClasses).list();
  return items.find(({ spec }) => spec?.controller === controller)?.metadata.annotations?.[urlAnnotation];
}

/** Removes the class and the addresses that an earlier run with the same data has left. */
export async function removeIngressController(client: RestClient): Promise<void> {
  if ((await readIngressUrl(client)) === undefined) return;
  for (const ingress of (await client.resource(ingresses).list()).items.filter(hasOwnAddress)) {
    await writeAddresses(client, ingress, []);
  }
  await client.resource(ingressClasses).delete(className).catch(ignoreNotFound);
}

async function listen(ports: readonly number[]): Promise<Server> {
  let problem = '';
  for (const port of ports) {
    const server = createServer({ allowHalfOpen: true });
    try {
      await once(server.listen(port, loopbackHost), 'listening');
      return server;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      problem = code === 'EADDRINUSE' ? `the port ${port} is in use` : `the port ${port} cannot be opened: ${message}`;
    }
  }
  throw new IngressPortError(`${problem}. Choose another one with --ingress-port`);
}

async function run(server: Server, context: IngressContext, signal: AbortSignal): Promise<void> {
  const { client, network, log } = context;
  const { port } = server.address() as AddressInfo;
  const informer = new Informer(client, ingresses);
  const proxy = new IngressProxy({ ...context, ingresses: informer, signal });
  const clients = new LoopbackClients();
  network.ingress = proxy;
  server.on('error', (error) => log.warn({ port, err: error }, 'connection not accepted'));
  server.on('connection', (connection) => {
    if (!clients.admit(connection)) return;
    const [near, far] = socketPair();
    proxy.accept(far, { address: loopbackHost, port }, loopbackHost);
    pipeline(connection, toStream(near, loopbackHost, port), connection, () => connection.destroy());
  });
  try {
    await Promise.all([keepStatuses(informer, port, context, signal), informer.run(signal)]);
  } finally {
    clients.closeAll();
    await once(server.close(), 'close');
  }
}

/** Gives each served Ingress its address, and records an event for the parts that are not simulated. */
async function keepStatuses(
  informer: Informer<Ingress>,
  port: number,
  { client, clock, log }: IngressContext,
  signal: AbortSignal,
): Promise<void> {
  const queue = new WorkQueue({ clock });
  const onError = (error: unknown): void => log.warn({ err: error }, 'event not written');
  const recorder = new EventRecorder(client, 'ingress-controller', { now: () => clock.epochMs(), onError });
  const onChange = (old: Ingress | undefined, ingress: Ingress): void => {
    queue.add(keyOf(ingress));
    const reported = old === undefined ? [] : describeUnsimulatedIngress(old);
    for (const message of describeUnsimulatedIngress(ingress).filter((one) => !reported.includes(one))) {
      recorder.event(
        { ...ingress, apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
        'Warning',
        'NotSimulated',
        message,
      );
    }
  };
  informer.addHandler({ onAdd: (ingress) => onChange(undefined, ingress), onUpdate: onChange });
  const own: Addresses = [{ ip: loopbackHost, ports: [{ port, protocol: 'TCP' }] }];
  const sync = async (key: string): Promise<undefined> => {
    const ingress = informer.store.get(key);
    if (ingress === undefined) return;
    if (unservedClassOf(ingress) !== undefined) {
      if (hasOwnAddress(ingress)) await writeAddresses(client, ingress, []);
    } else if (!deepEqual(ingress.status?.loadBalancer?.ingress, own)) {
      await writeAddresses(client, ingress, own);
    }
  };
  await runWorkers(queue, 1, sync, signal, (key, error) => log.warn({ key, err: error }, 'ingress has no address'));
  queue.shutDown();
  await recorder.flush();
}

/** A real controller on the user's machine may have written an address for another class. */
function hasOwnAddress({ metadata, status }: Ingress): boolean {
  const isWriter = metadata.managedFields?.some(({ manager }) => manager === controller) === true;
  return isWriter && status?.loadBalancer?.ingress?.[0]?.ip === loopbackHost;
}

async function writeAddresses(client: RestClient, { metadata }: Ingress, addresses: Addresses): Promise<void> {
  const { name, namespace, uid } = metadata;
  const patch = { metadata: { uid }, status: { loadBalancer: { ingress: addresses } } };
  const options = { type: 'merge', subresource: 'status', namespace, fieldManager: controller } as const;
  await client.resource(ingresses).patch(name, patch, options).catch(ignoreNotFound);
}

function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
