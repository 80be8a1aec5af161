import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { loadServingCertificate } from './serving.ts';

test('without files, a daemon gets a new certificate for localhost', async () => {
  const onSelfSigned = vi.fn();
  const { cert, key } = await loadServingCertificate(undefined, undefined, onSelfSigned);
  const certificate = new X509Certificate(cert);
  expect(onSelfSigned).toHaveBeenCalledOnce();
  expect(certificate.checkPrivateKey(createPrivateKey(key))).toBe(true);
  expect([certificate.checkHost('localhost'), certificate.checkIP('127.0.0.1')]).toEqual(['localhost', '127.0.0.1']);
});

test('a certificate without its key is refused', async () => {
  await expect(loadServingCertificate('tls.crt', undefined, vi.fn())).rejects.toThrow('must be given together');
});
