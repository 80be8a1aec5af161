import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import type { Service } from '@wherry/api';
import { runWorkers, WorkQueue, type EventRecorder } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { toStream } from './entrances.ts';
import { LoopbackClients, loopbackHost as host } from './loopback-clients.ts';
import type { SimulatedNetwork } from './simulated-network.ts';

const retryMs = 2_000;

/** Opens the TCP NodePorts of all Services on 127.0.0.1, until the signal aborts. */
export async function serveNodePorts(
  network: SimulatedNetwork,
  recorder: EventRecorder,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const { services } = network.informers;
  // Other programs give up their ports in real time, so the retries do not follow the cluster's clock.
  const queue = new WorkQueue({});
  const servers = new Map<number, Server>();
  const reported = new WeakSet<Service>();
  const clients = new LoopbackClients();
  const enqueue = (...versions: Service[]): void => {
    for (const port of versions.flatMap(nodePortsOf)) queue.add(String(port));
  };
  services.addHandler({ onAdd: enqueue, onUpdate: enqueue, onDelete: enqueue });
  const serviceOf = (port: number) => services.store.list().find((one) => nodePortsOf(one).includes(port));

  const accept = (client: Socket, port: number): void => {
    if (!clients.admit(client)) return;
    const close = (): void => void client.destroy();
    const loopback = serviceOf(port)?.spec.ipFamilies?.[0] === 'IPv6' ? '::1' : host;
    const connection = network.connect(undefined, loopback, port);
    if (connection === 'dropped') client.resume().once('end', close);
    else if (connection === 'refused' || connection === 'outside') client.resetAndDestroy();
    else pipeline(client, toStream(connection, host, port), client, close);
  };

  const sync = async (key: string): Promise<{ requeueAfterMs: number } | undefined> => {
    const port = Number(key);
    const service = serviceOf(port);
    if (service === undefined) {
      servers.get(port)?.close();
      servers.delete(port);
      return undefined;
    }
    if (servers.has(port)) return undefined;
    const server = createServer({ allowHalfOpen: true }, (client) => accept(client, port));
    try {
      await once(server.listen(port, host), 'listening');
      server.on('error', (error) => log.warn({ port, err: error }, 'connection not accepted'));
      servers.set(port, server);
      return undefined;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const reason = code === 'EADDRINUSE' ? 'another program uses it' : message;
      const text = `Cannot open ${host}:${port}: ${reason}. Choose another nodePort, or use kubectl port-forward.`;
      if (!reported.has(service)) {
        recorder.event({ ...service, apiVersion: 'v1', kind: 'Service' }, 'Warning', 'NodePortUnavailable', text);
      }
      reported.add(service);
      return { requeueAfterMs: retryMs };
    }
  };

  await runWorkers(queue, 1, sync, signal, (key, error) => log.warn({ key, err: error }, 'node port not opened'));
  queue.shutDown();
  clients.closeAll();
  await Promise.all([...servers.values()].map((server) => once(server.close(), 'close')));
}

function nodePortsOf({ spec }: Service): number[] {
  return (spec.ports ?? []).flatMap(({ nodePort, protocol }) => (nodePort && protocol === 'TCP' ? [nodePort] : []));
}
