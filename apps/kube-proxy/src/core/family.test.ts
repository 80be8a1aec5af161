import type { Pod } from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { addressToNumber, cidrAddresses, difference, toCidrs, toPolicyPod } from '@wherry/network-policy';
import { addressesIn, createModelBuilder, proxiedPorts, type IpFamily, type ServiceView } from '@wherry/service-rules';
import { scenarioModel } from '../testing/ipv6.ts';
import { defaultConfig, scenarios, service, slice } from '../testing/scenarios.ts';
import { nodePortAddresses } from './nodeport-addresses.ts';

const ports = [{ name: 'http', port: 80 }];
const modelOf = (family: IpFamily, ...views: ServiceView[]) =>
  createModelBuilder({ ...defaultConfig, family })(views, { serviceCidrs: ['10.96.0.0/16', 'FD00:96::/112'] });

test('an address has one spelling, and only in its own family', () => {
  const texts = ['FD00:0::01', 'fd00::1', '10.0.0.1', '::ffff:10.0.0.2', 'fe80::1%eth0', '[::1]', '010.0.0.1'];
  expect([addressesIn(4, texts), addressesIn(6, texts)]).toEqual([['10.0.0.1'], ['fd00::1']]);
});

test('a scenario has the same endpoints with IPv6 addresses as with IPv4 addresses', () => {
  for (const scenario of scenarios.filter(({ views }) => !JSON.stringify(views).includes('IPv6'))) {
    const [ipv4, ipv6] = ([4, 6] as const).map((family) =>
      scenarioModel(scenario, family).services.flatMap((one) =>
        one.ports.map(({ title, endpoints }) => [
          title,
          endpoints.map(({ address }) => addressToNumber(address) % 2n ** 32n),
        ]),
      ),
    );
    expect(ipv6, scenario.name).toEqual(ipv4);
  }
});

describe('a dual-stack Service', () => {
  const spec = { type: 'LoadBalancer', clusterIP: 'fd00:96::1', clusterIPs: ['fd00:96::1', '10.96.0.1'], ports };

  test('has only the addresses and endpoints of a family in its model', () => {
    const web = service('web', { ...spec, externalIPs: ['192.0.2.1', '2001:db8::1'] });
    const slices = ['10.244.0.5', 'fd00:244::0005'].map((ip) => slice(web, [['http', 8080]], [{ ip }]));
    const expected = (range: string, clusterIP: string, externalIP: string, address: string) => ({
      serviceCidrs: [range],
      services: [{ ports: [{ clusterIP, externalIPs: [externalIP], endpoints: [{ address }] }] }],
    });
    expect(modelOf(4, { service: web, slices })).toMatchObject(
      expected('10.96.0.0/16', '10.96.0.1', '192.0.2.1', '10.244.0.5'),
    );
    expect(modelOf(6, { service: web, slices })).toMatchObject(
      expected('fd00:96::/112', 'fd00:96::1', '2001:db8::1', 'fd00:244::5'),
    );
  });

  test('restricts only the families of its source ranges, unlike a Service with one family', () => {
    const rangesOf = (more: object) =>
      ([4, 6] as const).map((family) => proxiedPorts(service('web', { ...spec, ...more }), family)[0]?.sourceRanges);
    expect(rangesOf({ loadBalancerSourceRanges: ['2001:DB8::1/32', ' 192.0.2.0/24'] })).toEqual([
      ['192.0.2.0/24'],
      ['2001:db8::/32'],
    ]);
    expect(rangesOf({ loadBalancerSourceRanges: ['192.0.2.0/24'] })).toEqual([['192.0.2.0/24'], undefined]);
    expect(rangesOf({ loadBalancerSourceRanges: ['192.0.2.0/24'], clusterIPs: ['fd00:96::1'] })[1]).toEqual([]);
  });
});

test('an external IP does not get the traffic of a cluster IP by another spelling', () => {
  const owner = service('owner', { clusterIP: 'fd00:96::1', ports });
  const other = service('other', { clusterIP: 'fd00:96::2', externalIPs: ['FD00:96:0::1'], ports });
  const { services } = modelOf(6, { service: owner, slices: [] }, { service: other, slices: [] });
  expect(services.flatMap((one) => one.ports.map(({ externalIPs }) => externalIPs))).toEqual([[], []]);
});

test('policies know a pod by its address in each family', () => {
  const podIPs = [{ ip: '10.244.0.5' }, { ip: 'fd00::5' }];
  const pod: Pod = { metadata: { name: 'a' }, spec: { containers: [] }, status: { podIP: '10.244.0.5', podIPs } };
  expect([toPolicyPod(pod, 4)?.address, toPolicyPod(pod, 6)?.address]).toEqual(
    podIPs.map(({ ip }) => addressToNumber(ip)),
  );
});

test('sets of addresses are exact with 128 bits', () => {
  const set = (cidr: string) => cidrAddresses(cidr, 6) ?? [];
  expect(toCidrs(set('::/0'), 6)).toEqual(['::/0']);
  const rest = toCidrs(difference(set('::/0'), set('ffff:ffff:ffff:ffff:ffff:ffff:ffff:fffe/128')), 6);
  expect([rest.length, rest[0], rest.at(-1)]).toEqual([128, '::/1', 'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/128']);
});

test('NodePorts of IPv6 are open in its own ranges, but never on loopback and link-local addresses', () => {
  const own = ['::1', 'fe80::1', 'fd00::5', '10.0.0.5'];
  expect(nodePortAddresses(6, ['::/1', '8000::/1', '10.0.0.0/8'], own, undefined)).toEqual(['fd00::5']);
  expect(nodePortAddresses(6, ['0.0.0.0/0'], own, undefined)).toEqual([]);
  expect(nodePortAddresses(6, ['::/0'], own, undefined)).toBeUndefined();
  expect(nodePortAddresses(6, ['primary'], own, 'fd00::5')).toEqual(['fd00::5']);
});
