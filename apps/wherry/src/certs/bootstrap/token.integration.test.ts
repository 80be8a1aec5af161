import { createHmac } from 'node:crypto';
import { shortDuration } from '@wherry/command-line';
import { createCa } from '@wherry/pki';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { areCaCertsPinned, caCertHash, caCertHashes, parseCaCertHash } from './ca-cert-hash.ts';
import { clusterInfoKubeconfig, isSignedWithToken, parseClusterInfo } from './cluster-info.ts';
import {
  generateBootstrapToken,
  parseBootstrapToken,
  parseBootstrapTokenSecret,
  bootstrapTokenSecret,
  bootstrapTokenUsages,
  type BootstrapToken,
} from './token.ts';

const character = fc.constantFrom(...'0123456789abcdefghijklmnopqrstuvwxyz'.split(''));
const word = (length: number) => fc.string({ unit: character, minLength: length, maxLength: length });
const token: fc.Arbitrary<BootstrapToken> = fc.record({ id: word(6), secret: word(16) });

function sign({ id, secret }: BootstrapToken, content: string, header: object = { alg: 'HS256', kid: id }): string {
  const protectedHeader = Buffer.from(JSON.stringify(header)).toString('base64url');
  const payload = Buffer.from(content).toString('base64url');
  return `${protectedHeader}..${createHmac('sha256', secret).update(`${protectedHeader}.${payload}`).digest('base64url')}`;
}

test('a token consists of 6 and 16 lower-case letters and digits', () => {
  fc.assert(
    fc.property(token, ({ id, secret }) => {
      expect(parseBootstrapToken(`${id}.${secret}`)).toEqual({ id, secret });
    }),
  );
  for (let i = 0; i < 100; i++) parseBootstrapToken(generateBootstrapToken());
  fc.assert(
    fc.property(fc.oneof(fc.string(), fc.string({ unit: 'binary' }), word(23)), (text) => {
      expect(() => parseBootstrapToken(text)).toThrow('the bootstrap token was not of the form');
    }),
  );
  const almost = [
    'abcdef.0123456789abcdef\n',
    ' abcdef.0123456789abcdef',
    'abcdef.0123456789abcdeF',
    'abcdef..123456789abcdef',
  ];
  for (const text of almost) expect(() => parseBootstrapToken(text)).toThrow();
});

test('error messages do not contain the invalid token', () => {
  expect(() => parseBootstrapToken('abcdef.0123456789abcdeg!')).not.toThrow(/0123456789/);
});

test('the Secret of a token contains all of its options', () => {
  const options = fc.record({
    ttlMs: fc.integer({ min: 0, max: 1e12 }).map((ms) => ms - (ms % 1000)),
    usages: fc.subarray([...bootstrapTokenUsages]),
    groups: fc.subarray(['system:bootstrappers:a', 'system:bootstrappers:kubeadm:default-node-token']),
    description: fc.string(),
  });
  const second = fc.integer({ min: 0, max: 4e9 }).map((seconds) => seconds * 1000);
  fc.assert(
    fc.property(token, options, second, (made, given, now) => {
      const { ttlMs, ...rest } = given;
      const expiresAtMs = ttlMs === 0 ? undefined : now + ttlMs;
      expect(parseBootstrapTokenSecret(bootstrapTokenSecret(made, given, now))).toEqual({
        ...made,
        ...rest,
        expiresAtMs,
      });
    }),
  );
});

test('unrelated Secrets are ignored', () => {
  const data = fc.dictionary(
    fc.oneof(fc.string(), fc.constantFrom('token-id', 'token-secret', 'expiration')),
    fc.string(),
  );
  fc.assert(
    fc.property(data, fc.string(), (content, name) => {
      const secret = { metadata: { name }, type: 'bootstrap.kubernetes.io/token', data: content };
      expect(parseBootstrapTokenSecret(secret)).toBeUndefined();
    }),
  );
});

test('cluster-info is accepted only if its signature matches exactly', () => {
  fc.assert(
    fc.property(token, fc.string(), (signer, content) => {
      expect(isSignedWithToken(signer, content, sign(signer, content))).toBe(true);
    }),
  );
  const place = fc.nat();
  fc.assert(
    fc.property(token, fc.string({ minLength: 1 }), place, character, (signer, content, at, other) => {
      const signature = sign(signer, content);
      const changed = (text: string): string => {
        const i = at % text.length;
        return text.slice(0, i) + (text[i] === other ? '~' : other) + text.slice(i + 1);
      };
      expect(isSignedWithToken(signer, changed(content), signature)).toBe(false);
      expect(isSignedWithToken(signer, content, changed(signature))).toBe(false);
      expect(isSignedWithToken({ ...signer, secret: changed(signer.secret) }, content, signature)).toBe(false);
      expect(isSignedWithToken({ ...signer, id: changed(signer.id) }, content, signature)).toBe(false);
    }),
  );
});

