import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { text } from 'node:stream/consumers';
import { lingerMs } from '@wherry/streaming';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectStreams } from './relay-upgrade.ts';

test('a slow client gets all output after the backend has closed, although it still sends data', async () => {
  const { peer, relayed } = await relayWithUnreadOutput();
  peer.write('ping');
  expect(await text(peer.end())).toBe('output, status');
  await relayed;
});

test('a client that never reads the rest is disconnected', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { client } = await relayWithUnreadOutput();
  expect(client.destroyed).toBe(false);
  vi.advanceTimersByTime(lingerMs);
  expect(client.destroyed).toBe(true);
});

test('a slow client does not delay the stop of the apiserver', async () => {
  const { client, stopping } = await relayWithUnreadOutput();
  stopping.abort();
  expect(client.destroyed).toBe(true);
});

async function relayWithUnreadOutput() {
  const [client, peer] = duplexPair();
  const [backend, kubelet] = duplexPair();
  const stopping = new AbortController();
  const relayed = connectStreams(client, backend, stopping.signal);
  kubelet.write('output, ');
  kubelet.end('status');
  await once(backend, 'end');
  await once(backend.destroy(), 'close');
  return { client, peer, stopping, relayed };
}
