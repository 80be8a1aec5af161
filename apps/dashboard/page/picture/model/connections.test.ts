import type { TraceConnection } from '@wherry/client/trace';
import { expect, test } from 'vitest';
import { Connections, tripMs } from './connections.ts';
import { connection, start } from './testing.ts';

const pod = (name: string) => ({ namespace: 'shop', name, node: 'node-0' });

test.each<[string, Partial<TraceConnection>]>([
  ['Pod client connected to pod web-0 through Service shop/web on port 80.', {}],
  [
    'Pod client could not resolve the name wbe: no address.',
    { to: undefined, dnsName: 'wbe', stoppedAt: 'dns', address: '', port: 0, outcome: 'refused', reason: 'no address' },
  ],
  [
    'A request from pod client for a.test/ reached pod web-0 through Ingress shop/front.',
    { ingress: { host: 'a.test', path: '/', name: 'shop/front' } },
  ],
  [
    'A request from pod client for a.test/ failed: no rule.',
    { ingress: { host: 'a.test', path: '/' }, stoppedAt: 'ingress', outcome: 'refused', reason: 'no rule' },
  ],
  ['Your machine connected to pod web-0 on port 80.', { from: undefined, service: undefined }],
  [
    'A connection from pod client to Service shop/web on port 80 was refused: no endpoint.',
    { to: undefined, outcome: 'refused', reason: 'no endpoint' },
  ],
  [
    'A connection from pod client to 10.96.0.9 on port 80 was dropped.',
    { to: undefined, service: undefined, outcome: 'dropped' },
  ],
])('the sentence is "%s"', (sentence, fields) => {
  const connections = new Connections();
  connections.add(connection(0, fields));
  expect(connections.summarize(start)).toMatchObject([{ sentence, count: 1 }]);
});

test('a connection travels at its own time, and its sentence stays for a minute', () => {
  const connections = new Connections();
  connections.add(connection(0));
  expect([-1, 0, tripMs].map((ms) => connections.at(start + ms).length)).toEqual([0, 1, 0]);
  expect([-1, 59_000, 60_000].map((ms) => connections.summarize(start + ms).length)).toEqual([0, 1, 0]);
});

test('500 connections a second to many replicas are three dots and one sentence', () => {
  const connections = new Connections();
  for (let index = 0; index < 5_000; index++) connections.add(connection(index * 2, { to: pod(`web-${index % 47}`) }));
  expect(connections.at(start + 5_000)).toHaveLength(3);
  expect(connections.summarize(start + 10_000)).toMatchObject([
    { sentence: 'Pod client connected to pods of web through Service shop/web on port 80.', count: 5_000 },
  ]);
});

test('many different connections are limited, and do not hide a failure', () => {
  const connections = new Connections();
  for (let port = 1; port < 500; port++) connections.add(connection(port, { port }));
  connections.add(connection(500, { outcome: 'dropped' }));
  expect(connections.at(start + 500)).toHaveLength(11);
  expect(connections.summarize(start + 500)[0]?.connection.outcome).toBe('dropped');
});
