import { X509Certificate } from 'node:crypto';
import { ingresses, secrets } from '@wherry/api';
import { createCa } from '@wherry/pki';
import { expect, onTestFinished, test } from 'vitest';
import { ingressCertificateMetricsController } from '../ingress-certificates/controller.ts';
import { startTestCluster } from '../testing/cluster.ts';

test('the metrics follow the certificate in the Secret of an Ingress', async () => {
  const cluster = await startTestCluster();
  onTestFinished(() => cluster.close());
  const labels = '{secret_namespace="default",secret_name="tls"}';
  const store = async (days: number): Promise<number> => {
    const { cert, key } = await createCa('shop.example.com', { days });
    const data = { 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls' }, type: 'kubernetes.io/tls', data };
    await cluster.client
      .resource(secrets)
      .patch('tls', secret, { type: 'apply', namespace: 'default', fieldManager: 'test' });
    return new X509Certificate(cert).validToDate.getTime() / 1000;
  };
  const end = await store(6);
  const spec = { rules: [{ host: 'shop.example.com' }], tls: [{ secretName: 'tls' }] };
  await cluster.client.resource(ingresses).create({ metadata: { name: 'web', namespace: 'default' }, spec });
  await cluster.start([ingressCertificateMetricsController()], { hasMetrics: true });
  await cluster.waitForSeries(`wherry_ingress_certificate_expiration_timestamp_seconds${labels} ${end}`);
  const renewedEnd = await store(365);
  expect(renewedEnd).toBeGreaterThan(end);
  await cluster.waitForSeries(
    `wherry_ingress_certificate_expiration_timestamp_seconds${labels} ${renewedEnd}`,
    `wherry_ingress_certificate_warning_timestamp_seconds${labels} ${renewedEnd - 28 * 86_400}`,
  );
});
