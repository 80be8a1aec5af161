import type { Container } from '@wherry/api';
import { expect, test } from 'vitest';
import { probeFacts } from './probes.ts';

const factsOf = (fields: Partial<Container>): Record<string, string> =>
  Object.fromEntries(probeFacts({ name: 'web', ...fields }).filter(([, text]) => text !== ''));

test('a probe is described with its action, its times and the result of a failure', () => {
  const readinessProbe = { httpGet: { path: '/healthz', port: 'http' }, initialDelaySeconds: 5, successThreshold: 2 };
  expect(factsOf({ readinessProbe })['Readiness probe']?.split('\n')).toEqual([
    'HTTP GET /healthz on port http',
    'Every 10 s, first after 5 s, with a timeout of 1 s.',
    'After 3 failures in a row, the pod is not ready.',
    'It needs 2 successes in a row to pass.',
  ]);
});

test.each<[string, Container['livenessProbe']]>([
  ['TCP connection to port 5432 of db', { tcpSocket: { host: 'db', port: 5432 } }],
  ['gRPC health check of cart on port 9000 with TLS', { grpc: { port: 9000, service: 'cart', mode: 'TLS' } }],
  ["Runs sh -c 'cat /tmp/ok'", { exec: { command: ['sh', '-c', 'cat /tmp/ok'] } }],
  [
    'HTTP/2 GET / on port 80, Host: a',
    { httpGet: { port: 80, protocol: 'HTTP2', httpHeaders: [{ name: 'Host', value: 'a' }] } },
  ],
])('%s', (text, livenessProbe) => {
  expect(factsOf({ livenessProbe })['Liveness probe']?.split('\n')[0]).toBe(text);
});

test('hooks are described like probes', () => {
  expect(factsOf({ lifecycle: { preStop: { sleep: { seconds: 5 } } } })).toEqual({ 'Before the stop': 'Waits 5 s' });
});
