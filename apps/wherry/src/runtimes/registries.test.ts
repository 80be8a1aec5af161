import { expect, test } from 'vitest';
import { dockerSettings } from './apply-registries.ts';
import { parseRegistries } from './registries-file.ts';
import { containerdFiles } from './registries/for-containerd.ts';
import { kubeletLogins } from './registries/for-kubelet.ts';

const loginOf = (user: string): string => `{auth: {username: ${user}, password: p}}`;
const hubMirror = (url: string): string => `mirrors: {docker.io: {endpoint: ["${url}"]}}\n`;
const unverified = '{tls: {insecure_skip_verify: true}}';
const capabilities = 'capabilities = ["pull", "resolve"]';
const onDocker = (text: string, version = '20.10.24') =>
  dockerSettings(parseRegistries(text), { version, otherMirrors: [] });

function onContainerd(text: string): Record<string, string[]> {
  const files = [...containerdFiles(parseRegistries(text), '/')];
  return Object.fromEntries(files.map(([path, content]) => [path, content.split('\n').slice(1, -1)]));
}

test('containerd applies the TLS settings of a mirror only to that mirror', () => {
  const text = `mirrors: {quay.io: {endpoint: ["a.io:443", "http://b.io/v2/quay"]}}\nconfigs: {"a.io:443": ${unverified}}`;
  expect(onContainerd(text)['/quay.io/hosts.toml']).toEqual([
    '[host]',
    '[host."https://a.io"]',
    capabilities,
    'skip_verify = true',
    '[host."http://b.io/v2/quay"]',
    'override_path = true',
    capabilities,
  ]);
});

test('an entry replaces * only in its own section', () => {
  const mirror = ['[host."https://m.io"]', capabilities, 'skip_verify = true'];
  expect(onContainerd(`mirrors: {"*": {endpoint: [m.io]}, a.io: }\nconfigs: {"*": ${unverified}, b.io: }`)).toEqual({
    '/_default/hosts.toml': ['skip_verify = true', '[host]', ...mirror],
    '/a.io/hosts.toml': ['skip_verify = true', '[host]'],
    '/b.io/hosts.toml': ['[host]', ...mirror],
  });
});

test('logins and entries without endpoints need no setting of a runtime', () => {
  const text = `mirrors: {"*": , quay.io: }\nconfigs: {a.io: ${loginOf('ann')}}`;
  expect(onContainerd(text)).toEqual({});
  expect(onDocker(text)).toEqual(onDocker(''));
});

test('the kubelet gets the logins of mirrors before that of the registry, each for its own server', () => {
  const text = `mirrors: {"*": {endpoint: [m.io, open.io]}, a.io: }
configs: {m.io: ${loginOf('ann')}, index.docker.io: ${loginOf('hub')}}`;
  const ofMirror = { server: 'm.io', username: 'ann' };
  const ofHub = { server: 'registry-1.docker.io', username: 'hub', allowedMirrors: ['registry-1.docker.io'] };
  expect(kubeletLogins(parseRegistries(text))).toMatchObject([
    { registry: '*', logins: [ofMirror] },
    { registry: 'a.io', logins: [] },
    { registry: 'm.io', logins: [ofMirror] },
    { registry: 'docker.io', logins: [ofMirror, ofHub] },
  ]);
});

test('Docker lists a registry as insecure only for plain HTTP or an unverified certificate', () => {
  const text = `mirrors: {a.io: {endpoint: ["http://a.io"]}, b.io: {endpoint: [b.io]}, docker.io: {endpoint: [m.io/hub/v2]}}
configs: {c.io: ${unverified}}`;
  expect(onDocker(text, '26.1.5').lists).toEqual({
    'registry-mirrors': ['https://m.io/hub'],
    'insecure-registries': ['a.io', 'c.io'],
  });
});

test.each([
  ['mirrors: {quay.io: {endpoint: [m.io]}}', 'Docker has mirrors only for docker.io, not for quay.io'],
  ['mirrors: {"*": {endpoint: [m.io]}}', 'replace * with docker.io'],
  [`configs: {"*": ${unverified}}`, 'configs[*].tls'],
  [`configs: {docker.io: ${unverified}}`, 'Docker always verifies Docker Hub'],
  [hubMirror('m.io/v2/hub'), 'must end with /v2'],
  [hubMirror('m.io/hub/v2'), 'needs Docker 25'],
  [`${hubMirror('m.io')}configs: {m.io: ${loginOf('ann')}}`, 'the login of this mirror to Docker Hub'],
  [`${hubMirror('m.io')}configs: {registry-1.docker.io: ${loginOf('ann')}}`, 'this login to the mirror m.io'],
])('%j is refused on Docker, and accepted on containerd', (text, message) => {
  expect(() => onDocker(text)).toThrow(message);
  expect(() => onDocker(text)).toThrow('--container-runtime containerd');
  expect(onContainerd(text)).not.toEqual({});
});

test('a file without a certificate is refused', () => {
  expect(() => onDocker('configs: {a.io: {tls: {ca_file: /dev/null}}}')).toThrow(
    'no certificate was read from /dev/null',
  );
});
