import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type FoundHost, planHosts } from './plan.ts';

const [old, current] = ['0.9.0-a', '0.10.0-b'];
const cluster = defaultClusterConfiguration();
const tarball = { version: current, arch: 'amd64', formats: '', content: new Uint8Array() };
const plan = (...hosts: FoundHost[]) =>
  planHosts(hosts, [tarball], cluster)
    .hosts.map(({ action, ssh }) => `${action} ${ssh}`)
    .join(', ');

/** Hosts whose name begins with w are workers. */
function empty(ssh: string, more: Partial<FoundHost> = {}): FoundHost {
  const role = ssh.startsWith('w') ? 'worker' : 'control-plane';
  const versions = { installed: '', running: [], isUpgrading: false, previous: '', formats: '' };
  return {
    ssh,
    role,
    sshConfig: undefined,
    hostname: ssh,
    bootId: ssh,
    arch: 'amd64',
    record: undefined,
    authorities: [],
    hasServices: true,
    ...versions,
    ...more,
  };
}

function member(ssh: string, more: Partial<FoundHost> = {}, changes: Partial<FoundHost['record']> = {}): FoundHost {
  const record = { role: empty(ssh).role, nodeName: ssh, nodeIp: '192.0.2.1', cluster, complete: true, ...changes };
  return empty(ssh, { record, authorities: ['ours'], running: [current], ...more });
}

test('the first control plane creates the cluster, unless another one has it or has begun', () => {
  expect(plan(empty('w'), empty('a'), empty('b'))).toBe('init a, join b, join w');
  expect(plan(empty('a'), member('b'))).toBe('none b, join a');
  const begun = member('b', {}, { complete: false, store: { state: 'new', initialCluster: [] } });
  expect(plan(empty('a'), begun)).toBe('init b, join a');
});

test('an upgrade continues wherever it was interrupted, with control planes first', () => {
  const hosts = [
    member('w', { running: [old] }),
    member('a', { isUpgrading: true }),
    member('b', { running: [old, current] }),
  ];
  expect(plan(...hosts)).toBe('upgrade a, upgrade b, upgrade w');
});

test('hosts belong together while their authority is replaced', () => {
  expect(plan(member('a', { authorities: ['next', 'ours'] }), member('w'))).toBe('none a, none w');
});

test.for<[string, FoundHost[]]>([
  ['w belongs to another cluster than a', [member('a'), member('w', { authorities: ['other'] })]],
  ['w has a cluster, but the file lists no control plane', [empty('a'), member('w')]],
  ['a has a cluster, but', [empty('a', { authorities: ['of up'] })]],
  ['b is the control-plane "b", but the file makes it the worker', [member('a'), member('b', { role: 'worker' })]],
  ['b is the same host as a', [empty('a'), empty('a', { ssh: 'b' })]],
  ['b has the same node name as a', [empty('a'), empty('b', { hostname: 'A' })]],
  ['a needs one tarball for "arm64"', [empty('a', { arch: 'arm64' })]],
  ['newer than the tarball', [member('a', { running: ['0.11.0-c'] })]],
  ['mount the disk of /var/lib/wherry', [member('a', { running: [], hasServices: false })]],
  ['neither from the tarball', [member('a', { running: [] })]],
])('refuses: %s', ([message, hosts]) => {
  expect(() => plan(...hosts)).toThrow(message);
});
