import { createHash, generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { Secret } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClientCertificate, Connection } from '@wherry/client/authenticators';
import { createCa, issue } from '@wherry/pki';
import { signJwt } from '@wherry/pki/jwt';
import fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { parseTokenAuthFile } from './authenticate-static-token.ts';
import { Authenticator, type AuthenticationOptions } from './authenticator.ts';
import { readServiceAccountKeys } from './service-account-keys.ts';

const now = Date.parse('2026-06-01T12:00:00Z');
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const issuer = 'https://issuer';
const world = new Map<string, KubeObject>();
const nobody: Connection = { certificate: undefined };
let clientCa: string;
let proxyCa: string;
let jane: ClientCertificate;
let proxy: ClientCertificate;

function certificate(pem: string, subject: ClientCertificate['subject']): ClientCertificate {
  const one = new X509Certificate(pem);
  const [notBefore, notAfter] = [one.validFromDate.getTime(), one.validToDate.getTime()];
  const fingerprint = createHash('sha256').update(one.raw).digest('hex');
  return { subject, fingerprint, notBefore, notAfter, verified: true, chain: [one] };
}

beforeAll(async () => {
  const [ca, frontProxy] = [await createCa('ca'), await createCa('front')];
  clientCa = ca.cert;
  proxyCa = frontProxy.cert;
  const at = { usages: ['client' as const], now: new Date(now), days: 10 };
  jane = certificate((await issue(ca, { ...at, commonName: 'jane' })).cert, {
    CN: 'jane',
    O: ['dev', 'ops'],
    '1.3.6.1.4.1.57683.2': 'u-1',
  });
  proxy = certificate((await issue(frontProxy, { ...at, commonName: 'proxy' })).cert, { CN: 'proxy' });
});

function authenticator(more: Partial<AuthenticationOptions> = {}, at = now): Authenticator {
  const options: AuthenticationOptions = {
    anonymous: true,
    clientCa,
    requestHeader: {
      clientCa: proxyCa,
      allowedNames: ['proxy'],
      usernameHeaders: ['X-Remote-User'],
      uidHeaders: ['X-Remote-Uid'],
      groupHeaders: ['X-Remote-Group'],
      extraHeaderPrefixes: ['X-Remote-Extra-'],
    },
    tokenFile: 'secret-token,ann,u-2,"dev, ops"\n',
    bootstrapTokens: true,
    serviceAccounts: readServiceAccountKeys({
      issuers: [issuer],
      signingKey: privateKey.export({ type: 'sec1', format: 'pem' }).toString(),
      keys: [],
    }),
    oidc: undefined,
    audiences: [issuer],
    ...more,
  };
  return new Authenticator(
    options,
    (id, key) => world.get(`${id} ${key}`),
    () => at,
  );
}

const sent = (headers: Record<string, string | string[]>) => {
  const raw = Object.entries(headers).flatMap(([name, value]) => [value].flat().flatMap((one) => [name, one]));
  const lower = Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name.toLowerCase(), [value].flat().join(', ')]),
  );
  return { headers: lower as IncomingHttpHeaders, rawHeaders: raw };
};
const bearer = (token: string) => sent({ Authorization: `Bearer ${token}` });
const who = (connection: Connection, request = sent({}), chain = authenticator()) =>
  chain.authenticateOn(connection, request);

