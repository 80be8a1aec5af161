import { configMaps, type ConfigMap } from '@wherry/api';
import { expect, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { Informer } from './informer.ts';
import { LeaderElector } from '../election/leader-elector.ts';
import { RestClient } from '../rest/rest-client.ts';

const configMap = (name: string, value: string): ConfigMap => ({
  metadata: { name, namespace: 'default' },
  data: { value },
});

test('receives each change once and in order across apiserver restarts, without a new list', async () => {
  let cluster = await startTestApiserver();
  const { storage } = cluster;
  const port = cluster.server.port;
  const { config } = cluster;
  await using watching = new RestClient(config);
  const receivedEvents: string[] = [];
  const informer = new Informer(watching, configMaps, { namespace: 'default' });
  const record = (what: string, o: ConfigMap): void =>
    void receivedEvents.push(`${what} ${o.metadata.name} ${o.data?.['value']}`);
  informer.addHandler({
    onAdd: (o) => record('add', o),
    onUpdate: (_old, o) => record('update', o),
    onDelete: (o) => record('delete', o),
  });
  const requests = vi.spyOn(watching, 'request');
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  await informer.waitForSync(stop.signal);
  receivedEvents.length = 0;
  const expectedEvents: string[] = [];
  for (let round = 0; round < 3; round++) {
    const resource = cluster.client.resource(configMaps);
    for (let i = 0; i < 20; i++) {
      const name = `c${round}-${i}`;
      const created = await resource.create(configMap(name, 'one'));
      expectedEvents.push(`add ${name} one`);
      if (i % 2 === 0) {
        await resource.update({ ...created, data: { value: 'two' } });
        expectedEvents.push(`update ${name} two`);
      }
      if (i % 5 === 0) {
        await resource.delete(name, { namespace: 'default' });
        expectedEvents.push(`delete ${name} two`);
      }
    }
    // The server stops while events are still being sent.
    await cluster.server.close();
    cluster.client.close();
    cluster = await startTestApiserver({ storage, securePort: port });
  }
  await eventually(() => receivedEvents.length >= expectedEvents.length);
  expect(receivedEvents.map((line) => line.replace(/delete (\S+) .*/, 'delete $1 two'))).toEqual(expectedEvents);
  // Lists use `request`, watches use `stream`.
  expect(requests).toHaveBeenCalledTimes(1);
  stop.abort();
  await running;
  await cluster.close();
  await storage[Symbol.asyncDispose]();
});

test('elects one of two candidates', async () => {
  const cluster = await startTestApiserver();
  const log: string[] = [];
  const stops = [new AbortController(), new AbortController()];
  const runs = stops.map((stop, i) =>
    new LeaderElector({
      client: cluster.client,
      lease: { namespace: 'default', name: 'test' },
      identity: `candidate-${i}`,
      leaseDurationMs: 2_000,
      renewDeadlineMs: 1_000,
      retryPeriodMs: 50,
      async onStartedLeading(signal) {
        log.push(`start ${i}`);
        await eventually(() => signal.aborted);
        log.push(`end ${i}`);
      },
      onStoppedLeading: () => undefined,
    }).run(stop.signal),
  );
  await eventually(() => log.length === 1);
  const first = Number(log[0]?.slice(-1));
  stops[first]?.abort();
  await eventually(() => log.length === 3);
  stops[1 - first]?.abort();
  await Promise.all(runs);
  expect(log).toEqual([`start ${first}`, `end ${first}`, `start ${1 - first}`, `end ${1 - first}`]);
  await cluster.close();
});
