import { expect, test } from 'vitest';
import { apiserver } from './component.ts';
import { PictureModel } from './picture-model.ts';
import { connection, request, start } from './testing.ts';

const direct = connection(0, { from: undefined, service: undefined, address: '10.128.0.2' });

test.each([
  ['wherry-dashboard', 0, 0],
  ['wherry-dashboard', 100, 1],
  ['kubectl/v1.37', 0, 1],
])('a request of %s through the proxy, %d ms after a connection, leaves %d connections', (userAgent, ms, count) => {
  const model = new PictureModel(start);
  model.connectionLog.receive(direct, start);
  model.receive(
    request(ms, { userAgent, verb: 'get', kind: 'Service', subresource: 'proxy' }),
    apiserver('a:1'),
    start,
  );
  model.tick(start + 1_000);
  expect(model.connectionLog.since(0)).toHaveLength(count);
  expect(model.connections.isEmpty).toBe(count === 0);
});

test('other connections do not wait, and the log is bounded', () => {
  const { connectionLog } = new PictureModel(start);
  for (let index = 0; index < 3_000; index++) connectionLog.receive(connection(index), start);
  connectionLog.receive({ ...direct, address: '127.0.0.1' }, start);
  expect(connectionLog.since(0)).toHaveLength(1_000);
  expect(connectionLog.since(3_000).map((entry) => entry.connection.address)).toEqual(['127.0.0.1']);
});
