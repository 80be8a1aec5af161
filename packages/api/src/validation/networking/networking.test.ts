import { describe, expect, test } from 'vitest';
import { ingressClasses, ingresses, ipAddresses, networkPolicies, serviceCidrs } from '../../resources/index.ts';
import { createErrors, decodeWithDefaults, metadata, statusErrors, updateErrors } from '../../testing/validation.ts';

const backend = { service: { name: 'web', port: { number: 80 } } };
const ingress = (spec: object, meta: object = metadata): object => ({ metadata: meta, spec });
const withPath = (path: object): object =>
  ingress({ rules: [{ http: { paths: [{ pathType: 'Prefix', path: '/', backend, ...path }] } }] });
const fieldPath = 'spec.rules[0].http.paths[0]';

describe('ingresses', () => {
  test('with valid rules are accepted', () => {
    expect(createErrors(ingresses, ingress({ defaultBackend: backend }))).toEqual([]);
    expect(createErrors(ingresses, withPath({}))).toEqual([]);
    const reference = { apiGroup: 'k8s.example.com', kind: 'Bucket', name: 'static' };
    expect(createErrors(ingresses, withPath({ backend: { resource: reference } }))).toEqual([]);
    const hosts = ingress({ rules: [{ host: '*.example.com' }], tls: [{ hosts: ['example.com'], secretName: 's' }] });
    expect(createErrors(ingresses, hosts)).toEqual([]);
  });

  test.each([
    [ingress({}), 'spec: Invalid value: null: either `defaultBackend` or `rules` must be specified'],
    [withPath({ path: 'x' }), `${fieldPath}.path: Invalid value: "x": must be an absolute path`],
    [withPath({ path: '/a//b' }), `${fieldPath}.path: Invalid value: "/a//b": must not contain '//'`],
    [withPath({ path: '/a/..' }), `${fieldPath}.path: Invalid value: "/a/..": cannot end with '/..'`],
    [
      withPath({ pathType: 'Regex' }),
      `${fieldPath}.pathType: Unsupported value: "Regex": supported values: "Exact", "ImplementationSpecific", "Prefix"`,
    ],
    [withPath({ pathType: '' }), `${fieldPath}.pathType: Required value: pathType must be specified`],
    [withPath({ backend: {} }), `${fieldPath}.backend: Invalid value: "": resource or service backend is required`],
    [
      withPath({ backend: { service: { name: 'web' } } }),
      `${fieldPath}.backend: Required value: port name or number is required`,
    ],
    [
      withPath({ backend: { service: { name: 'web', port: { name: 'http', number: 80 } } } }),
      `${fieldPath}.backend: Invalid value: "": cannot set both port name & port number`,
    ],
    [
      ingress({ rules: [{ host: '10.0.0.1' }] }),
      'spec.rules[0].host: Invalid value: "10.0.0.1": must be a DNS name, not an IP address',
    ],
    [ingress({ rules: [{ http: { paths: [] } }] }), 'spec.rules[0].http.paths: Required value'],
    [
      ingress(
        { defaultBackend: backend, ingressClassName: 'b' },
        { ...metadata, annotations: { 'kubernetes.io/ingress.class': 'a' } },
      ),
      'annotations.kubernetes.io/ingress.class: Invalid value: "a": must match `ingressClassName` when both are specified',
    ],
  ])('%j', (object, error) => {
    expect(createErrors(ingresses, object)).toContain(error);
  });

  test('have host names without IP addresses in their status', () => {
    const object = decodeWithDefaults(ingresses, {
      ...ingress({ defaultBackend: backend }),
      status: { loadBalancer: { ingress: [{ ip: 'x' }, { hostname: '1.2.3.4' }] } },
    });
    expect(statusErrors(ingresses, object)).toEqual([
      'status.loadBalancer.ingress[0].ip: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
      'status.loadBalancer.ingress[1].hostname: Invalid value: "1.2.3.4": must be a DNS name, not an IP address',
    ]);
  });
});

