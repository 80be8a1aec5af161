import { parseFlags } from '@wherry/daemon';
import { expect, test } from 'vitest';
import { configurationWarnings, readConfigurationFile, type ConfigurationFile } from './configuration-file.ts';
import { checkKubeletFlags, kubeletFlags } from '../options.ts';
import { configz } from '../server/configz.ts';

const header = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n';
const program = {
  name: 'kubelet',
  description: '',
  version: '',
  checkFlags: checkKubeletFlags,
  readConfiguration: readConfigurationFile,
};

async function read(text: string, ...argv: string[]) {
  const options = await parseFlags(program, kubeletFlags, ['--config=/etc/k/config.yaml', ...argv], () => text);
  return { options, warnings: configurationWarnings(options.configuration as ConfigurationFile, options) };
}

test('the fields of KubeletConfiguration set the flags', async () => {
  const { options, warnings } = await read(`${header}
authentication: {anonymous: {enabled: false}, webhook: {cacheTTL: 0s}, x509: {clientCAFile: ca.crt}}
clusterDNS: [10.96.0.10]
evictionHard: {memory.available: 1Gi}
logging: {verbosity: 4}
memorySwap: {}
nodeStatusReportFrequency: 0s
registerWithTaints: [{key: a, effect: NoSchedule}]
serverTLSBootstrap: true
shutdownGracePeriod: 2m
`);
  expect(warnings).toEqual([]);
  expect(options).toMatchObject({
    clientCaFile: '/etc/k/ca.crt',
    clusterDns: ['10.96.0.10'],
    evictionHard: { 'memory.available': '1Gi' },
    v: 4,
    nodeStatusReportFrequency: 300_000,
    registerWithTaints: ['a=:NoSchedule'],
    rotateServerCertificates: true,
    shutdownGracePeriod: 120_000,
  });
});

test('fields without an effect give warnings, and the other fields apply', async () => {
  const text = `${header}maxPdos: 1\nauthentication: {anonymous: {enabled: true}}\nmaxPods: 5\nport: 1\n`;
  const { options, warnings } = await read(text, '--max-pods=7');
  expect(options).toMatchObject({ maxPods: 7, port: 1 });
  expect(warnings).toEqual([
    'maxPdos is ignored: the field is unknown, or Wherry does not have the setting',
    'authentication.anonymous.enabled is ignored: it is always false in Wherry',
    'maxPods is ignored: the flag --max-pods has priority',
  ]);
});

test('the file can turn off what wherry turns on by default', async () => {
  const defaults = ['--default=shutdown-grace-period=90s', '--default=pod-manifest-path=/m'];
  const { options } = await read(`${header}shutdownGracePeriod: 0s\nstaticPodPath: ""`, ...defaults);
  expect(options).toMatchObject({ shutdownGracePeriod: 0, staticPodPath: '' });
});

test('each setting that /configz shows can be set in the file', async () => {
  const { options } = await read(header);
  const { kubeletconfig } = configz(options, { cgroupDriver: 'systemd' }) as { kubeletconfig: object };
  const { warnings } = await read(
    `${header}${Object.entries(kubeletconfig)
      .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
      .join('')}`,
  );
  expect(warnings.map((warning) => warning.split(' ')[0])).toEqual(['authentication.webhook.cacheTTL', 'cgroupDriver']);
});

test.each([
  [`${header}maxPods: many`, 'maxPods: expected an integer'],
  [`${header}registerWithTaints: [{key: a, effect: Never}]`, 'registerWithTaints: expected a list of taints'],
  [`${header}shutdownGracePeriod: 5s\nshutdownGracePeriodCriticalPods: 6s`, 'must not be greater than'],
  [header.replace('v1beta1', 'v2'), 'expected apiVersion "kubelet.config.k8s.io/v1beta1"'],
])('an invalid file is refused: %j', async (text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});
