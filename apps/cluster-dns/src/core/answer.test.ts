import { describe, expect, test } from 'vitest';
import { answerQuestion, type DnsAnswer } from './answer.ts';
import { recordType } from './codes.ts';
import { clusterIndexFixture, namespace, port, service, slice } from '../testing/dns-fixture.ts';
import type { ZoneConfig } from './zone.ts';

const zone: ZoneConfig = { domain: 'cluster.local', ttl: 30, pods: 'insecure', ownAddresses: ['10.244.0.9'] };
const limits = { rotation: 0, maxRecords: 100 };
const cluster = clusterIndexFixture();

/** Returns `type data` of each record, or a description of an answer without records. */
function ask(
  name: string,
  type: keyof typeof recordType = 'A',
  more: Partial<ZoneConfig> = {},
  index = cluster,
): unknown {
  return describeMessage(
    answerQuestion({ labels: name.split('.'), type: recordType[type] }, index, { ...zone, ...more }, limits),
  );
}
function describeMessage(result: DnsAnswer): unknown {
  if (result.kind === 'forward') return 'forward';
  if (result.kind === 'alias') return `alias ${result.target}`;
  if (result.answers.length > 0)
    return result.answers.map(({ type, data }) => `${type} ${typeof data === 'string' ? data : JSON.stringify(data)}`);
  const soa = result.authorities.map(({ type }) => type).join();
  return [...(result.rcode === 0 ? ['no data'] : [`rcode ${result.rcode}`]), ...(soa === '' ? [] : [soa])].join(' ');
}
const nxdomain = 'rcode 3 SOA';
const nodata = 'no data SOA';

describe('a Service with a cluster IP', () => {
  test('returns an address for each IP family', () => {
    expect(ask('web.ns.svc.cluster.local')).toEqual(['A 10.96.0.1']);
    expect(ask('web.ns.svc.cluster.local', 'AAAA')).toEqual(['AAAA fd00::1']);
  });
  test('returns SRV records for its ports, with its addresses as additional records', () => {
    const result = answerQuestion(
      { labels: '_http._tcp.web.ns.svc.cluster.local'.split('.'), type: recordType.SRV },
      cluster,
      zone,
      limits,
    );
    expect(result).toMatchObject({
      answers: [
        {
          name: '_http._tcp.web.ns.svc.cluster.local',
          ttl: 30,
          data: { priority: 0, weight: 100, port: 80, target: 'web.ns.svc.cluster.local' },
        },
      ],
      additionals: [
        { name: 'web.ns.svc.cluster.local', data: '10.96.0.1' },
        { type: 'AAAA', data: 'fd00::1' },
      ],
    });
    expect(ask('web.ns.svc.cluster.local', 'SRV')).toHaveLength(2);
    expect(ask('_dns._tcp.web.ns.svc.cluster.local', 'SRV')).toBe(nxdomain);
    expect(ask('_tcp.web.ns.svc.cluster.local', 'SRV')).toBe(nodata);
    expect(ask('_sctp.web.ns.svc.cluster.local', 'SRV')).toBe(nxdomain);
  });
  test('is found by reverse lookups of its cluster IPs', () => {
    expect(ask('1.0.96.10.in-addr.arpa', 'PTR')).toEqual(['PTR web.ns.svc.cluster.local']);
    const v6 = `1.${'0.'.repeat(27)}0.0.d.f.ip6.arpa`;
    expect(ask(v6, 'PTR')).toEqual(['PTR web.ns.svc.cluster.local']);
  });
  test('has a subdomain for the IP of each endpoint', () => {
    expect(ask('10-244-0-9.web.ns.svc.cluster.local')).toEqual(['A 10.244.0.9']);
  });
});

