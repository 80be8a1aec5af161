import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { defaultClusterConfiguration } from './cluster-configuration.ts';
import { parseClusterConfiguration, parseConfiguration } from './configuration-file.ts';

const parse = (text: string) => parseConfiguration(text, 'x.yaml');
const head = (kind: string): string => `apiVersion: wherry.io/v1\nkind: ${kind}\n`;

test('reads the documents of a file and adds default values', () => {
  const { cluster, init, join } = parse(
    `${head('ClusterConfiguration')}networking: { podSubnet: 10.1.0.0/16 }\n---\n${head('InitConfiguration')}nodeRegistration: { name: a }\n---\n`,
  );
  expect(cluster).toEqual({
    ...defaultClusterConfiguration(),
    networking: { podSubnet: '10.1.0.0/16', serviceSubnet: '10.96.0.0/16', dnsDomain: 'cluster.local' },
  });
  expect(init?.nodeRegistration).toEqual({ name: 'a' });
  expect(join).toBeUndefined();
});

test.each([
  ['', 'x.yaml: the file contains no configuration'],
  ['a: [', 'x.yaml: '],
  ['- a', 'x.yaml: a configuration must be a mapping'],
  ['kind: ClusterConfiguration', 'x.yaml: apiVersion must be wherry.io/v1, not ""'],
  ['apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration', 'apiVersion must be wherry.io/v1'],
  [head('Pod'), 'kind "Pod" is not one of ClusterConfiguration, InitConfiguration, JoinConfiguration'],
  [head('toString'), 'kind "toString" is not one of'],
  [`${head('ClusterConfiguration')}networkin: {}`, 'ClusterConfiguration: unknown field "networkin"'],
  [`${head('ClusterConfiguration')}networking: { podCIDR: a }`, 'unknown field "networking.podCIDR"'],
  [`${head('ClusterConfiguration')}networking: { toString: a }`, 'unknown field "networking.toString"'],
  [`${head('ClusterConfiguration')}networking: 3`, 'networking: expected a mapping, not a number'],
  [
    `${head('ClusterConfiguration')}networking: { podSubnet: 3 }`,
    'networking.podSubnet: expected a string, not a number',
  ],
  [
    `${head('ClusterConfiguration')}apiServer: { certSANs: [a, 3] }`,
    'apiServer.certSANs: expected a string, not a number',
  ],
  [
    `${head('ClusterConfiguration')}---\n${head('ClusterConfiguration')}`,
    'the file contains more than one ClusterConfiguration',
  ],
  [`${head('InitConfiguration')}a: 1\na: 2`, 'x.yaml: '],
])('rejects %j with a helpful message', (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

test('reads the configuration that it has stored in the cluster', () => {
  const written = { ...defaultClusterConfiguration(), controlPlaneEndpoint: 'lb:6443' };
  expect(parseClusterConfiguration(stringify(written))).toEqual(written);
  expect(() => parseClusterConfiguration(undefined)).toThrow('ConfigMap kube-system/wherry-config');
  const overlapping = { ...written, networking: { ...written.networking, podSubnet: '10.96.0.0/16' } };
  expect(() => parseClusterConfiguration(stringify(overlapping))).toThrow('overlap');
});

test('keeps empty values, so that they are not replaced by defaults', () => {
  const { cluster } = parse(`${head('ClusterConfiguration')}networking: { podSubnet: "" }\nbackup: { retention: 0 }`);
  expect(cluster).toMatchObject({ networking: { podSubnet: '' }, backup: { retention: 0 } });
});

test('reads flags of daemons in both forms of kubeadm', () => {
  const { cluster, init, join } = parse(
    [
      `${head('ClusterConfiguration')}apiServer: { extraArgs: { v: "2", oidc-client-id: a } }`,
      'scheduler: { extraArgs: [{ name: v, value: "3" }, { name: v, value: "4" }] }',
      'etcd: { local: { extraArgs: { quota-backend-bytes: "5" } } }',
      `---\n${head('InitConfiguration')}nodeRegistration: { kubeletExtraArgs: { node-labels: disk=ssd } }`,
      `---\n${head('JoinConfiguration')}nodeRegistration: { kubeletExtraArgs: [{ name: v, value: "1" }] }`,
    ].join('\n'),
  );
  expect(cluster).toMatchObject({
    apiServer: {
      extraArgs: [
        { name: 'v', value: '2' },
        { name: 'oidc-client-id', value: 'a' },
      ],
    },
    scheduler: {
      extraArgs: [
        { name: 'v', value: '3' },
        { name: 'v', value: '4' },
      ],
    },
    etcd: { local: { extraArgs: [{ name: 'quota-backend-bytes', value: '5' }] } },
  });
  expect(init?.nodeRegistration?.kubeletExtraArgs).toEqual([{ name: 'node-labels', value: 'disk=ssd' }]);
  expect(join?.nodeRegistration?.kubeletExtraArgs).toEqual([{ name: 'v', value: '1' }]);
});

test.each([
  ['apiServer: { extraArgs: { v: 2 } }', 'apiServer.extraArgs.v must be a string, not 2; put it in quotes'],
  ['apiServer: { extraArgs: [{ name: v }] }', 'apiServer.extraArgs[0].value is missing'],
  ['apiServer: { extraArgs: [{ name: v, value: 2 }] }', 'apiServer.extraArgs[0].value must be a string, not 2'],
  ['apiServer: { extraArgs: [{ name: v, value: a, x: 1 }] }', 'unknown field "apiServer.extraArgs[0].x"'],
  ['apiServer: { certSANs: a }', 'apiServer.certSANs: expected a list, not a string'],
  ['backup: { retention: true }', 'backup.retention: expected a number, not a boolean'],
  ['apiServer: { extraArgs: 3 }', 'apiServer.extraArgs must be a list of names and values'],
  ['apiServer: { extraVolumes: [] }', 'apiServer.extraVolumes: the daemons do not run in containers'],
])('rejects %j with a reason', (field, message) => {
  expect(() => parse(`${head('ClusterConfiguration')}${field}`)).toThrow(message);
});

test.for([
  ['ClusterConfiguration', 'networking: { podNetworkBackend: a }', /podSubnet, serviceSubnet, dnsDomain.*podNetwork/],
  ['ClusterConfiguration', 'backup.interval: 1h', /ClusterConfiguration has apiVersion, kind, .*backup/],
  ['ClusterConfiguration', 'proxy: { extraArgs: [{ name: v, val: a }] }', /has name, value/],
  ['InitConfiguration', 'bootstrapTokens: [{ usages: [] }]', /bootstrapTokens\[0\] has token, ttl/],
] as const)('an unknown field of a %s is reported with the known ones: %s', ([kind, text, known]) => {
  expect(() => parse(head(kind) + text)).toThrow(known);
});
