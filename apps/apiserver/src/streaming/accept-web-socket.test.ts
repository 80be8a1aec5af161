import type { IncomingMessage } from 'node:http';
import { duplexPair } from 'node:stream';
import { lingerMs } from '@wherry/streaming';
import { expect, onTestFinished, test, vi } from 'vitest';
import { acceptWebSocket } from './accept-web-socket.ts';

test('a slow client has a long but limited time to read the rest', async () => {
  const headers = {
    upgrade: 'websocket',
    'sec-websocket-key': btoa('sixteen letters.'),
    'sec-websocket-version': '13',
  };
  const [socket] = duplexPair();
  const client = await acceptWebSocket({ method: 'GET', headers } as IncomingMessage, socket, Buffer.alloc(0), '');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  client.close();
  vi.advanceTimersByTime(60_000);
  expect(socket.destroyed).toBe(false);
  vi.advanceTimersByTime(lingerMs);
  expect(socket.destroyed).toBe(true);
});