describe('a headless Service', () => {
  test('returns the addresses of all ready endpoints', () => {
    expect(ask('db.ns.svc.cluster.local')).toEqual(['A 10.244.0.1', 'A 10.244.0.2']);
    expect(ask('db.ns.svc.cluster.local', 'AAAA')).toEqual(['AAAA 2001:db8::1']);
    expect(ask('bare.ns.svc.cluster.local')).toEqual(['A 10.244.0.7']);
  });
  test('has a subdomain for the hostname of each endpoint, or for its IP if it has no hostname', () => {
    expect(ask('db-0.db.ns.svc.cluster.local')).toEqual(['A 10.244.0.1']);
    expect(ask('db-0.db.ns.svc.cluster.local', 'AAAA')).toEqual(['AAAA 2001:db8::1']);
    expect(ask('10-244-0-2.db.ns.svc.cluster.local')).toEqual(['A 10.244.0.2']);
    expect(ask('10-244-0-2.db.ns.svc.cluster.local', 'AAAA')).toBe(nodata);
    expect(ask('10-244-0-1.db.ns.svc.cluster.local')).toBe(nxdomain);
    expect(ask('10-244-0-3.db.ns.svc.cluster.local')).toBe(nxdomain);
  });
  test('returns an SRV record for each endpoint and port, with their addresses as additional records', () => {
    const result = answerQuestion(
      { labels: '_http._tcp.db.ns.svc.cluster.local'.split('.'), type: recordType.SRV },
      cluster,
      zone,
      limits,
    );
    expect(result).toMatchObject({
      answers: [
        { data: { weight: 50, port: 8080, target: 'db-0.db.ns.svc.cluster.local' } },
        { data: { weight: 50, port: 8080, target: '10-244-0-2.db.ns.svc.cluster.local' } },
      ],
      additionals: [
        { name: 'db-0.db.ns.svc.cluster.local', data: '10.244.0.1' },
        { name: '10-244-0-2.db.ns.svc.cluster.local', data: '10.244.0.2' },
        { name: 'db-0.db.ns.svc.cluster.local', data: '2001:db8::1' },
      ],
    });
    expect(ask('_http._tcp.bare.ns.svc.cluster.local', 'SRV')).toBe(nxdomain);
    expect(ask('bare.ns.svc.cluster.local', 'SRV')).toBe(nodata);
  });
  test('does not exist without a ready endpoint', () => {
    expect(ask('nobody.ns.svc.cluster.local')).toBe(nxdomain);
  });
  test('has PTR records for endpoints with a hostname, and forwards reverse lookups of others', () => {
    expect(ask('1.0.244.10.in-addr.arpa', 'PTR')).toEqual(['PTR db-0.db.ns.svc.cluster.local']);
    expect(ask('2.0.244.10.in-addr.arpa', 'PTR')).toBe('forward');
  });
  test('starts its list of addresses at a random position and limits its length', () => {
    const index = clusterIndexFixture();
    index.setSlice(
      slice(
        'db',
        Array.from({ length: 1_000 }, (_, n) => ({ ip: `10.1.${n >> 8}.${n & 255}` })),
      ),
    );
    const result = answerQuestion({ labels: 'db.ns.svc.cluster.local'.split('.'), type: recordType.A }, index, zone, {
      rotation: 2_998,
      maxRecords: 4,
    });
    expect(describeMessage(result)).toEqual(['A 10.1.3.230', 'A 10.1.3.231', 'A 10.1.0.0', 'A 10.1.0.1']);
  });
});

describe('an ExternalName Service', () => {
  test('returns a CNAME record for an external name', () => {
    expect(ask('out.ns.svc.cluster.local')).toBe('alias www.example.com');
    expect(ask('out.ns.svc.cluster.local', 'CNAME')).toEqual(['CNAME www.example.com']);
    expect(ask('out.ns.svc.cluster.local', 'SRV')).toBe(nodata);
    expect(ask('x.out.ns.svc.cluster.local')).toBe(nxdomain);
  });
  test('resolves a target within the cluster', () => {
    expect(ask('in.ns.svc.cluster.local')).toEqual(['CNAME web.ns.svc.cluster.local', 'A 10.96.0.1']);
  });
  test('fails if aliases form a loop', () => {
    expect(ask('round.ns.svc.cluster.local')).toBe('rcode 2');
  });
});

describe('pod names', () => {
  test('resolve to the IP in the name, even without such a pod', () => {
    expect(ask('1-2-3-4.ns.pod.cluster.local')).toEqual(['A 1.2.3.4']);
    expect(ask('2001-db8--5.ns.pod.cluster.local', 'AAAA')).toEqual(['AAAA 2001:db8::5']);
    expect(ask('1-2-3-4.ns.pod.cluster.local', 'AAAA')).toBe(nodata);
    expect(ask('1-2-3-400.ns.pod.cluster.local')).toBe(nxdomain);
    expect(ask('1-2-3-4.other.pod.cluster.local')).toBe(nxdomain);
    expect(ask('x.1-2-3-4.ns.pod.cluster.local')).toBe(nxdomain);
  });
  test('exist only for existing pods with --pods=verified', () => {
    expect(ask('10-244-0-1.ns.pod.cluster.local', 'A', { pods: 'verified' })).toEqual(['A 10.244.0.1']);
    expect(ask('1-2-3-4.ns.pod.cluster.local', 'A', { pods: 'verified' })).toBe(nxdomain);
    expect(ask('10-244-0-1.ns.pod.cluster.local', 'A', { pods: 'disabled' })).toBe(nxdomain);
  });
});

