import type { Secret } from '@wherry/api';
import { expect, test } from 'vitest';
import { findRegistryCredentials } from './registry-credentials.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const secretOf = (auths: unknown): Secret => ({
  metadata: { name: 's', namespace: 'default' },
  type: 'kubernetes.io/dockerconfigjson',
  data: { '.dockerconfigjson': base64(JSON.stringify({ auths })) },
});
const entryOf = (username: string) => ({ username, password: 'p' });
const usersFor = (image: string, ...secrets: Secret[]): string[] =>
  findRegistryCredentials(image, secrets).map(({ username }) => username);

test('credentials for one team of a registry are not sent for the images of another', () => {
  const secret = secretOf({ 'host:5000/team-a': entryOf('a') });
  expect(usersFor('host:5000/team-a/x', secret)).toEqual(['a']);
  expect(usersFor('host:5000/team-b/x', secret)).toEqual([]);
});

test('all matching credentials are tried, ordered by how specific their address is and then by secret', () => {
  const first = secretOf({
    'r.example.com': entryOf('host'),
    '*.example.com': entryOf('glob'),
    'r.example.com/team': entryOf('team'),
  });
  const second = secretOf({ 'r.example.com/team/web': entryOf('web'), 'https://r.example.com/v2/': entryOf('v2') });
  expect(usersFor('r.example.com/team/web:1', first, second)).toEqual(['web', 'team', 'host', 'v2', 'glob']);
  expect(usersFor('r.example.com/team/web:1', second, first)).toEqual(['web', 'team', 'v2', 'host', 'glob']);
  expect(usersFor('r.example.com/other', first, second)).toEqual(['host', 'v2', 'glob']);
});

test('the field auth has priority over username and password', () => {
  const auth = { auth: base64('c:d:e'), username: 'x', password: 'y' };
  expect(findRegistryCredentials('r.example.com/x', [secretOf({ 'r.example.com': auth })])).toEqual([
    { username: 'c', password: 'd:e', server: 'r.example.com', secret: 'default/s/' },
  ]);
});

test.each([
  ['127.0.0.*:5000', '127.0.0.1:5000/private/x:1', '127.0.0.1:5000'],
  ['https://r.example.com/team', 'r.example.com/team/x', 'r.example.com'],
  ['docker.io', 'web:1', 'https://index.docker.io/v1/'],
])('credentials for %s are sent with the registry of the image %s', (entry, image, server) => {
  expect(findRegistryCredentials(image, [secretOf({ [entry]: entryOf('u') })])).toMatchObject([{ server }]);
});

test('entries of the older format .dockercfg are read', () => {
  const data = { '.dockercfg': base64(JSON.stringify({ 'https://index.docker.io/v1/': entryOf('hub') })) };
  expect(usersFor('web:1', { metadata: { name: 's' }, data })).toEqual(['hub']);
});

test('malformed secrets and entries are skipped, and the others are used', () => {
  const broken = (text: string): Secret => ({ metadata: { name: 's' }, data: { '.dockerconfigjson': base64(text) } });
  const malformed = [null, 1, 'x', {}, { auth: 5 }, { auth: base64('no colon') }, { username: 'u', password: 5 }];
  const entries = malformed.map((entry) => secretOf({ 'r.example.com': entry }));
  const secrets = [broken('{'), broken('null'), { metadata: { name: 's' } }, secretOf(null), secretOf('x'), ...entries];
  expect(usersFor('r.example.com/x', ...secrets, secretOf({ 'r.example.com': entryOf('good') }))).toEqual(['good']);
});
