import { createPrivateKey, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { clusterTrustBundles } from '@wherry/api';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { createCa } from '@wherry/pki';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startPodSigner } from '../../harness/control-plane/pod-signer.ts';
import { conditionOf, Scene, sh } from '../../harness/hosts/scene.ts';
import { checkoutRoot, kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests upstream's conformance requirements for the sources podCertificate and clusterTrustBundle: [sig-auth]. */
const scene = new Scene('conformance-tls');
const resources = new AsyncDisposableStack();
const signerName = `example.com/${scene.namespace}`;
const bundleName = (index: number): string => `example.com:${scene.namespace}:${index}`;
const roots = await Promise.all(
  Array.from({ length: 150 }, async (_, index) => (await createCa(`root-${index}`)).cert),
);

beforeAll(async () => {
  const client = resources.use(new RestClient(loadKubeconfig({ path: '/etc/wherry/admin.kubeconfig' }).config));
  resources.use(await startPodSigner(client));
  const bundles = client.resource(clusterTrustBundles);
  for (const [index, trustBundle] of roots.entries()) {
    const metadata = { name: bundleName(index), labels: { age: index < 2 ? 'old' : 'new' } };
    await bundles.create({ metadata, spec: { signerName, trustBundle } });
  }
  resources.defer(
    async () => void (await bundles.deleteCollection({ fieldSelector: `spec.signerName=${signerName}` })),
  );
  await scene.open();
});
afterAll(async () => {
  await scene.close();
  await resources.disposeAsync();
});

/** Adds a pod that has a volume for each list of sources, and prints all their files. */
function reader(name: string, ...lists: object[][]): void {
  const volumes = lists.map((sources, index) => ({ name: `v${index}`, projected: { sources } }));
  const volumeMounts = volumes.map((volume) => ({ name: volume.name, mountPath: `/v/${volume.name}` }));
  scene.pod(name, { volumes, containers: [sh('c', 'cat /v/*/*', { volumeMounts })] });
}

describe('podCertificate', () => {
  const source = (more: object) => ({
    podCertificate: { signerName: 'example.com/pods', keyType: 'ED25519', credentialBundlePath: 'pem', ...more },
  });

  reader('day', [source({})]);
  reader('hour', [source({ maxExpirationSeconds: 3600, keyType: 'RSA3072' })]);
  test.for([
    ['day', 86_400],
    ['hour', 3600],
  ] as const)('a certificate for the key of the pod lives one %s', async ([name, seconds]) => {
    const text = await scene.output(name);
    const certificate = new X509Certificate(text);
    expect(certificate.checkPrivateKey(createPrivateKey(text))).toBe(true);
    expect(certificate.validToDate.getTime() - certificate.validFromDate.getTime()).toBe(seconds * 1000);
  });

  reader('annotated', [source({ userAnnotations: { 'example.com/instance': 'blue' } })]);
  test('the signer receives the annotations of the source', async () => {
    expect(new X509Certificate(await scene.output('annotated')).subjectAltName).toMatch(/\/sa\/default\/blue$/);
  });

  test('two pods talk with mutual TLS', async () => {
    await ok(kubectl, [
      'apply',
      '-n',
      scene.namespace,
      '-f',
      join(checkoutRoot, 'examples/pod-signer/mutual-tls.yaml'),
    ]);
    const identity = `spiffe://example.com/ns/${scene.namespace}/sa/client`;
    await eventually(async () => expect(await scene.log('client', 'client')).toContain(identity));
  });
});

describe('clusterTrustBundle', () => {
  const source = (selection: object) => ({ clusterTrustBundle: { path: 'pem', ...selection } });
  const named = (index: number) => source({ name: bundleName(index), path: `${index}.pem` });
  const ofAge = (age: string) => ({ signerName, labelSelector: { matchLabels: { age } } });
  const cases = [
    { name: 'one-by-name', volumes: [[named(0)]], count: 1 },
    { name: 'two-volumes', volumes: [[named(0)], [named(1)]], count: 2 },
    { name: 'by-labels', volumes: [[source(ofAge('old'))]], count: 2 },
    { name: 'all-of-the-signer', volumes: [[source({ signerName, labelSelector: {} })]], count: 150 },
    { name: 'many-sources', volumes: [roots.map((_, index) => named(index))], count: 150 },
    { name: 'many-volumes', volumes: roots.map((_, index) => [named(index)]), count: 150 },
    { name: 'optional-name', volumes: [[source({ name: 'absent', optional: true })]], count: 0 },
    { name: 'optional-labels', volumes: [[source({ ...ofAge('other'), optional: true })]], count: 0 },
    { name: 'optional-without-selector', volumes: [[source({ signerName, optional: true })]], count: 0 },
  ];
  for (const { name, volumes } of cases) reader(name, ...volumes);
  test.for(cases)('the pod $name gets exactly the $count certificates that it selects', async ({ name, count }) => {
    expect((await scene.ended(name)).status.phase).toBe('Succeeded');
    const blocks = (await scene.log(name)).split(/\n(?=-----BEGIN)/).filter(Boolean);
    expect(blocks.map((block) => `${block}\n`).sort()).toEqual(roots.slice(0, count).sort());
  });

  reader('missing-name', [source({ name: 'absent' })]);
  reader('missing-labels', [source(ofAge('other'))]);
  test.for([
    ['missing-name', '"absent" not found'],
    ['missing-labels', 'matched zero ClusterTrustBundles'],
  ] as const)('the pod %s does not start without its bundle', async ([name, message]) => {
    expect((await scene.event(name, 'FailedMount')).message).toContain(message);
    const pod = await scene.until(name, 'reported', (one) => conditionOf(one, 'Ready') !== undefined);
    expect(pod.status.phase).toBe('Pending');
    expect(conditionOf(pod, 'Ready')).toMatchObject({ status: 'False', reason: 'ContainersNotReady' });
  });
});
