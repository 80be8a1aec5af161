import { expect, test } from 'vitest';
import { containerdFiles, dockerSettings } from './apply-registries.ts';
import { parseRegistries } from './registries-file.ts';

const registries = {
  mirrors: new Map([['quay.io', ['https://near.example.com:5000', 'http://10.0.0.1']]]),
  authorities: new Map([['near.example.com:5000', 'PEM']]),
};

test('mirrors keep their order, and an empty file has no settings', () => {
  const text = 'mirrors: {quay.io: {endpoint: ["https://near.example.com:5000/", "http://10.0.0.1"]}}';
  expect(parseRegistries(text).mirrors).toEqual(registries.mirrors);
  expect(parseRegistries('# nothing')).toEqual({ mirrors: new Map(), authorities: new Map() });
});

test.each([
  ['mirror: {}', 'unknown field "mirror" (the file has mirrors, configs)'],
  ['- a', 'the file must be a map'],
  ['mirrors: {"../etc": {endpoint: []}}', 'mirrors: "../etc" is not HOST or HOST:PORT'],
  ['mirrors: {a.io: {endpoint: "https://b"}}', 'mirrors[a.io].endpoint must be a list of URLs'],
  ['mirrors: {a.io: {endpoint: ["https://user:secret@b"]}}', 'each URL must be of the form https://HOST'],
  ['configs: {a.io: {auth: {}}}', 'unknown field "configs[a.io].auth"'],
  ['configs: {a.io: {tls: {ca_file: /dev/null}}}', 'no certificate was read from /dev/null'],
])('%s is refused', (text, message) => {
  expect(() => parseRegistries(text)).toThrow(message);
});

test('containerd trusts the authority of a mirror only for that mirror', () => {
  expect(containerdFiles(registries, '/certs').get('/certs/quay.io/hosts.toml')?.split('\n').slice(1)).toEqual([
    '[host]',
    '[host."https://near.example.com:5000"]',
    'capabilities = ["pull", "resolve"]',
    'ca = "/certs/near.example.com:5000/wherry-ca.crt"',
    '[host."http://10.0.0.1"]',
    'capabilities = ["pull", "resolve"]',
    '',
  ]);
});

test('a mirror that Docker would ignore is refused', () => {
  expect(() => dockerSettings(registries)).toThrow('Docker has mirrors only for docker.io, not for quay.io');
});
