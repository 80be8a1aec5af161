import type { Service } from '@wherry/api';
import { expect, test } from 'vitest';
import { createModelBuilder } from '@wherry/service-rules';
import { defaultConfig, service, slice } from '../testing/scenarios.ts';
import { parseServers, serverUpdates, unwantedServers } from './server-changes.ts';
import { virtualServersOf } from './virtual-servers.ts';

const heading = `IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port           Forward Weight ActiveConn InActConn
`;
const listing = (...lines: string[]) => parseServers(`${heading}${lines.join('\n')}\n`);
const endpoints = [
  { ip: '10.244.1.2', node: 'node1' },
  { ip: '10.244.2.2', node: 'node2' },
];

function servers(spec: Service['spec'], ready = endpoints) {
  const web = service('web', { clusterIP: '10.96.0.5', ports: [{ port: 80 }], ...spec });
  const protocol = spec?.ports?.[0]?.protocol ?? 'TCP';
  const views = [{ service: web, slices: [slice(web, [['', 8080, protocol]], ready)] }];
  return createModelBuilder(defaultConfig)(views).services.flatMap(virtualServersOf);
}

test('a new Service gets a server with its scheduler, affinity and endpoints, and then nothing changes', () => {
  const wanted = servers({ sessionAffinity: 'ClientIP' });
  expect(serverUpdates(wanted, listing(), 'sh')).toEqual([
    '-A -t 10.96.0.5:80 -s sh -b sh-fallback -p 10800',
    '-a -t 10.96.0.5:80 -r 10.244.1.2:8080 -m -w 1',
    '-a -t 10.96.0.5:80 -r 10.244.2.2:8080 -m -w 1',
  ]);
  const listed = listing(
    'TCP  10.96.0.5:80 sh (sh-fallback) persistent 10800',
    '  -> 10.244.1.2:8080              Masq    1      3          0         ',
    '  -> 10.244.2.2:8080              Masq    1      0          0         ',
  );
  expect(serverUpdates(wanted, listed, 'sh')).toEqual([]);
  expect(serverUpdates(servers({}), listed, 'lc')).toEqual(['-E -t 10.96.0.5:80 -s lc']);
});

test('a removed endpoint gets the weight 0, goes when its connections have ended, and can come back', () => {
  const listed = listing(
    'TCP  10.96.0.5:80 rr',
    '  -> 10.244.1.2:8080 Masq 0 1 0',
    '  -> 10.244.2.2:8080 Masq 0 0 1',
    '  -> 10.244.3.2:8080 Masq 1 0 0',
    '  -> 10.244.4.2:8080 Masq 0 0 0',
  );
  const removals = ['-e -t 10.96.0.5:80 -r 10.244.3.2:8080 -m -w 0', '-d -t 10.96.0.5:80 -r 10.244.4.2:8080'];
  expect(serverUpdates(servers({}, []), listed, 'rr')).toEqual(removals);
  expect(serverUpdates(servers({}, endpoints.slice(0, 1)), listed, 'rr')).toEqual([
    '-e -t 10.96.0.5:80 -r 10.244.1.2:8080 -m -w 1',
    ...removals,
  ]);
});

test('a removed UDP endpoint goes at once', () => {
  const listed = listing('UDP  10.96.0.5:53 rr', '  -> 10.244.1.2:8080 Masq 1 0 7');
  expect(serverUpdates(servers({ ports: [{ port: 53, protocol: 'UDP' }] }, []), listed, 'rr')).toEqual([
    '-d -u 10.96.0.5:53 -r 10.244.1.2:8080',
  ]);
});

test('only unwanted servers at the addresses of kube-proxy are removed', () => {
  const listed = listing(
    'TCP  10.96.0.5:80 rr',
    'SCTP 10.96.0.5:80 rr',
    'UDP  [fd00::5]:53 rr persistent 100',
    'TCP  192.168.1.10:80 wlc',
    'FWM  5 wlc',
    '  -> 192.168.1.11:0 Route 1 0 0',
  );
  expect(listed.get('-t 192.168.1.10:80')?.endpoints.size).toBe(0);
  expect(unwantedServers(servers({}), listed, new Set(['10.96.0.5', 'fd00::5']))).toEqual([
    '--sctp-service 10.96.0.5:80',
    '-u [fd00::5]:53',
  ]);
});

test.each<[string, Service['spec'], Record<string, number>]>([
  ['a NodePort', { type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] }, { 80: 2 }],
  ['the internal policy Local', { internalTrafficPolicy: 'Local' }, { 80: 1 }],
  [
    'the external policy Local',
    { type: 'NodePort', externalTrafficPolicy: 'Local', ports: [{ port: 80, nodePort: 30_080 }] },
    { 80: 2, 30080: 1 },
  ],
  [
    'an external IP at the last port, and the internal policy Local',
    { externalIPs: ['192.0.2.1'], internalTrafficPolicy: 'Local', ports: [{ port: 65_535 }] },
    { 65535: 1, 65534: 2 },
  ],
])('a Service with %s has a server for each set of endpoints', (_, spec, expected) => {
  expect(Object.fromEntries(servers(spec).map((one) => [one.port, one.endpoints.length]))).toEqual(expected);
});