describe('the cluster domain', () => {
  test.each([
    'cluster.local',
    'svc.cluster.local',
    'pod.cluster.local',
    'ns.svc.cluster.local',
    'ns.pod.cluster.local',
  ])('contains the empty name %s', (name) => {
    expect(ask(name)).toBe(nodata);
  });
  test.each([
    'nothing.cluster.local',
    'web.other.svc.cluster.local',
    'other.svc.cluster.local',
    'a.b.c.web.ns.svc.cluster.local',
    '*.ns.svc.cluster.local',
    'web.*.svc.cluster.local',
  ])('does not contain %s', (name) => {
    expect(ask(name)).toBe(nxdomain);
    expect(ask(name, 'ANY')).toBe(nxdomain);
    expect(ask(name, 'TXT')).toBe(nxdomain);
  });
  test('contains the version of the DNS specification', () => {
    expect(ask('dns-version.cluster.local', 'TXT')).toEqual(['TXT ["1.1.0"]']);
    expect(ask('dns-version.cluster.local')).toBe(nodata);
  });
  test('has NS records for the Service of the DNS server, or for the server itself', () => {
    expect(ask('cluster.local', 'NS')).toEqual(['NS web.ns.svc.cluster.local']);
    expect(ask('cluster.local', 'NS', { ownAddresses: ['10.9.9.9'] })).toEqual(['NS ns.dns.cluster.local']);
    expect(ask('ns.dns.cluster.local', 'A', { ownAddresses: ['10.9.9.9'] })).toEqual(['A 10.9.9.9']);
  });
  test('has an SOA record with a growing serial number', () => {
    const index = clusterIndexFixture();
    const serial = (): number =>
      (
        answerQuestion({ labels: ['cluster', 'local'], type: recordType.SOA }, index, zone, limits) as unknown as {
          answers: { data: { serial: number } }[];
        }
      ).answers[0]!.data.serial;
    const before = serial();
    index.setNamespace(namespace('more'));
    expect(serial()).toBe(before + 1);
  });
  test('answers ANY with a minimal record and refuses zone transfers', () => {
    expect(ask('web.ns.svc.cluster.local', 'ANY')).toEqual(['HINFO {"cpu":"RFC8482","os":""}']);
    expect(ask('out.ns.svc.cluster.local', 'ANY')).toEqual(['HINFO {"cpu":"RFC8482","os":""}']);
    expect(ask('cluster.local', 'AXFR')).toBe('rcode 5');
    expect(ask('example.com', 'AXFR')).toBe('rcode 5');
  });
  test('forwards questions for other names', () => {
    expect(ask('example.com')).toBe('forward');
    expect(ask('local')).toBe('forward');
    expect(ask('xcluster.local')).toBe('forward');
    expect(ask('4.3.2.1.in-addr.arpa', 'PTR')).toBe('forward');
    expect(ask('2.1.in-addr.arpa', 'PTR')).toBe('forward');
    expect(ask('1.0.96.10.in-addr.arpa', 'A')).toBe('forward');
  });
  test('does not deny a name before all objects are listed', () => {
    const index = clusterIndexFixture();
    index.synced = false;
    expect(ask('web.ns.svc.cluster.local', 'A', {}, index)).toEqual(['A 10.96.0.1']);
    expect(ask('nothing.ns.svc.cluster.local', 'A', {}, index)).toBe('rcode 2');
  });
});

describe('a change', () => {
  test('removes the old name and address', () => {
    const index = clusterIndexFixture();
    index.setService(service('web', { clusterIP: '10.96.0.2', ports: [port('http', 80)] }));
    index.setService(service('new', { clusterIP: '10.96.0.1', ports: [] }));
    expect(ask('1.0.96.10.in-addr.arpa', 'PTR', {}, index)).toEqual(['PTR new.ns.svc.cluster.local']);
    index.removeService(service('new', {}));
    expect(ask('1.0.96.10.in-addr.arpa', 'PTR', {}, index)).toBe('forward');
    index.setSlice(slice('other', [{ ip: '10.244.0.1', hostname: 'db-0' }], undefined, 'db-1'));
    expect(ask('db.ns.svc.cluster.local', 'A', {}, index)).toBe(nodata);
    index.removeSlice(slice('db', [], undefined, 'db-6'));
    expect(ask('db.ns.svc.cluster.local', 'A', {}, index)).toBe(nxdomain);
    expect(ask('1.0.244.10.in-addr.arpa', 'PTR', {}, index)).toEqual(['PTR db-0.other.ns.svc.cluster.local']);
    index.removeNamespace(namespace('ns'));
    expect(ask('ns.svc.cluster.local', 'A', {}, index)).toBe(nxdomain);
  });
  test('merges the ports of an endpoint that is in two slices', () => {
    const index = clusterIndexFixture();
    index.setSlice(slice('db', [{ ip: '10.244.0.1', hostname: 'db-0' }], [port('admin', 9090)], 'db-2'));
    expect(ask('db-0.db.ns.svc.cluster.local', 'SRV', {}, index)).toHaveLength(2);
    expect(ask('_admin._tcp.db.ns.svc.cluster.local', 'SRV', {}, index)).toHaveLength(1);
    expect(ask('db.ns.svc.cluster.local', 'A', {}, index)).toEqual(['A 10.244.0.1', 'A 10.244.0.2']);
  });
});

test('does not create SRV records for all ports of all endpoints if only few fit into the response', () => {
  const index = clusterIndexFixture();
  const ports = Array.from({ length: 200 }, (_, i) => port(`p${i}`, i + 1));
  index.setService(service('many', { clusterIP: 'None' }));
  index.setSlice(
    slice(
      'many',
      Array.from({ length: 100 }, (_, i) => ({ ip: `10.244.9.${i}` })),
      ports,
    ),
  );
  expect(ask('many.ns.svc.cluster.local', 'SRV', {}, index)).toHaveLength(200);
});
