import { constants, generateKeyPairSync, sign } from 'node:crypto';
import { toJwk, signJwt, verificationKey } from '@wherry/pki/jwt';
import { expect, test } from 'vitest';
import { OidcAuthenticator } from './authenticate-oidc.ts';
import { issuerOfFlags, type OidcOptions } from './jwt-issuer.ts';

const now = Date.parse('2026-06-01T12:00:00Z');
const issuerUrl = 'https://login.example';
const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const options: OidcOptions = {
  issuerUrl,
  clientId: 'wherry',
  ca: undefined,
  usernameClaim: 'sub',
  usernamePrefix: undefined,
  groupsClaim: 'groups',
  groupsPrefix: 'oidc:',
  signingAlgs: ['RS256'],
  requiredClaims: {},
};
const documents =
  (key = privateKey) =>
  (url: string) =>
    Promise.resolve(
      url.endsWith('/jwks')
        ? { keys: [toJwk(verificationKey(key))] }
        : { issuer: issuerUrl, jwks_uri: `${issuerUrl}/jwks` },
    );
const claims = { iss: issuerUrl, aud: 'wherry', sub: 'ann', exp: now / 1_000 + 60, groups: ['dev'] };

async function verdict(more: object = {}, changed: Partial<OidcOptions> = {}, at = now) {
  const oidc = new OidcAuthenticator(issuerOfFlags({ ...options, ...changed }), documents());
  await oidc.refresh(at);
  return oidc.authenticate(await signJwt(privateKey, { ...claims, ...more }), at);
}

test('an ID token of the issuer authenticates its user and groups', async () => {
  expect(await verdict()).toEqual({ user: { name: `${issuerUrl}#ann`, groups: ['oidc:dev'] } });
  expect(await verdict({ email: 'a@b.c', aud: ['x', 'wherry'] }, { usernameClaim: 'email' })).toMatchObject({
    user: { name: 'a@b.c' },
  });
  expect(await verdict({}, { usernamePrefix: 'x:' })).toMatchObject({ user: { name: 'x:ann' } });
  expect(await verdict({ groups: 'ops' }, { usernamePrefix: '-', requiredClaims: { sub: 'ann' } })).toEqual({
    user: { name: 'ann', groups: ['oidc:ops'] },
  });
});

test('an invalid token is rejected with a reason', async () => {
  expect(await verdict({ iss: 'https://other' })).toBeUndefined();
  const why = async (more: object, changed?: Partial<OidcOptions>) =>
    ((await verdict(more, changed)) as { error: string }).error;
  expect(await why({ aud: 'other' })).toContain('expected audience "wherry" got "other"');
  expect(await why({ exp: now / 1_000 })).toContain('token is expired');
  expect(await why({ exp: 'never' })).toContain('token is expired');
  expect(await why({ sub: 7 })).toContain('claim not present');
  expect(await why({ groups: [{}] })).toContain('parse groups claim');
  expect(await why({ email: 'a@b.c', email_verified: false }, { usernameClaim: 'email' })).toContain(
    'email not verified',
  );
  expect(await why({}, { requiredClaims: { hd: 'x' } })).toContain('required claim hd not present in ID token');
});

const newKey = () => generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;

/** An issuer whose key can be replaced, and which counts how often its keys are fetched. */
function issuer(changed: Partial<OidcOptions> = {}) {
  const state = { key: privateKey, fetched: 0 };
  const oidc = new OidcAuthenticator(issuerOfFlags({ ...options, ...changed }), (url) => {
    if (url.endsWith('/jwks')) state.fetched++;
    return documents(state.key)(url);
  });
  return { state, oidc };
}

test('the first token that is signed with a new key of the issuer is accepted', async () => {
  const { state, oidc } = issuer();
  await oidc.refresh(now);
  state.key = newKey();
  const token = await signJwt(state.key, claims);
  const later = now + 20_000;
  const verdicts = await Promise.all([oidc.authenticate(token, later), oidc.authenticate(token, later)]);
  expect(verdicts).toEqual([{ user: expect.anything() }, { user: expect.anything() }]);
  expect(state.fetched).toBe(2);
});

