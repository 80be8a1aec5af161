import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { listenUdpAndTcp } from './listen-udp-and-tcp.ts';
import { listenTcp } from './tcp-server.ts';
import { listenUdp } from './udp-server.ts';

const resolver = { answer: () => Promise.resolve(undefined) };
const options = { host: '127.0.0.1', port: 0, onError: () => {} };

async function takenTcpPort(): Promise<number> {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  onTestFinished(() => void other.close());
  return (other.address() as AddressInfo).port;
}

test('chooses another port if the one for UDP is in use for TCP', async () => {
  const taken = await takenTcpPort();
  const tried: number[] = [];
  await using server = await listenUdpAndTcp(resolver, options, {
    udp: async (...[given, wanted]) => {
      const udp = await listenUdp(given, { ...wanted, port: tried.length === 0 ? taken : 0 });
      tried.push(udp.port);
      return udp;
    },
    tcp: listenTcp,
  });
  expect(tried).toEqual([taken, server.port]);
  expect(server.port).not.toBe(taken);
});

test('rejects a given port that is in use, and releases it for UDP', async () => {
  const port = await takenTcpPort();
  await expect(listenUdpAndTcp(resolver, { ...options, port })).rejects.toThrow('EADDRINUSE');
  await using udp = await listenUdp(resolver, { ...options, port });
  expect(udp.port).toBe(port);
});
