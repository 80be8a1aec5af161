// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isPodReady, pods, serviceAccounts } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startPodSigner } from '../../harness/control-plane/pod-signer.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const signerName = 'example.com/pods';
const account = { metadata: { name: 'web', namespace } };
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode();
  await node.client.resource(serviceAccounts).create(account);
  await node.startKubelet();
});
afterAll(() => node?.close());

async function create(name: string, more: object = {}): Promise<void> {
  const sources = [
    { podCertificate: { signerName, keyType: 'ECDSAP256', credentialBundlePath: 'identity', ...more } },
    { clusterTrustBundle: { signerName, labelSelector: {}, path: 'ca' } },
    { serviceAccountToken: { path: 'token' } },
  ];
  await node.create(name, {
    serviceAccountName: 'web',
    automountServiceAccountToken: false,
    volumes: [{ name: 'tls', projected: { sources } }],
    containers: [
      {
        name: 'app',
        image: node.image,
        command: ['sleep', '1000'],
        volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
      },
    ],
  });
}

const read = async (file: string): Promise<string> => (await node.exec('web', ['cat', `/tls/${file}`])).output;
const changes = (file: string, before: string) => eventually(async () => expect(await read(file)).not.toBe(before));

test('pods wait for their signer while others start, and a denial is final', async () => {
  await create('web');
  await create('denied', { userAnnotations: { 'example.com/role': 'admin' } });
  await node.create('other', {});
  await node.pod('other', isPodReady);
  await node.event('web', 'FailedMount', 'failed for volume "tls" : credential bundle is not issued yet');
  await using _signer = await startPodSigner(node.client);
  await node.pod('web', isPodReady);
  await node.event('denied', 'FailedMount', 'PodCertificateRequest was permanently denied');
  const metrics = String((await node.client.raw({ method: 'GET', path: '/api/v1/nodes/node/proxy/metrics' })).body);
  for (const state of ['fresh', 'denied'])
    expect(metrics).toContain(`kubelet_podcertificate_states{signer_name="${signerName}",state="${state}"} 1`);
});

test('after a restart without the signer, the certificate stays and the token is renewed, also after a failure', async () => {
  const before = { identity: await read('identity'), ca: await read('ca'), token: await read('token') };
  await node.killKubelet();
  await node.client.resource(serviceAccounts).delete('web', { namespace });
  await node.startKubelet();
  await node.event('web', 'FailedMount', 'failed to fetch token');
  await node.client.resource(serviceAccounts).create(account);
  await changes('token', before.token);
  expect(await read('identity')).toBe(before.identity);
  expect(await read('ca')).toBe(before.ca);
  await using _signer = await startPodSigner(node.client);
  await changes('identity', before.identity);
  expect((await node.pod('web', isPodReady)).status?.containerStatuses?.[0]?.restartCount).toBe(0);
});

test('a pod that an older kubelet started without its certificate can restart, and gets it later', async () => {
  const { uid = '' } = (await node.pod('web', isPodReady)).metadata;
  const volume = join(node.rootDir, 'root/pods', uid, 'volumes/kubernetes.io~projected/tls');
  await node.killKubelet();
  for (const path of ['identity', '..data/identity']) await rm(join(volume, path));
  await node.kill((await node.runtime.ids({ pod: 'web', container: 'app' })).join());
  await node.startKubelet();
  await node.pod('web', (pod) => isPodReady(pod) && pod.status?.containerStatuses?.[0]?.restartCount === 1);
  await using _signer = await startPodSigner(node.client);
  await eventually(async () => expect(await read('identity')).toContain('BEGIN PRIVATE KEY'));
});

test('deleted pods leave no keys behind', async () => {
  await node.client.resource(pods).deleteCollection({ namespace });
  await eventually(async () => expect(await node.traces()).toEqual([]));
});
