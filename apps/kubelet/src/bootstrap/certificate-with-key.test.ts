import { mkdtemp, readFile, readdir, readlink, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCa, issue } from '@wherry/pki';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CertificateFiles } from './certificate-files.ts';
import { parseCertificate, certificateRenewalTime } from './certificate-with-key.ts';

let folder: string;
const ca = createCa('test');
const pairOf = async (commonName: string) =>
  issue(await ca, { commonName, dnsNames: ['n1'], ipAddresses: ['192.0.2.1'], usages: ['server'], days: 2 });
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-certificates-'));
});
afterAll(() => rm(folder, { recursive: true }));

test('a certificate is renewed at 70 to 90 % of its life, counted from its issue', () => {
  const time = fc.integer({ min: 0, max: 1e12 });
  const life = fc.integer({ min: 1, max: 1e12 });
  const random = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  fc.assert(
    fc.property(time, life, random, time, (notBeforeMs, lifeMs, r, late) => {
      const notAfterMs = notBeforeMs + lifeMs;
      const at = certificateRenewalTime({ notBeforeMs, notAfterMs }, r);
      expect(at).toBeGreaterThanOrEqual(notBeforeMs + 0.7 * lifeMs - 1);
      expect(at).toBeLessThanOrEqual(notBeforeMs + 0.9 * lifeMs + 1);
      const sinceMs = notBeforeMs + late;
      const later = certificateRenewalTime({ notBeforeMs, notAfterMs }, r, sinceMs);
      expect(later).toBeLessThanOrEqual(notAfterMs);
      // A new certificate is never renewed at once.
      if (sinceMs < notAfterMs) expect(later).toBeGreaterThan(sinceMs);
    }),
  );
});

test('the name, the addresses and the lifetime of a certificate are read', async () => {
  const held = parseCertificate(await pairOf('system:node:n1'));
  expect(held.commonName).toBe('system:node:n1');
  expect(Math.round((held.notAfterMs - held.notBeforeMs) / 86_400_000)).toBe(2);
  const names = ['n1', '192.0.2.1', 'n2', '192.0.2.2', 'system:node:n1'];
  expect(names.filter((name) => held.covers(name))).toEqual(['n1', '192.0.2.1']);
  const [{ cert }, { key }] = [await pairOf('a'), await pairOf('a')];
  expect(() => parseCertificate({ cert, key })).toThrow('the private key does not match the certificate');
});

test('certificates have upstream’s file names and a link to the newest one, and only their owner can read them', async () => {
  const files = new CertificateFiles(join(folder, 'pki'), 'kubelet-client');
  expect(await files.current()).toBeUndefined();
  for (let i = 0; i < 5; i++) {
    const pair = await pairOf(`system:node:n${i}`);
    await files.store(pair, new Date(1_790_000_000_000 + i));
    expect(await files.current()).toMatchObject({ ...pair, commonName: `system:node:n${i}` });
  }
  const newest = await readlink(files.path);
  expect(newest).toMatch(/^kubelet-client-2026-09-21-\d\d-\d\d-\d\d-004-[0-9a-f]{4}\.pem$/);
  expect((await stat(files.path)).mode & 0o777).toBe(0o600);
  expect(await readdir(join(folder, 'pki'))).toHaveLength(4);
  // openssl and curl expect the certificate before its key.
  expect(await readFile(files.path, 'utf8')).toMatch(/^-----BEGIN CERTIFICATE-----[^]+-----BEGIN EC PRIVATE KEY-----/);
});

test('a new certificate is kept although the clock is behind the names of the older files', async () => {
  const files = new CertificateFiles(join(folder, 'past'), 'kubelet-server');
  for (let i = 0; i < 3; i++) await files.store(await pairOf('old'), new Date());
  await files.store(await pairOf('new'), new Date(0));
  expect(await files.current()).toMatchObject({ commonName: 'new' });
  expect(await readdir(join(folder, 'past'))).toHaveLength(4);
});

test('a damaged certificate file is ignored', async () => {
  const dir = join(folder, 'damaged');
  const files = new CertificateFiles(dir, 'kubelet-server');
  await files.store(await pairOf('system:node:n1'), new Date());
  const text = await readFile(files.path, 'utf8');
  for (const damaged of [
    '',
    text.slice(0, -200),
    text.slice(300),
    text.replace(/.{10}=*\n-----END CERT/, '-----END CERT'),
  ]) {
    await writeFile(files.path, damaged);
    expect(await files.current()).toBeUndefined();
  }
});