describe('a request', () => {
  test('is anonymous without credentials, if that is enabled', async () => {
    expect(await who(nobody)).toEqual({ name: 'system:anonymous', groups: ['system:unauthenticated'] });
    expect(await who(nobody, sent({}), authenticator({ anonymous: false }))).toBeUndefined();
    expect((await who(nobody, sent({ Authorization: 'Basic eDp5' })))?.name).toBe('system:anonymous');
  });

  test('is authenticated by a client certificate until it expires', async () => {
    expect(await who({ certificate: jane })).toEqual({
      name: 'jane',
      uid: 'u-1',
      groups: ['dev', 'ops', 'system:authenticated'],
      extra: { 'authentication.kubernetes.io/credential-id': [`X509SHA256=${jane.fingerprint}`] },
    });
    const later = authenticator({}, now + 11 * 86_400_000);
    expect(await who({ certificate: jane }, sent({}), later)).toBeUndefined();
    expect(await who({ certificate: { ...jane, verified: false } })).toBeUndefined();
    // The certificate of a front proxy authenticates no user of its own.
    expect(await who({ certificate: proxy })).toBeUndefined();
  });

  test('is authenticated by the headers of a front proxy, which are removed', async () => {
    const request = sent({
      'X-Remote-User': 'eve',
      'X-Remote-Uid': 'u-9',
      'X-Remote-Group': ['a, b', 'c'],
      'X-Remote-Extra-Example.com%2Fscopes': ['x', 'y'],
    });
    expect(await who({ certificate: proxy }, request)).toEqual({
      name: 'eve',
      uid: 'u-9',
      groups: ['a, b', 'c', 'system:authenticated'],
      extra: { 'example.com/scopes': ['x', 'y'] },
    });
    expect(request.headers).toEqual({});
    const headers = () => sent({ 'X-Remote-User': 'eve', 'X-Remote-Group': 'system:masters' });
    expect((await who({ certificate: jane }, headers()))?.name).toBe('jane');
    expect((await who(nobody, headers()))?.name).toBe('system:anonymous');
    expect(await who({ certificate: { ...proxy, subject: { CN: 'other' } } }, headers())).toBeUndefined();
  });

  test('is authenticated by a token of the token file', async () => {
    const request = bearer('secret-token');
    expect(await who(nobody, request)).toEqual({
      name: 'ann',
      uid: 'u-2',
      groups: ['dev', 'ops', 'system:authenticated'],
    });
    expect(request.headers).toEqual({});
    expect(await who(nobody, bearer('secret-toke'))).toBeUndefined();
    expect((await who({ certificate: proxy }, bearer('secret-token')))?.name).toBe('ann');
  });

  test('is authenticated by a token among the protocols of a WebSocket, which is removed', async () => {
    const protocol = (token: string) =>
      `base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString('base64url')}`;
    const socket = (protocols: string) =>
      sent({ Upgrade: 'websocket', Connection: 'Upgrade', 'Sec-WebSocket-Protocol': protocols });
    const request = socket(`v5.channel.k8s.io, ${protocol('secret-token')}`);
    expect((await who(nobody, request))?.name).toBe('ann');
    expect(request.headers['sec-websocket-protocol']).toBe('v5.channel.k8s.io');
    expect(await who(nobody, socket(protocol('secret-token')))).toBeUndefined();
    expect(await who(nobody, socket(`v5.channel.k8s.io, ${protocol('wrong')}`))).toBeUndefined();
    expect(await who(nobody, socket('v5.channel.k8s.io, base64url.bearer.authorization.k8s.io.%%%'))).toBeUndefined();
    expect((await who(nobody, socket('v5.channel.k8s.io')))?.name).toBe('system:anonymous');
  });
});

describe('a bootstrap token', () => {
  const putToken = (data: Record<string, string>, type = 'bootstrap.kubernetes.io/token') => {
    const all = {
      'token-id': 'abcdef',
      'token-secret': '0123456789abcdef',
      'usage-bootstrap-authentication': 'true',
      ...data,
    };
    const secret: Secret = {
      metadata: { name: 'bootstrap-token-abcdef', namespace: 'kube-system' },
      type,
      data: Object.fromEntries(Object.entries(all).map(([key, value]) => [key, Buffer.from(value).toString('base64')])),
    };
    world.set('/v1/secrets kube-system/bootstrap-token-abcdef', secret);
    return who(nobody, bearer('abcdef.0123456789abcdef'));
  };

  test('authenticates a new node', async () => {
    expect(await putToken({})).toEqual({
      name: 'system:bootstrap:abcdef',
      groups: ['system:bootstrappers', 'system:authenticated'],
    });
    expect((await putToken({ 'auth-extra-groups': 'system:bootstrappers:z,system:bootstrappers:a' }))?.groups).toEqual([
      'system:bootstrappers',
      'system:bootstrappers:a',
      'system:bootstrappers:z',
      'system:authenticated',
    ]);
    expect((await putToken({ expiration: '2026-06-01T12:00:01Z' }))?.name).toBe('system:bootstrap:abcdef');
  });

  test('is rejected if its Secret is invalid', async () => {
    for (const data of [
      { expiration: '2026-06-01T11:59:59Z' },
      { expiration: 'tomorrow' },
      { 'usage-bootstrap-authentication': 'no' },
      { 'token-secret': '0123456789abcdeF' },
      { 'token-secret': '' },
      { 'token-id': 'ghijkl' },
      { 'auth-extra-groups': 'system:masters' },
    ]) {
      expect(await putToken(data as Record<string, string>)).toBeUndefined();
    }
    expect(await putToken({}, 'Opaque')).toBeUndefined();
    await putToken({});
    const off = authenticator({ bootstrapTokens: false });
    expect(await who(nobody, bearer('abcdef.0123456789abcdef'), off)).toBeUndefined();
  });
});

