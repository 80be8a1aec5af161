import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterTrustBundles, events, podCertificateRequests, pods } from '@wherry/api';
import { createCa } from '@wherry/pki';
import { startCluster } from '@wherry/standalone';
import { expect, test, vi } from 'vitest';
import { startPodSigner } from '../../harness/control-plane/pod-signer.ts';
import { eventually } from '../../harness/wait.ts';
import { mounts, pod, shell } from './learner.ts';

vi.setConfig({ testTimeout: 120_000 });
type Cluster = Awaited<ReturnType<typeof startCluster>>;
const namespace = 'default';
const podCertificate = {
  signerName: 'example.com/pods',
  keyType: 'ED25519',
  maxExpirationSeconds: 3600,
  keyPath: 'key',
  certificateChainPath: 'sub/chain',
};
const bundle = (trustBundle: string) => ({
  apiVersion: 'certificates.k8s.io/v1',
  kind: 'ClusterTrustBundle',
  metadata: { name: 'roots' },
  spec: { trustBundle },
});

/** Returns the pod `web`, which prints files of its volume every five minutes, and fails if one is missing. */
function reader(source: object, files: string) {
  const container = shell(`cd /v; while echo === && cat ${files}; do sleep 300; done`, mounts({ v: '/v' }));
  return pod('web', container, { volumes: [{ name: 'v', projected: { sources: [source] } }] });
}

/** Returns the files as the pod has last printed them. */
function printed({ client }: Cluster): Promise<string> {
  return eventually(async () => {
    const { body } = await client.raw({ method: 'GET', path: '/api/v1/namespaces/default/pods/web/log' });
    expect(String(body)).toMatch(/-----END CERTIFICATE-----\n$/);
    return String(body).split('===\n').at(-1)!;
  });
}

function warns({ client }: Cluster, text: string): Promise<void> {
  return eventually(async () => {
    const { items } = await client.resource(events).list({ namespace, fieldSelector: 'type=Warning' });
    expect(items.map(({ reason, message }) => `${reason}: ${message}`).join('\n')).toContain(text);
  });
}

test('a certificate is renewed with a new key, and outlasts its signer with warnings', async () => {
  await using cluster = await startCluster({ programs: true });
  const { client, clock } = cluster;
  await using signer = await startPodSigner(client, clock);
  await cluster.apply(reader({ podCertificate }, 'key sub/chain'));
  const first = await printed(cluster);
  await clock.advance('26m');
  expect(await printed(cluster)).toBe(first);
  await clock.advance('15m');
  const second = await printed(cluster);
  expect(new X509Certificate(second).checkPrivateKey(createPrivateKey(second))).toBe(true);
  expect(new X509Certificate(second).checkPrivateKey(createPrivateKey(first))).toBe(false);

  await signer[Symbol.asyncDispose]();
  await clock.advance('60m');
  await warns(cluster, 'CertificateOverdueForRefresh: PodCertificate refresh overdue');
  await warns(cluster, 'CertificateExpired: PodCertificate expired');
  expect(await printed(cluster)).toBe(second);

  await client.resource(podCertificateRequests).deleteCollection({ namespace });
  await using _again = await startPodSigner(client, clock);
  await clock.advance('16m');
  expect(new X509Certificate(await printed(cluster)).validToDate.getTime()).toBeGreaterThan(clock.epochMs());
});

test('a pod waits for its bundle, follows it, and keeps the file of a deleted one', async () => {
  await using cluster = await startCluster({ programs: true });
  const old = await createCa('old');
  const next = await createCa('next');
  await cluster.apply(reader({ clusterTrustBundle: { name: 'roots', path: 'ca' } }, 'ca'));
  await warns(cluster, 'clustertrustbundle.certificates.k8s.io "roots" not found');
  await cluster.apply(bundle(`A comment\n${old.cert.replaceAll('\n', '\r\n')}`));
  expect(await printed(cluster)).toBe(old.cert);
  await cluster.apply(bundle(next.cert));
  await cluster.clock.advance('1s');
  await cluster.client.resource(clusterTrustBundles).delete('roots');
  await cluster.clock.advance('6m');
  expect(await printed(cluster)).toBe(next.cert);
});

test('after a restart of the cluster, a running script begins again with its files', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-bundles-'));
  const options = { programs: true, store: { path: folder.path } };
  const { cert } = await createCa('root');
  {
    await using cluster = await startCluster(options);
    await cluster.apply([bundle(cert), reader({ clusterTrustBundle: { name: 'roots', path: 'ca' } }, 'ca')]);
    await cluster.waitFor(pods, { name: 'web', namespace }, (found) => found?.status?.phase === 'Running');
  }
  await using cluster = await startCluster(options);
  await cluster.clock.advance('30s');
  expect(await printed(cluster)).toBe(cert);
  const { status } = await cluster.client.resource(pods).get('web', { namespace });
  expect(status?.containerStatuses?.[0]?.restartCount).toBe(0);
});