describe('ingress classes', () => {
  const classWithSpec = (spec: object): object => ({ metadata: { name: 'x' }, spec });
  const controller = 'example.com/ingress';
  const parameters = { kind: 'Conf', name: 'c' };

  test('have cluster-scoped parameters by default', () => {
    expect(decodeWithDefaults(ingressClasses, classWithSpec({ controller, parameters }))).toMatchObject({
      spec: { parameters: { scope: 'Cluster' } },
    });
    expect(createErrors(ingressClasses, classWithSpec({ controller, parameters }))).toEqual([]);
  });

  test.each([
    [{}, 'spec.controller: Required value'],
    [
      { controller: 'nginx' },
      'spec.controller: Invalid value: "nginx": must be a domain-prefixed path (such as "acme.io/foo")',
    ],
    [{ controller: `a.io/${'x'.repeat(250)}` }, 'spec.controller: Too long: may not be more than 250 bytes'],
    [
      { controller, parameters: { ...parameters, namespace: 'a' } },
      "spec.parameters.namespace: Forbidden: `parameters.scope` is set to 'Cluster'",
    ],
    [
      { controller, parameters: { ...parameters, scope: 'Namespace' } },
      "spec.parameters.namespace: Required value: `parameters.scope` is set to 'Namespace'",
    ],
    [
      { controller, parameters: { ...parameters, kind: 'a/b' } },
      'spec.parameters.kind: Invalid value: "a/b": may not contain \'/\'',
    ],
  ])('%j', (spec, error) => {
    expect(createErrors(ingressClasses, classWithSpec(spec))).toContain(error);
  });

  test('cannot change their controller', () => {
    expect(
      updateErrors(ingressClasses, classWithSpec({ controller }), classWithSpec({ controller: 'example.com/other' })),
    ).toEqual(['spec.controller: Invalid value: "example.com/other": field is immutable']);
    expect(updateErrors(ingressClasses, classWithSpec({ controller }), classWithSpec({}))).toContain(
      'spec.controller: Invalid value: "": field is immutable',
    );
  });
});

describe('network policies', () => {
  const policy = (spec: object): object => ({ metadata, spec: { podSelector: {}, ...spec } });
  const from = (...peers: object[]): object => policy({ ingress: [{ from: peers }] });

  test('get their policy types from their rules', () => {
    const types = (spec: object): unknown =>
      (decodeWithDefaults(networkPolicies, policy(spec)) as { spec?: object }).spec;
    expect(types({})).toMatchObject({ policyTypes: ['Ingress'] });
    expect(types({ egress: [{}] })).toMatchObject({ policyTypes: ['Ingress', 'Egress'] });
    expect(types({ policyTypes: ['Egress'] })).toMatchObject({ policyTypes: ['Egress'] });
    const ports = types({ ingress: [{ ports: [{ port: 80 }] }] });
    expect(ports).toMatchObject({ ingress: [{ ports: [{ protocol: 'TCP' }] }] });
  });

  test('can only exclude addresses inside the block', () => {
    const block = (cidr: string, ...except: string[]): string[] =>
      createErrors(networkPolicies, from({ ipBlock: { cidr, except } }));
    expect(block('10.0.0.0/8', '10.1.0.0/16')).toEqual([]);
    expect(block('2001:db8::/32', '2001:db8:1::/48')).toEqual([]);
    const notInBlock = (cidr: string): string =>
      `spec.ingress[0].from[0].ipBlock.except[0]: Invalid value: "${cidr}": must be a strict subset of \`cidr\``;
    expect(block('10.0.0.0/8', '10.0.0.0/8')).toEqual([notInBlock('10.0.0.0/8')]);
    expect(block('10.0.0.0/8', '11.0.0.0/16')).toEqual([notInBlock('11.0.0.0/16')]);
    expect(block('10.0.0.0/8', '2001:db8::/32')).toEqual([notInBlock('2001:db8::/32')]);
    expect(block('10.0.0.0/40')[0]).toContain('must be a valid CIDR value');
    expect(block('')).toEqual(['spec.ingress[0].from[0].ipBlock.cidr: Required value']);
  });

  test.each([
    [from({}), 'spec.ingress[0].from[0]: Required value: must specify a peer'],
    [
      from({ podSelector: {}, ipBlock: { cidr: '10.0.0.0/8' } }),
      'spec.ingress[0].from[0]: Forbidden: may not specify both ipBlock and another peer',
    ],
    [
      policy({ egress: [{ ports: [{ port: 80, endPort: 70 }] }] }),
      'spec.egress[0].ports[0].endPort: Invalid value: 70: must be greater than or equal to `port`',
    ],
    [
      policy({ egress: [{ ports: [{ port: 'http', endPort: 70 }] }] }),
      'spec.egress[0].ports[0].endPort: Invalid value: 70: may not be specified when `port` is non-numeric',
    ],
    [
      policy({ egress: [{ ports: [{ endPort: 70 }] }] }),
      'spec.egress[0].ports[0].endPort: Invalid value: 70: may not be specified when `port` is not specified',
    ],
    [
      policy({ policyTypes: ['Both'] }),
      'spec.policyTypes[0]: Unsupported value: "Both": supported values: "Ingress", "Egress"',
    ],
    [
      policy({ ingress: [{ ports: [{ protocol: 'ICMP' }] }] }),
      'spec.ingress[0].ports[0].protocol: Unsupported value: "ICMP": supported values: "TCP", "UDP", "SCTP"',
    ],
  ])('%j', (object, error) => {
    expect(createErrors(networkPolicies, object)).toContain(error);
  });
});

