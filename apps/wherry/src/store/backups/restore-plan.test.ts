import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { clusterPaths } from '../../host/paths.ts';
import type { BackupManifest } from './archive.ts';
import { planRestore } from './restore-plan.ts';

const manifest = { setup: 'init', folders: { config: '/etc/wherry' } } as BackupManifest;
const keys = [
  'ca.crt',
  'ca.key',
  'etcd/ca.crt',
  'etcd/ca.key',
  'front-proxy-ca.crt',
  'front-proxy-ca.key',
  'sa.key',
  'sa.pub',
];
const extraArgs = [
  { name: 'encryption-provider-config', value: '/etc/wherry/encryption.yaml' },
  { name: 'token-auth-file', value: '/srv/tokens' },
];
const host = { nodeIp: '192.0.2.1', cluster: { ...defaultClusterConfiguration(), apiServer: { extraArgs } } };
const names = [...keys.map((key) => `config/pki/${key}`), 'config/encryption.yaml', 'files/srv/tokens'];

function plan(entries: readonly string[]) {
  const files = new Map(entries.map((name) => [name, Buffer.from(name)]));
  return planRestore(manifest, files.set('config/host.json', Buffer.from(JSON.stringify(host))), clusterPaths('/new'));
}

test('keys go to the new home, files of flags keep their paths, and nothing else is written outside', () => {
  const { files, settings } = plan([...names, 'config/admin.kubeconfig', 'files/etc/passwd']);
  const outside = ['/etc/wherry/encryption.yaml', '/srv/tokens'];
  expect([...files.keys()]).toEqual([...keys.map((key) => `/new/pki/${key}`), '/new/encryption.yaml', ...outside]);
  expect(settings).toEqual({ cluster: host.cluster });
});

test.each([
  [names.filter((name) => name !== 'config/pki/sa.key'), 'it does not contain config/pki/sa.key'],
  [names.slice(0, -1), 'it does not contain files/srv/tokens'],
  [[...names, 'config/../../etc/passwd'], 'is not a plain path'],
])('a backup that is incomplete or leaves its folder is refused', (entries, message) => {
  expect(() => plan(entries)).toThrow(message);
});
