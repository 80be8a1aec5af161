import { expect, test } from 'vitest';
import { changedFixedFields, setSettings, unsetSettings, parseSettings, formatSettings } from './change-settings.ts';
import { configurationProblems, defaultClusterConfiguration } from './cluster-configuration.ts';
import type { Settings } from './settings.ts';

const cluster = defaultClusterConfiguration();
const settings: Settings = { cluster };

test('sets flags of all daemons in the fields of kubeadm', () => {
  const changed = setSettings(settings, [
    'apiserver.oidc-issuer-url=https://a/?b=c',
    'controller-manager.v=2',
    'scheduler.--v=3',
    'kube-proxy.v=4',
    'kubelet.node-labels=disk=ssd',
    'etcd.quota-backend-bytes=1',
    'backup.interval=12h',
    'backup.retention=3',
  ]);
  expect(changed).toEqual({
    cluster: {
      ...cluster,
      apiServer: { extraArgs: [{ name: 'oidc-issuer-url', value: 'https://a/?b=c' }] },
      controllerManager: { extraArgs: [{ name: 'v', value: '2' }] },
      scheduler: { extraArgs: [{ name: 'v', value: '3' }] },
      proxy: { extraArgs: [{ name: 'v', value: '4' }] },
      etcd: { local: { extraArgs: [{ name: 'quota-backend-bytes', value: '1' }] } },
      backup: { interval: '12h', retention: 3 },
    },
    kubeletExtraArgs: [{ name: 'node-labels', value: 'disk=ssd' }],
  });
});

test('replaces the earlier values of a flag, which can be given several times', () => {
  const before = setSettings(settings, ['apiserver.v=1', 'apiserver.api-audiences=x']);
  const after = setSettings(before, ['apiserver.api-audiences=a', 'apiserver.api-audiences=b']);
  expect(after.cluster.apiServer?.extraArgs).toEqual([
    { name: 'v', value: '1' },
    { name: 'api-audiences', value: 'a' },
    { name: 'api-audiences', value: 'b' },
  ]);
});

test('removes settings without a trace', () => {
  const names = ['apiserver.v', 'kubelet.v', 'etcd.x', 'backup.retention'];
  const changed = setSettings(settings, [...names.map((name) => `${name}=1`), 'backup.interval=1h']);
  expect(unsetSettings(changed, [...names, 'backup'])).toEqual(settings);
});

test.each([
  [() => setSettings(settings, ['apiserver.v']), '"apiserver.v" is not NAME=VALUE'],
  [() => setSettings(settings, ['v=1']), 'unknown setting "v"; use DAEMON.FLAG with one of apiserver, '],
  [() => setSettings(settings, ['backup.x=1']), 'unknown setting "backup.x"'],
  [() => unsetSettings(settings, ['apiserver.v']), 'apiserver.v is not set'],
  [() => unsetSettings(settings, ['toString.v']), 'unknown setting "toString.v"'],
])('rejects wrong names, case %#', (change, message) => {
  expect(change).toThrow(message);
});

test('writes settings that it can read again', () => {
  const changed = setSettings(settings, ['apiserver.v=1', 'kubelet.max-pods=5', 'backup.interval=1h']);
  expect(parseSettings(formatSettings(changed), 'x', settings)).toEqual(changed);
  expect(parseSettings(formatSettings(settings), 'x', changed)).toEqual({
    cluster,
    kubeletExtraArgs: changed.kubeletExtraArgs,
  });
});

test('finds changes of fields that are fixed when the cluster is created', () => {
  const changed = {
    ...cluster,
    networking: { ...cluster.networking, podSubnet: '10.1.0.0/16' },
    apiServer: { certSANs: ['a'], extraArgs: [] },
  };
  expect(changedFixedFields(cluster, changed)).toEqual(['networking']);
  expect(changedFixedFields(cluster, setSettings(settings, ['apiserver.v=1']).cluster)).toEqual([]);
});

test.each([
  ['apiserver.data-dir=/x', 'apiserver: --data-dir cannot be set here: it identifies the data of this cluster'],
  ['kube-proxy.help=true', 'kube-proxy: --help cannot be set here: it ends the daemon'],
  ['scheduler.a b=1', 'scheduler: "a b" is not the name of a flag'],
  ['scheduler.v=1\n2', 'the value of --v must be a single line'],
  ['etcd.name=b', 'apiserver: --etcd-name cannot be set here'],
  ['backup.interval=soon', 'backup.interval: "soon" is not a duration of at least 1m'],
  ['backup.interval=1s', 'backup.interval: "1s" is not a duration of at least 1m'],
  ['backup.retention=3', 'backup.interval is missing'],
  ['backup.retention=x', 'backup.retention: NaN is not a number from 1 to 1000'],
  ['backup.directory=x', 'backup.directory: "x" is not an absolute path'],
])('reports that %j does not work', (assignment, message) => {
  expect(configurationProblems(setSettings(settings, [assignment]).cluster).join('\n')).toContain(message);
});