describe('a token of a service account', () => {
  const account = { metadata: { name: 'web', namespace: 'ns', uid: 'u' } };
  const seconds = now / 1_000;
  const claims = (more = {}) => ({
    aud: [issuer],
    exp: seconds + 600,
    iat: seconds,
    nbf: seconds,
    iss: issuer,
    sub: 'system:serviceaccount:ns:web',
    'kubernetes.io': { namespace: 'ns', serviceaccount: { name: 'web', uid: 'u' } },
    ...more,
  });
  const verdict = async (more = {}, at = now) => {
    world.set('/v1/serviceaccounts ns/web', account);
    return authenticator({}, at).authenticateToken(await signJwt(privateKey, claims(more)), [issuer]);
  };

  test('is valid between nbf and exp, with a tolerance of a minute', async () => {
    expect(await verdict()).toMatchObject({
      user: { name: 'system:serviceaccount:ns:web', uid: 'u' },
      audiences: [issuer],
    });
    expect(await verdict({}, now + 659_000)).toHaveProperty('user');
    expect(await verdict({}, now + 661_000)).toEqual({
      error: '[invalid bearer token, service account token has expired]',
    });
    expect(await verdict({}, now - 61_000)).toEqual({
      error: '[invalid bearer token, service account token is not valid yet]',
    });
    expect(await verdict({ exp: undefined })).toHaveProperty('error');
  });

  test('is valid only for its audience', async () => {
    expect(await verdict({ aud: issuer })).toHaveProperty('user');
    for (const aud of [['vault'], [7], 'x']) expect(await verdict({ aud })).toHaveProperty('error');
  });

  test('of another issuer or with a forged signature is rejected', async () => {
    expect(await verdict({ iss: 'https://other' })).toEqual({ error: 'invalid bearer token' });
    const other = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const forged = await signJwt(other.privateKey, claims());
    expect(await authenticator().authenticateToken(forged, [issuer])).toEqual({
      error: '[invalid bearer token, invalid signature]',
    });
  });

  test('from a Secret is valid as long as the Secret contains it', async () => {
    const part = (key: string) => `kubernetes.io/serviceaccount/${key}`;
    const token = await signJwt(privateKey, {
      iss: 'kubernetes/serviceaccount',
      [part('namespace')]: 'ns',
      [part('secret.name')]: 'kept',
      [part('service-account.name')]: 'web',
      [part('service-account.uid')]: 'u',
      sub: 'system:serviceaccount:ns:web',
    });
    const chain = authenticator();
    world.set('/v1/serviceaccounts ns/web', account);
    const put = (text: string) =>
      world.set('/v1/secrets ns/kept', {
        metadata: { name: 'kept', namespace: 'ns' },
        data: { token: Buffer.from(text).toString('base64') },
      } as KubeObject);
    put(token);
    expect(await chain.authenticateToken(token, [issuer])).toMatchObject({
      user: { name: 'system:serviceaccount:ns:web' },
    });
    put('another');
    expect(await chain.authenticateToken(token, [issuer])).toHaveProperty('error');
    world.delete('/v1/secrets ns/kept');
    expect(await chain.authenticateToken(token, [issuer])).toHaveProperty('error');
  });

  test('with random claims is rejected without a crash', async () => {
    world.set('/v1/serviceaccounts ns/web', account);
    const chain = authenticator();
    const signed = fc
      .record(
        {
          'kubernetes.io': fc.jsonValue(),
          exp: fc.jsonValue(),
          nbf: fc.jsonValue(),
          aud: fc.jsonValue(),
          jti: fc.jsonValue(),
        },
        { requiredKeys: [] },
      )
      .map((more) => signJwt(privateKey, claims(more)));
    const part = fc.oneof(
      fc.string(),
      fc.base64String(),
      fc.jsonValue().map((value) => Buffer.from(JSON.stringify(value)).toString('base64url')),
    );
    const made = fc.tuple(part, part, part).map((parts) => parts.join('.'));
    const known = 'system:serviceaccount:ns:web';
    await fc.assert(
      fc.asyncProperty(fc.oneof(signed, made, fc.string()), async (token) => {
        const verdict = await chain.authenticateToken(await token, [issuer]);
        if ('user' in verdict) expect(verdict.user.name).toBe(known);
        else expect(verdict.error).toContain('invalid bearer token');
      }),
      { numRuns: cases(1_000) },
    );
  });
});

test('random headers never cause a crash', async () => {
  const name = fc.constantFrom(
    'authorization',
    'upgrade',
    'connection',
    'sec-websocket-protocol',
    'x-remote-user',
    'x-remote-group',
    'x-remote-extra-%',
    'x-remote-extra-__proto__',
  );
  const value = fc.oneof(
    fc.string(),
    fc.constantFrom(
      'Bearer',
      'Bearer ',
      'bearer x y',
      'websocket',
      'Upgrade',
      'base64url.bearer.authorization.k8s.io.',
      'base64url.bearer.authorization.k8s.io._w,a',
    ),
  );
  const chain = authenticator();
  await fc.assert(
    fc.asyncProperty(fc.dictionary(name, value), fc.boolean(), async (headers, behindProxy) => {
      const user = await who({ certificate: behindProxy ? proxy : undefined }, sent(headers), chain);
      if (user === undefined) return;
      expect(user.groups).toContain(
        user.name === 'system:anonymous' ? 'system:unauthenticated' : 'system:authenticated',
      );
    }),
    { numRuns: cases(1_000) },
  );
  expect(({} as Record<string, unknown>)['polluted']).toBeUndefined();
});

describe('a token file', () => {
  test('is CSV with quoted groups and at least three columns', () => {
    expect(parseTokenAuthFile('t1,ann,1,"a,b"\n\n# no\nt2,"bob ""b""",2\n,x,3\n')).toEqual([
      ['t1', { name: 'ann', uid: '1', groups: ['a', 'b'] }],
      ['t2', { name: 'bob "b"', uid: '2', groups: [] }],
    ]);
    expect(() => parseTokenAuthFile('t,u')).toThrow('at least 3 columns (token, user name, user uid), found 2');
    expect(() => parseTokenAuthFile('t,"u,1')).toThrow('unclosed quote');
  });
});
