import { afterEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { kvService, leaseService, maintenanceService } from '../etcd-proto/index.ts';
import { MemoryEtcdStore } from '../testing/memory-etcd-store.ts';
import { EtcdClient } from '../testing/etcd-contract/client.ts';
import { startEtcdApi } from './index.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** Starts an API whose calls are written to `seen`, and a client. */
async function start() {
  const seen: string[] = [];
  const api = await startEtcdApi({
    store: new MemoryEtcdStore(),
    listen: [{ host: '127.0.0.1', port: 0 }],
    limits: { closeGraceMs: 50 },
    metrics: async () => 'etcd_server_has_leader 1\n',
    observer: (service, method, type) => {
      const note = (what: string): void => void seen.push(`${type} ${service}/${method} ${what}`);
      return {
        started: () => note('started'),
        received: (bytes) => note(`received ${bytes > 0 ? 'bytes' : 'nothing'}`),
        sent: (bytes) => note(`sent ${bytes > 0 ? 'bytes' : 'nothing'}`),
        finished: (code, seconds) => note(`${code} ${seconds >= 0}`),
      };
    },
  });
  const port = api.ports[0] as number;
  const client = new EtcdClient(`127.0.0.1:${port}`);
  closing.push(() => client.close(), api.close);
  return { seen, client, port };
}

test('reports each call with its status and its size', async () => {
  const { seen, client } = await start();
  await client.call(kvService.put, { key: 'a', value: Buffer.from('1') });
  const name = 'unary etcdserverpb.KV/Put';
  expect(seen).toEqual([`${name} received bytes`, `${name} started`, `${name} OK true`, `${name} sent bytes`]);
  seen.length = 0;
  await expect(client.call(leaseService.leaseRevoke, { id: 5 })).rejects.toThrow('lease not found');
  expect(seen).toContain('unary etcdserverpb.Lease/LeaseRevoke NotFound true');
});

test('reports a stream when it ends', async () => {
  const { seen, client } = await start();
  const stream = client.read(maintenanceService.snapshot, {});
  await new Promise((resolve, reject) =>
    stream
      .on('data', () => undefined)
      .on('end', resolve)
      .on('error', reject),
  );
  await eventually(() => expect(seen).toContain('server_stream etcdserverpb.Maintenance/Snapshot OK true'));
});

test('serves metrics on the same port', async () => {
  const { port } = await start();
  const response = await fetch(`http://127.0.0.1:${port}/metrics`);
  expect([response.headers.get('content-type'), await response.text()]).toEqual([
    'text/plain; version=0.0.4; charset=utf-8',
    'etcd_server_has_leader 1\n',
  ]);
});
