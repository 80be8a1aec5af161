import { X509Certificate } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { registerCertificateExpiration } from './certificate-metrics.ts';

test('a daemon reports when the certificates in its files and kubeconfigs expire', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-expiration-'));
  const [first, second, third] = rootCertificates as [string, string, string];
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder.path, name), text);
    return join(folder.path, name);
  };
  const flags = {
    clientCaFile: file('ca.crt', first),
    kubeconfig: file('json', JSON.stringify({ 'client-certificate-data': btoa(second) })),
    manifestsKubeconfig: file('yaml', `certificate-authority-data: ${btoa(third)}\n`),
    tlsCertFile: join(folder.path, 'missing'),
    logFile: file('log', first),
  };
  const registry = new Registry();
  registerCertificateExpiration(registry, flags);
  const { values } = (await registry.getMetricsAsJSON())[0]!;
  const end = (pem: string): number => new X509Certificate(pem).validToDate.getTime() / 1000;
  expect(values.map(({ labels, value }) => [labels['file'], value])).toEqual([
    [flags.clientCaFile, end(first)],
    [flags.kubeconfig, end(second)],
    [flags.manifestsKubeconfig, end(third)],
  ]);
});
