import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { lingerMs, SpdyConnection, type SpdyStream } from './connection.ts';
import { SpdySession } from './session.ts';

test('other streams go on after one has ended with a full buffer', async () => {
  const transport = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const streams: SpdyStream[] = [];
  const connection = new SpdyConnection('server', transport, (stream) => streams.push(stream));
  const peer = new SpdySession('client');
  const [output, status] = [peer.open({}), peer.open({})];
  const data = Buffer.alloc(300_000);
  transport.push(Buffer.concat([output.bytes, status.bytes, peer.data(output.id, data.length, true)!, data]));
  await once(transport, 'data');
  await once(streams[0]!.resume(), 'end');

  expect(transport.isPaused()).toBe(false);
  transport.push(Buffer.concat([peer.data(status.id, 2, true)!, Buffer.from('ok')]));
  expect(String(await once(streams[1]!, 'data'))).toBe('ok');
  connection.destroy();
});

test('a server that has finished gives its client a limited time to read the rest', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const transport = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  new SpdyConnection('server', transport).close();
  vi.advanceTimersByTime(60_000);
  expect(transport.destroyed).toBe(false);
  vi.advanceTimersByTime(lingerMs);
  expect(transport.destroyed).toBe(true);
});

test('input that nobody reads does not delay the end of a session', async () => {
  const transport = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const connection = new SpdyConnection('server', transport);
  const peer = new SpdySession('client');
  const input = peer.open({});
  const frame = Buffer.concat([peer.data(input.id, 300_000, false)!, Buffer.alloc(300_000)]);
  for (const chunk of [input.bytes, frame, frame, frame, null]) transport.push(chunk);
  await once(transport, 'pause');
  connection.close();
  await once(transport, 'close');
  expect(connection.closed).toBe(true);
});
