import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { encodeNotificationSettings } from '../../config/notification-settings.ts';
import type { FoundHost } from './host-state.ts';
import { planHosts, taintAdvice } from './plan.ts';
import { SudoPassword } from './sudo.ts';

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
    sudoPassword: new SudoPassword(() => Promise.resolve('')),
    registriesText: '',
    notificationsText: '',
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
  const record = {
    role: empty(ssh).role,
    nodeName: ssh,
    nodeIp: '192.0.2.1',
    runtimeEndpoint: 'unix:///run/a.sock',
    cluster,
    complete: true,
    ...changes,
  };
  return empty(ssh, { record, authorities: ['ours'], running: [current], ...more });
}

test('the first control plane creates the cluster, unless another one has it or has begun', () => {
  expect(plan(empty('w'), empty('a'), empty('b'))).toBe('init a, join b, join w');
  expect(plan(empty('a'), member('b'))).toBe('none b, join a');
  const begun = member('b', {}, { complete: false, store: { state: 'new', initialCluster: [] } });
  expect(plan(empty('a'), begun)).toBe('init b, join a');
});

test('only the new control planes of a cluster without workers get advice about their taint', () => {
  const advise = (...hosts: FoundHost[]) => taintAdvice(planHosts(hosts, [tarball], cluster));
  expect(advise(empty('a'), empty('b'))).toContain('wherry taint nodes a b node-role.kubernetes.io/control-plane-');
  expect(advise(member('a'), empty('b'))).toContain('wherry taint nodes b node-role');
  expect(advise(member('a', { running: [old] }))).toBe('');
  expect(advise(empty('a'), empty('w'))).toBe('');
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

test('each architecture has its own build of one version', () => {
  const arm = { ...tarball, arch: 'arm64', version: '0.10.0-c' };
  const found = [member('a'), member('w', { arch: 'arm64', running: [arm.version] }), empty('w2', { arch: 'arm64' })];
  expect(planHosts(found, [arm, tarball], cluster).hosts).toMatchObject([
    { action: 'none', tarball },
    { action: 'none', tarball: arm },
    { action: 'join', tarball: arm },
  ]);
  const candidates = [
    { ...tarball, version: '1.0.0-rc.1-a' },
    { ...arm, version: '1.0.0-rc.2-b' },
  ];
  expect(() => planHosts(found, candidates, cluster)).toThrow('different versions: 1.0.0-rc.1, 1.0.0-rc.2');
  expect(() => planHosts(found, [tarball, { ...arm, formats: 'store=9' }], cluster)).toThrow('different formats');
});

test('--install-missing is refused if a new host would get a version without it', () => {
  const planWith = (version: string, host: FoundHost) =>
    planHosts([host], [{ ...tarball, version }], cluster, { installMissing: true }).first.action;
  expect(() => planWith('0.3.0-a', empty('a'))).toThrow('Wherry 0.3.0 has no --install-missing');
  expect(planWith('0.3.0-a', member('a', { running: ['0.3.0-a'] }))).toBe('none');
  expect(planWith('0.4.0-a', empty('a'))).toBe('init');
});

const verbose = { name: 'v', value: '4' };
const settings = {
  nodeRegistration: { kubeletExtraArgs: [verbose] },
  hostBackup: { keys: false, directory: '/backups' },
  registries: { mirrors: { a: { endpoint: ['https://b'] } } },
};

test('a new host gets the settings in the file, but keeps its own registries.yaml', () => {
  const found = [empty('a', settings), empty('b', { ...settings, registriesText: 'mirrors: {}' })];
  const assignments = ['backup.directory=/backups', 'backup.keys=false'];
  expect(planHosts(found, [tarball], cluster).hosts).toMatchObject([
    { changes: { assignments, registries: expect.stringContaining('https://b') }, kept: [] },
    { changes: { assignments, registries: undefined }, kept: ['registries'] },
  ]);
});

test('hosts that have joined get other settings only on request, and share one warning', () => {
  const found = [member('a', settings), member('b', settings)];
  expect(planHosts(found, [tarball], cluster)).toMatchObject({
    hosts: [{ action: 'none' }, { action: 'none' }],
    warnings: ['a, b: the file differs in kubelet.v, backup.directory, registries; use --update-settings to apply it'],
  });
  expect(planHosts(found, [tarball], cluster, { updateSettings: true })).toMatchObject({
    first: { action: 'configure', changes: { assignments: ['kubelet.v=4', 'backup.directory=/backups'] } },
    warnings: [],
  });
});

test('settings that the file does not name, and the layout of registries.yaml, are no difference', () => {
  const registriesText = '# Mine\nmirrors: {a: {endpoint: ["https://b"]}}';
  const record = {
    kubeletExtraArgs: [{ name: 'max-pods', value: '9' }, verbose],
    hostBackup: { directory: '/backups', command: '/copy' },
  };
  const host = member('a', { ...settings, registriesText }, record);
  expect(planHosts([host], [tarball], cluster, { updateSettings: true }).first.action).toBe('none');
});

test('hosts get other notifications on request, and no warning shows a URL', () => {
  const notifications = { delay: '1m', url: 'https://ntfy.example.com/topic' };
  const notificationsText = encodeNotificationSettings({ url: notifications.url, delay: '1m' }).trim();
  const found = [member('a', { notifications, notificationsText }), member('b', { notifications })];
  expect(planHosts(found, [tarball], cluster).warnings).toEqual([
    'b: the file differs in notifications; use --update-settings to apply it',
  ]);
  const { hosts } = planHosts([...found, empty('c', { notifications })], [tarball], cluster, { updateSettings: true });
  expect(hosts.map(({ changes }) => changes.notifications !== undefined)).toEqual([false, true, true]);
});

test('another runtime or address is only reported', () => {
  const host = member('a', { nodeIP: '192.0.2.2', nodeRegistration: { criSocket: 'containerd' } });
  expect(planHosts([host], [tarball], cluster, { updateSettings: true })).toMatchObject({
    first: { action: 'none' },
    warnings: [expect.stringContaining('differs in nodeIP, nodeRegistration.criSocket')],
  });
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
