import 'reflect-metadata';
import { X509Certificate, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { expect, test } from 'vitest';
import { createCa, issue, renew } from './certificate.ts';
import {
  certificateRequestError,
  createCertificateRequest,
  readCertificateRequest,
  signCertificateRequest,
} from './certificate-request.ts';

const ca = await createCa('ca');
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
const node = [{ CN: ['system:node:n1'] }];
const altNames = (...names: x509.JsonGeneralName[]) => new x509.SubjectAlternativeNameExtension(names);
const subjectOf = (pem: string) => ({ ...new X509Certificate(pem).toLegacyObject().subject });

async function requestOf(subject: x509.JsonNameParams, ...extensions: x509.Extension[]): Promise<string> {
  const options = { name: new x509.Name(subject), keys, signingAlgorithm: algorithm, extensions };
  return `${(await x509.Pkcs10CertificateRequestGenerator.create(options, webcrypto)).toString('pem')}\n`;
}

function sign(request: string): Promise<string> {
  const validity = { notBefore: new Date(), notAfter: new Date(Date.now() + 60_000) };
  return signCertificateRequest(ca, request, { usages: ['server auth'], ...validity });
}

test.for<[string, x509.JsonNameParams]>([
  ['a second common name', [{ CN: ['localhost'] }, ...node]],
  ['a second common name in the same set', [{ CN: ['localhost', 'system:node:n1'] }]],
  ['the uid of a user', [...node, { '1.3.6.1.4.1.57683.2': ['uid'] }]],
  ['an email address or a domain', [...node, { E: ['a@example.com'] }, { DC: ['example'] }]],
])('%s in the subject is not signed', async ([, subject]) => {
  expect(subjectOf(await sign(await requestOf(subject)))).toEqual({ CN: 'system:node:n1' });
});

test('the attributes that upstream signs are kept', async () => {
  const request = await requestOf([
    { CN: ['jane'] },
    { O: ['a'] },
    { OU: ['unit'] },
    { O: ['b'] },
    { '2.5.4.17': ['1'] },
  ]);
  expect(new X509Certificate(await sign(request)).subject).toBe('postalCode=1\nO=a\nO=b\nOU=unit\nCN=jane');
});

test('a group in an unusual string type is signed as it was read', async () => {
  // The tag 0x12 is NumericString, which OpenSSL reads as text and the library does not.
  const request = await requestOf([{ O: [`#120e${Buffer.from('system:masters').toString('hex')}`] }, ...node]);
  expect([subjectOf(await sign(request)).O]).toEqual((await readCertificateRequest(request)).organizations);
});

test.for(['x"system:masters"', 'system\\:masters', '#0c0161', '\uFEFF\uFEFFsystem:masters', 'system:masters\0', 'Zoë'])(
  'the name %j is the same in a request and in a signed, issued or renewed certificate',
  async (name) => {
    const subject = { commonName: name, organizations: [name] };
    const { request } = await createCertificateRequest(subject);
    expect(await readCertificateRequest(request)).toMatchObject(subject);
    const { cert } = await issue(ca, { ...subject, usages: ['client'] });
    for (const pem of [await sign(request), cert, (await renew(cert, ca, new Date())).cert])
      expect(subjectOf(pem)).toEqual({ CN: name, O: name });
  },
);

test('other kinds of alternative names and other extensions are not signed', async () => {
  const names = altNames(
    { type: 'dns', value: 'n1' },
    { type: 'upn', value: 'admin@example.com' },
    { type: 'dn', value: 'CN=localhost' },
    { type: 'id', value: '1.2.3' },
  );
  const others = [altNames({ type: 'dns', value: 'localhost' }), new x509.BasicConstraintsExtension(true)];
  const pem = await sign(await requestOf(node, names, ...others));
  expect(new X509Certificate(pem).subjectAltName).toBe('DNS:n1');
  expect(new x509.X509Certificate(pem).getExtensions(x509.BasicConstraintsExtension)).toMatchObject([{ ca: false }]);
});

test.for<x509.JsonGeneralName>([
  { type: 'ip', value: '10.96.0.1/32' },
  { type: 'dns', value: 'localhost\0.n1' },
  { type: 'dns', value: 'nö' },
])('the alternative name %j is rejected', async (name) => {
  const request = await requestOf(node, altNames(name));
  expect(await certificateRequestError(request)).toContain('is malformed');
  await expect(sign(request)).rejects.toThrow('is malformed');
});

test('a text with two requests is rejected, because programs differ in which one they read', async () => {
  const text = `#${await requestOf([{ CN: ['admin'] }])}${await requestOf(node)}`;
  expect(await certificateRequestError(text)).toContain('more than one certificate request');
  await expect(sign(text)).rejects.toThrow('more than one certificate request');
});
