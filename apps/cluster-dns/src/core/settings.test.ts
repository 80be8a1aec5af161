import { expect, test } from 'vitest';
import { parseSettings } from './settings.ts';

test('reads names, stub domains and upstream servers', () => {
  const data = {
    version: '1',
    hosts: '# at home\n192.0.2.5 NAS.home.test. nas # the disk\n\n2001:db8:0::5\tnas\n',
    stubDomains: '{"Corp.Example": ["192.0.2.53", "[2001:db8::53]:5353"]}',
    upstreamNameservers: '["192.0.2.1"]',
    nodeNames: 'false',
  };
  const corp = [
    { host: '192.0.2.53', port: 53 },
    { host: '2001:db8::53', port: 5353 },
  ];
  expect(parseSettings(data, 'cluster.local')).toEqual({
    problems: [],
    settings: {
      hosts: new Map(Object.entries({ 'nas.home.test': ['192.0.2.5'], nas: ['192.0.2.5', '2001:db8::5'] })),
      stubDomains: new Map([['corp.example', corp]]),
      upstreams: [{ host: '192.0.2.1', port: 53 }],
      nodeNames: false,
    },
  });
});

test.each<[Record<string, string>, string]>([
  [{ version: '2' }, 'version: "2" is not supported'],
  [{ Corefile: '' }, 'unknown key "Corefile"'],
  [{ nodeNames: 'yes' }, 'nodeNames: expected "true" or "false"'],
  [{ hosts: '\nnas 192.0.2.5' }, 'hosts, line 2: "nas" is not an IP address'],
  [{ hosts: '192.0.2.5' }, 'expected names after the address'],
  [{ hosts: '192.0.2.5 *.home' }, '"*.home" is not a DNS name'],
  [{ hosts: '192.0.2.5 a.b.svc.cluster.local' }, 'is in the cluster domain'],
  [{ stubDomains: 'corp: x' }, 'stubDomains: Unexpected token'],
  [{ stubDomains: '[]' }, 'stubDomains: expected a JSON object'],
  [{ stubDomains: '{"corp": []}' }, 'stubDomains["corp"]: expected a JSON list'],
  [{ stubDomains: '{"corp": ["dns.corp"]}' }, 'not the address of a DNS server: "dns.corp"'],
  [{ upstreamNameservers: '["127.0.0.1"]' }, 'is the DNS pod itself'],
  [{ upstreamNameservers: '["192.0.2.1:0"]' }, 'has no valid port'],
])('reports the mistake in %j', (data, problem) => {
  expect(parseSettings(data, 'cluster.local').problems).toEqual([expect.stringContaining(problem)]);
});

test('keeps the correct lines, and limits the number of problems', () => {
  const { settings, problems } = parseSettings({ hosts: `${'wrong\n'.repeat(100)}192.0.2.5 nas` }, 'cluster.local');
  expect([[...settings.hosts.keys()], problems.length]).toEqual([['nas'], 5]);
});
