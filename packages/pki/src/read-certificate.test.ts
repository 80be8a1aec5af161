import { X509Certificate } from 'node:crypto';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createCa, issue } from './certificate.ts';
import { readCertificate } from './read-certificate.ts';

const ca = await createCa('root');
const leaf = await issue(ca, { commonName: 'web', dnsNames: ['web.example'], usages: ['server'] });
const der = new X509Certificate(ca.cert).raw;
const read = (bytes: Uint8Array) => readCertificate(Buffer.from(bytes).toString('base64'));

test('the CA flag and the names are read', () => {
  expect(read(der)?.isCa).toBe(true);
  expect(read(new X509Certificate(leaf.cert).raw)).toMatchObject({ isCa: false, names: [{ value: 'web.example' }] });
});

test('truncated certificates, trailing bytes and nested PEM are malformed', () => {
  for (const bytes of [der.subarray(0, -1), Buffer.concat([der, der]), Buffer.from(ca.cert)])
    expect(read(bytes)).toBeUndefined();
});

test('a damaged certificate is a CA only while it has the flag', () => {
  const flag = Buffer.from('0101ff', 'hex');
  const flagIndex = der.indexOf(Buffer.from('30030101ff', 'hex')) + 2;
  fc.assert(
    fc.property(fc.integer({ min: -20, max: 20 }), fc.nat(255), (offset, byte) => {
      const damaged = der.with(flagIndex + offset, byte);
      return !read(damaged)?.isCa || flag.equals(damaged.subarray(flagIndex, flagIndex + flag.length));
    }),
  );
});