test('a token that arrives before the keys waits for them', async () => {
  const { oidc } = issuer();
  expect(await oidc.authenticate(await signJwt(privateKey, claims), now)).toHaveProperty('user');
});

test('tokens with the same unknown key cause one fetch in ten seconds, and a new key is still accepted', async () => {
  const { state, oidc } = issuer();
  const stale = await signJwt(newKey(), claims);
  const rejected = { error: 'oidc: failed to verify signature' };
  for (let second = 0; second < 10; second++)
    expect(await oidc.authenticate(stale, now + second * 1_000)).toEqual(rejected);
  expect(state.fetched).toBe(1);
  state.key = newKey();
  expect(await oidc.authenticate(await signJwt(state.key, claims), now + 9_500)).toHaveProperty('user');
  expect(state.fetched).toBe(2);
});

test('keys are fetched at most once a second, however many unknown key IDs arrive', async () => {
  const { state, oidc } = issuer();
  const pair = newKey();
  const [, payload, signature] = (await signJwt(pair, claims)).split('.');
  for (let i = 0; i < 100; i++) {
    const header = Buffer.from(JSON.stringify({ alg: 'RS256', kid: `key-${i}` })).toString('base64url');
    await oidc.authenticate(`${header}.${payload}.${signature}`, now + i * 20);
  }
  expect(state.fetched).toBe(2);
});

test('a new key is accepted after the clock was set back', async () => {
  const { state, oidc } = issuer();
  await oidc.refresh(now + 3_600_000);
  state.key = newKey();
  expect(await oidc.authenticate(await signJwt(state.key, claims), now)).toHaveProperty('user');
});

test('an expired token or an unsupported algorithm causes no fetch of keys', async () => {
  const { state, oidc } = issuer({ signingAlgs: ['ES256', 'PS256'] });
  expect(await oidc.authenticate(await signJwt(newKey(), { ...claims, exp: 1 }), now)).toHaveProperty('error');
  expect(await oidc.authenticate(await signJwt(newKey(), claims), now)).toEqual({
    error:
      'oidc: verify token: oidc: id token signed with unsupported algorithm, expected ["ES256" "PS256"] got "RS256"',
  });
  expect(state.fetched).toBe(0);
});

test('the error for an unreachable issuer contains the cause', async () => {
  const oidc = new OidcAuthenticator(issuerOfFlags(options), () => Promise.reject(new Error('no route')));
  const error = 'oidc: authenticator not initialized: no route';
  expect(await oidc.authenticate(await signJwt(privateKey, claims), now)).toEqual({ error });
});

test.each(['RS384', 'RS512', 'PS256', 'PS384', 'PS512'])('%s is accepted when it is listed', async (algorithm) => {
  const { id } = verificationKey(privateKey);
  const parts = [{ alg: algorithm, kid: id }, claims].map((part) => Buffer.from(JSON.stringify(part)));
  const content = parts.map((part) => part.toString('base64url')).join('.');
  const padding = algorithm.startsWith('PS') ? constants.RSA_PKCS1_PSS_PADDING : constants.RSA_PKCS1_PADDING;
  const saltLength = constants.RSA_PSS_SALTLEN_DIGEST;
  const signature = sign(`sha${algorithm.slice(2)}`, Buffer.from(content), { key: privateKey, padding, saltLength });
  const token = `${content}.${signature.toString('base64url')}`;
  const { oidc } = issuer({ signingAlgs: ['RS256', algorithm] });
  await oidc.refresh(now);
  expect(await oidc.authenticate(token, now)).toHaveProperty('user');
  expect(await issuer().oidc.authenticate(token, now)).toHaveProperty('error');
});

test('invalid options are rejected at the start', () => {
  const make = (more: Partial<OidcOptions>) => () => issuerOfFlags({ ...options, ...more });
  expect(make({ issuerUrl: 'http://x' })).toThrow('must use https');
  expect(make({ clientId: '' })).toThrow('oidc-client-id');
  expect(make({ signingAlgs: ['none'] })).toThrow('unsupported signing alg');
});
