import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isSignedBy, toJwk, parseJwt, signJwt, verificationKey } from './jwt.ts';
import { cases } from '@wherry/harness/cases';

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const ec = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const other = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const keys = [verificationKey(rsa.publicKey), verificationKey(ec.publicKey)];
const claims = { iss: 'us', sub: 'you' };
const good = async (token: string) => {
  const jwt = parseJwt(token);
  return jwt !== undefined && isSignedBy(token, jwt, keys);
};
const encoded = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');

describe('a token', () => {
  test.each([
    ['RS256', rsa],
    ['ES256', ec],
  ] as const)('signed with %s is verified with the public key', async (alg, { privateKey }) => {
    const token = await signJwt(privateKey, claims);
    expect(parseJwt(token)).toMatchObject({ header: { alg }, claims });
    expect(await good(token)).toBe(true);
    expect(toJwk(verificationKey(privateKey)).kid).toBe(parseJwt(token)?.header['kid']);
  });

  test('of another key is rejected', async () => {
    expect(await good(await signJwt(other.privateKey, claims))).toBe(false);
  });

  test('is rejected with algorithm none, or with a public key as HMAC secret', async () => {
    const none = `${encoded({ alg: 'none' })}.${encoded(claims)}.`;
    expect(await good(none)).toBe(false);
    const spki = rsa.publicKey.export({ type: 'spki', format: 'pem' });
    const content = `${encoded({ alg: 'HS256' })}.${encoded(claims)}`;
    expect(await good(`${content}.${createHmac('sha256', spki).update(content).digest('base64url')}`)).toBe(false);
    const asRsa = `${encoded({ alg: 'ES256', kid: keys[0]!.id })}.${encoded(claims)}`;
    const signature = sign('sha256', Buffer.from(asRsa), rsa.privateKey).toString('base64url');
    expect(await good(`${asRsa}.${signature}`)).toBe(false);
  });

  test('with changed bytes is rejected without an exception', async () => {
    const token = await signJwt(ec.privateKey, claims);
    const changedToken = fc
      .tuple(fc.nat(token.length - 2), fc.string({ minLength: 1, maxLength: 2 }))
      .map(([at, text]) => token.slice(0, at) + text + token.slice(at + text.length))
      .filter((text) => text !== token);
    // The last base64 character of a part may contain unused bits.
    await fc.assert(
      fc.asyncProperty(fc.oneof(changedToken, fc.string(), fc.constant(`${token}.`)), async (text) => {
        const jwt = parseJwt(text);
        if (jwt !== undefined && (await isSignedBy(text, jwt, keys))) expect(jwt.claims).toEqual(claims);
      }),
      { numRuns: cases(2_000) },
    );
  });
});
