import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { signCertificateRequest } from './certificate-request.ts';
import { createCa } from './certificate.ts';
import { createPodKey } from './pod-key.ts';

const ca = await createCa('pods');

test.for([
  ['RSA3072', { type: 'rsa', modulusLength: 3072 }],
  ['RSA4096', { type: 'rsa', modulusLength: 4096 }],
  ['ECDSAP256', { type: 'ec', namedCurve: 'prime256v1' }],
  ['ECDSAP384', { type: 'ec', namedCurve: 'secp384r1' }],
  ['ECDSAP521', { type: 'ec', namedCurve: 'secp521r1' }],
  ['ED25519', { type: 'ed25519' }],
] as const)(
  'a key of type %s gets a certificate with the names of its signer',
  { timeout: 60_000 },
  async ([type, details]) => {
    const { key, request } = await createPodKey(type);
    expect(key).toMatch(/^-----BEGIN PRIVATE KEY-----\n/);
    const parsed = createPrivateKey(key);
    expect({ type: parsed.asymmetricKeyType, ...parsed.asymmetricKeyDetails }).toMatchObject(details);

    const pem = `-----BEGIN CERTIFICATE REQUEST-----\n${request}\n-----END CERTIFICATE REQUEST-----`;
    const identity = { commonName: 'web', dnsNames: ['web.test'], uris: ['spiffe://test/web'] };
    const options = { identity, usages: [], notBefore: new Date(), notAfter: new Date() };
    const certificate = new X509Certificate(await signCertificateRequest(ca, pem, options));
    expect(certificate.checkPrivateKey(parsed)).toBe(true);
    expect(certificate.subject).toBe('CN=web');
    expect(certificate.subjectAltName).toBe('DNS:web.test, URI:spiffe://test/web');
  },
);

test('an unknown type of key is rejected', async () => {
  await expect(createPodKey('constructor')).rejects.toThrow('unknown key type "constructor"');
});
