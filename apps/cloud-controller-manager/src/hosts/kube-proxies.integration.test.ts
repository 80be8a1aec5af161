import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { nodeFixture } from '../testing/cluster-fixture.ts';
import { KubeProxies } from './kube-proxies.ts';
import type { ProtocolPort } from './ports.ts';

async function ask(ports: ProtocolPort[], answer: (asked: string[]) => string) {
  await using server = createServer((request, response) => {
    response.end(answer(new URL(request.url ?? '', 'http://node').searchParams.get('ports')?.split(',') ?? []));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxies = new KubeProxies((server.address() as AddressInfo).port);
  return (await proxies.usedPorts([nodeFixture('one', '127.0.0.1')], ports)).get('one');
}

test('asks for thousands of ports in requests that kube-proxy can answer', async () => {
  const ports = Array.from({ length: 3_000 }, (_, index): ProtocolPort => `TCP/${index + 1}`);
  const used = await ask(ports, (asked) =>
    JSON.stringify({ inUse: asked.slice(0, 256).filter((port) => port === 'tcp/3000') }),
  );
  expect(used).toEqual(new Map([['TCP/3000', 'a process']]));
});

test('reports a node with an invalid response without quoting it', async () => {
  expect(await ask(['TCP/80'], () => 'private')).toEqual({ reason: 'its response with status 200 is invalid' });
});