describe('IP addresses and service CIDRs', () => {
  const address = (name: string, parentRef: object = { resource: 'services', name: 'web' }): object => ({
    metadata: { name },
    spec: { parentRef },
  });

  test('an IPAddress is named in canonical form', () => {
    expect(createErrors(ipAddresses, address('10.96.0.1'))).toEqual([]);
    expect(createErrors(ipAddresses, address('2001:db8::1'))).toEqual([]);
    expect(createErrors(ipAddresses, address('2001:DB8:0::1'))).toEqual([
      'metadata.name: Invalid value: "2001:DB8:0::1": must be in canonical form ("2001:db8::1")',
    ]);
    expect(createErrors(ipAddresses, address('::ffff:1.2.3.4'))[0]).toContain(
      'must not be an IPv4-mapped IPv6 address',
    );
    expect(createErrors(ipAddresses, address('web'))[0]).toContain('must be a valid IP address');
    expect(createErrors(ipAddresses, address('10.96.0.1', {}))).toEqual(['spec.parentRef: Required value']);
    expect(createErrors(ipAddresses, address('10.96.0.1', { resource: 'services' }))).toEqual([
      'spec.parentRef.name: Required value',
    ]);
    const other = { resource: 'services', name: 'other' };
    expect(updateErrors(ipAddresses, address('10.96.0.1'), address('10.96.0.1', other))[0]).toContain(
      'field is immutable',
    );
  });

  test('a ServiceCIDR has at most one range for each family, and can only gain the second one', () => {
    const ranges = (...cidrs: string[]): object => ({ metadata: { name: 'more' }, spec: { cidrs } });
    expect(createErrors(serviceCidrs, ranges('10.96.0.0/16', 'fd00::/112'))).toEqual([]);
    expect(createErrors(serviceCidrs, ranges())).toEqual(['spec.cidrs: Required value: at least one CIDR required']);
    expect(createErrors(serviceCidrs, ranges('10.96.0.0/16', '10.97.0.0/16'))[0]).toContain(
      'may specify no more than one IP for each IP family',
    );
    expect(createErrors(serviceCidrs, ranges('10.96.0.1/16'))).toEqual([
      'spec.cidrs[0]: Invalid value: "10.96.0.1/16": must not have bits set beyond the prefix length',
    ]);
    expect(createErrors(serviceCidrs, ranges('fd00:0::/112'))).toEqual([
      'spec.cidrs[0]: Invalid value: "fd00:0::/112": must be in canonical form ("fd00::/112")',
    ]);
    const one = ranges('10.96.0.0/16');
    expect(updateErrors(serviceCidrs, one, ranges('10.96.0.0/16', 'fd00::/112'))).toEqual([]);
    expect(updateErrors(serviceCidrs, one, ranges('10.97.0.0/16'))).toEqual([
      'spec.cidrs[0]: Invalid value: "10.97.0.0/16": field is immutable',
    ]);
    expect(updateErrors(serviceCidrs, ranges('10.96.0.0/16', 'fd00::/112'), one)).toEqual([
      'spec.cidrs: Invalid value: ["10.96.0.0/16"]: field is immutable',
    ]);
  });
});
