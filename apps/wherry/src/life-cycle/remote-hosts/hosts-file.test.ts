import fc from 'fast-check';
import { expect, test } from 'vitest';
import { blockWith, readPage } from '@wherry/harness/pages/markdown';
import { parseHostsFile } from './hosts-file.ts';

const parse = (...hosts: unknown[]) =>
  parseHostsFile(JSON.stringify({ apiVersion: 'wherry.io/v1', kind: 'HostList', tarballs: ['a'], hosts }), '/f');
const role = 'control-plane';

test('the example of the manual is valid, and its paths are relative to the file', () => {
  const file = parseHostsFile(blockWith(readPage('docs/hosts-file.md'), 'kind: HostList'), '/home/me/hosts.yaml');
  expect(file).toMatchObject({ kubeconfig: '/home/me/admin.kubeconfig', cluster: { backup: { interval: '12h' } } });
  expect(file.hosts[3]?.nodeRegistration?.kubeletExtraArgs).toEqual([{ name: 'node-labels', value: 'disk=ssd' }]);
});

test.for(['a', 'me@corp@a.example', 'me@2001:db8::1', 'ssh://me@a:22', 'ssh://[2001:db8::1]:22'])(
  'accepts %s',
  (ssh) => {
    expect(parse({ ssh, role }).hosts).toEqual([{ ssh, role }]);
  },
);

test.for<[string, unknown]>([
  ['is not HOST, USER@HOST or ssh://', { ssh: 'a:22', role }],
  ['"master" is not control-plane or worker', { ssh: 'a', role: 'master' }],
  ['no host has the role control-plane', { ssh: 'a', role: 'worker' }],
  ['unknown field "hosts[0].user"', { ssh: 'a', role, user: 'me' }],
  ['not a valid node name', { ssh: 'a', role, nodeRegistration: { name: 'a b' } }],
  ['"backups" is not an absolute path', { ssh: 'a', role, hostBackup: { directory: 'backups' } }],
  ['need backup.keys=true', { ssh: 'a', role, hostBackup: { keys: false, volumes: true } }],
  ['a worker has no keys', { ssh: 'a', role: 'worker', hostBackup: { keys: true } }],
  ['unknown field "registries.mirror"', { ssh: 'a', role, registries: { mirror: {} } }],
  ['ca_file must be an absolute path', { ssh: 'a', role, registries: { configs: { a: { tls: { ca_file: 'ca' } } } } }],
  ['expected a mapping', 'a'],
])('reports: %s', ([message, host]) => {
  expect(() => parse(host)).toThrow(message);
});

test('the registries of a host replace those of the list', () => {
  const registries = { configs: { a: { tls: { ca_file: '/only/on/the/host' } } } };
  const hosts = [
    { ssh: 'a', role },
    { ssh: 'b', role, registries: {} },
  ];
  const text = JSON.stringify({ apiVersion: 'wherry.io/v1', kind: 'HostList', tarballs: ['a'], registries, hosts });
  expect(parseHostsFile(text, '/f').hosts.map((host) => host.registries)).toEqual([registries, {}]);
});

test('no destination can be an option or shell code', () => {
  const word = fc.stringMatching(/^[a-z@.]{0,4}$/);
  const code = fc
    .tuple(word, fc.constantFrom('@-', ...' \n;$`|&<>()\'"\\'.split('')), word)
    .map((parts) => parts.join(''));
  const destinations = fc.oneof(
    code,
    word.map((text) => `-${text}`),
  );
  fc.assert(
    fc.property(destinations, (ssh) => {
      expect(() => parse({ ssh, role })).toThrow('is not HOST');
    }),
  );
});

test('any invalid entry gets a message that names the file', () => {
  const value = fc.jsonValue({ maxDepth: 2 });
  const entry = fc.oneof(
    value,
    fc.record(
      { ssh: value, nodeIP: value, nodeRegistration: value, hostBackup: value, registries: value },
      { requiredKeys: [] },
    ),
  );
  fc.assert(
    fc.property(entry, (host) => {
      expect(() => parse(host)).toThrow('/f: ');
    }),
  );
});

test.each(['*sesame', '|sesame', '!a!sesame', '"a" sesame'])(
  'the error for the password %s does not quote it',
  (password) => {
    const text = `registries:\n  configs:\n    a.io:\n      auth:\n        password: ${password}\n`;
    expect(() => parseHostsFile(text, '/f')).toThrow(/^\/f: (?!.*sesame).*quotes$/);
  },
);