test('invalid signatures are rejected', () => {
  const signer = { id: 'abcdef', secret: '0123456789abcdef' };
  const good = sign(signer, 'content');
  const [header = '', , mac = ''] = good.split('.');
  const payload = Buffer.from('content').toString('base64url');
  const bad = [
    '',
    '.',
    '..',
    '...',
    `${header}..`,
    `..${mac}`,
    // A JWS that brings its own content must be rejected.
    `${header}.${payload}.${mac}`,
    `${good}.`,
    `${good}=`,
    ` ${good}`,
    `${good}\n`,
    'x'.repeat(1 << 20),
    sign(signer, 'content', { alg: 'none', kid: 'abcdef' }),
    sign(signer, 'content', { alg: 'HS512', kid: 'abcdef' }),
    sign(signer, 'content', { alg: 'RS256', kid: 'abcdef' }),
    sign(signer, 'content', { kid: 'abcdef' }),
    sign(signer, 'content', { alg: 'HS256' }),
    sign(signer, 'content', { alg: 'HS256', kid: 'abcdeg' }),
    sign(signer, 'content', { alg: 'HS256', kid: ['abcdef'] }),
    sign(signer, 'content', { alg: 'HS256', kid: 'abcdef', crit: ['b64'], b64: false }),
    sign(signer, 'content', [{ alg: 'HS256', kid: 'abcdef' }]),
  ];
  for (const signature of bad)
    expect(isSignedWithToken(signer, 'content', signature), signature.slice(0, 80)).toBe(false);
  fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      expect(isSignedWithToken(signer, 'content', text)).toBe(false);
    }),
  );
});

test('a hash pins the public key of every certificate', async () => {
  const [one, two] = [(await createCa('one')).cert, (await createCa('two')).cert];
  const [pinOne, pinTwo] = [parseCaCertHash(caCertHash(one)), parseCaCertHash(caCertHash(two).toUpperCase())];
  expect(areCaCertsPinned(one, [pinTwo, pinOne])).toBe(true);
  expect(areCaCertsPinned(one, [pinTwo])).toBe(false);
  // A pinned certificate does not make other certificates in the bundle trustworthy.
  expect(areCaCertsPinned(`${one}${two}`, [pinOne])).toBe(false);
  expect(areCaCertsPinned(`${one}${two}`, [pinTwo, pinOne])).toBe(true);
  expect(areCaCertsPinned('', [pinOne])).toBe(false);
  expect(caCertHashes(`${one}${two}`)).toEqual([caCertHash(one), caCertHash(two)]);
  expect(() => caCertHash('')).toThrow('the CA file contains no certificate');
  const wrong = [
    '',
    'sha256',
    'sha256:',
    'sha256:abc',
    `sha256:${'g'.repeat(64)}`,
    `sha1:${'a'.repeat(40)}`,
    'a'.repeat(64),
  ];
  for (const text of wrong) expect(() => parseCaCertHash(text), text).toThrow();
});

test('cluster-info contains the servers, and invalid content is rejected', async () => {
  const caPem = (await createCa('ca')).cert;
  for (const servers of [['https://a:6443'], ['https://a:6443', 'https://b:6443']]) {
    const text = clusterInfoKubeconfig({ caPem, servers });
    expect(text).not.toMatch(/token|client-/);
    expect(parseClusterInfo(text)).toEqual({ caPem, servers });
  }
  const bad: [string, string][] = [
    ['', 'does not contain exactly one cluster'],
    ['clusters: []', 'does not contain exactly one cluster'],
    ['clusters: [{name: a, cluster: {server: "https://x"}}, {name: b}]', 'does not contain exactly one cluster'],
    ['clusters: [{name: a, cluster: {}}]', 'contains no server'],
    ['clusters: [{name: a, cluster: {server: "https://x"}}]', 'contains no CA certificate'],
    [
      'clusters: [{name: a, cluster: {server: "https://x", certificate-authority-data: eHg=}}]',
      'contains no CA certificate',
    ],
    ['[', 'Flow sequence'],
    ['a: &a [*a]\nclusters: *a', ''],
  ];
  for (const [text, why] of bad) expect(() => parseClusterInfo(text), text).toThrow(why);
});

test('a duration is shown in its largest unit', () => {
  const [second, hour, day] = [1_000, 3_600_000, 86_400_000];
  const shown = [
    -2 * second,
    -1,
    0,
    59 * second,
    60 * second,
    hour - 1,
    hour,
    day - 1,
    day,
    364 * day,
    365 * day,
    9.9 * 365 * day,
  ];
  expect(shown.map(shortDuration).join(' ')).toBe('<invalid> 0s 0s 59s 1m 59m 1h 23h 1d 364d 1y 9y');
});
