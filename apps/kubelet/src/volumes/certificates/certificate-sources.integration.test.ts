import {
  clusterTrustBundles,
  events,
  nodes,
  podCertificateRequests,
  pods,
  serviceAccounts,
  type Pod,
  type VolumeProjection,
} from '@wherry/api';
import { EventRecorder, formatTime, RestClient, systemClock } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { startPodSigner } from '@wherry/harness/control-plane/pod-signer';
import { eventually } from '@wherry/harness/wait';
import { createCa } from '@wherry/pki';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { volumeFiles } from '../../testing/volumes.ts';
import { CertificateSources } from './certificate-sources.ts';

const log = createLogger('test-certificates');
log.level = 'silent';
const namespace = 'default';
const signerName = 'example.com/pods';
const podCertificate = { signerName, keyType: 'ED25519', keyPath: 'key' };
const clusterTrustBundle = { signerName, labelSelector: {}, path: 'ca' };
let cluster: TestApiserver;

beforeEach(async () => {
  cluster = await startTestApiserver();
  await cluster.client.resource(serviceAccounts).create({ metadata: { name: 'web', namespace } });
});
afterEach(() => cluster.close());

function podWith(...sources: VolumeProjection[]): Pod {
  const containers = [{ name: 'app', image: 'web', volumeMounts: [{ name: 'v', mountPath: '/v' }] }];
  const volumes = [{ name: 'v', projected: { sources } }];
  const securityContext = { runAsUser: 7 };
  return {
    metadata: { name: 'p', namespace },
    spec: { nodeName: 'n', serviceAccountName: 'web', securityContext, containers, volumes },
  };
}

async function startNode(groups = ['system:nodes']) {
  const node = await cluster.client.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  const client = new RestClient(await cluster.configFor('system:node:n', groups));
  const recorder = new EventRecorder(client, 'kubelet', { onError: (error) => log.warn({ err: error }) });
  const sources = new CertificateSources({
    client,
    recorder,
    log,
    clock: systemClock,
    nodeName: 'n',
    node: () => node,
    changed: () => undefined,
  });
  const stop = new AbortController();
  const running = sources.run(stop.signal);
  return {
    sources,
    reports: (pod: Pod, message: string | RegExp) =>
      eventually(() => expect(sources.read(pod).get('v')?.problem?.message).toMatch(message)),
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      client.close();
    },
  };
}

async function watchesOf(resource: string): Promise<number> {
  const lines = String((await cluster.client.raw({ method: 'GET', path: '/metrics' })).body).split('\n');
  const found = lines.filter((line) => line.startsWith('apiserver_longrunning_requests') && line.includes(resource));
  return found.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

test('requests are watched until they are answered, and bundles until the pod has ended', async () => {
  await using node = await startNode();
  const kinds = ['podcertificaterequests', 'clustertrustbundles'];
  const others = await Promise.all(kinds.map(watchesOf));
  const watches = (...counts: number[]) =>
    eventually(async () =>
      expect(await Promise.all(kinds.map(watchesOf))).toEqual(counts.map((count, index) => count + others[index]!)),
    );
  const pod = await cluster.client.resource(pods).create(podWith({ podCertificate }, { clusterTrustBundle }));
  node.sources.read(pod);
  await watches(1, 1);
  {
    await using _signer = await startPodSigner(cluster.client);
    await eventually(() => expect(node.sources.read(pod).get('v')?.missing).toEqual([]));
  }
  const objects = {
    configMap: () => undefined,
    secret: () => undefined,
    token: () => '',
    certificates: node.sources.read(pod),
  };
  expect(volumeFiles(pod, pod.spec.volumes![0]!, objects).get('key')).toMatchObject({ mode: 0o600, user: 7 });
  await watches(0, 1);
  node.sources.forget(pod.metadata.uid!);
  await watches(0, 0);
  expect(node.sources.states()).toEqual([]);
});

test.for([
  ['Denied', 'was denied'],
  ['Failed', 'failed'],
] as const)('the answer %s becomes an error and an event', async ([type, outcome]) => {
  await using node = await startNode();
  const pod = await cluster.client.resource(pods).create(podWith({ podCertificate }));
  await node.reports(pod, /^credential bundle is not issued yet$/);
  const requests = cluster.client.resource(podCertificateRequests);
  const request = await eventually(async () => (await requests.list()).items[0] ?? false);
  const conditions = [
    { type, status: 'True', reason: 'No', message: 'never', lastTransitionTime: formatTime(Date.now()) } as const,
  ];
  await requests.updateStatus({ ...request, status: { conditions } });
  await node.reports(pod, `PodCertificateRequest was permanently ${type.toLowerCase()}: reason="No" message="never"`);
  const message = `PodCertificateRequest default/${request.metadata.name} ${outcome}, reason="No", message="never"`;
  await eventually(async () =>
    expect((await cluster.client.resource(events).list()).items).toMatchObject([{ reason: type, message }]),
  );
});

test('if the apiserver refuses, the error has the cause, and an optional bundle does not count as missing', async () => {
  await using node = await startNode([]);
  await node.reports(podWith({ podCertificate }), /not issued yet: while .* is forbidden/);
  await node.reports(
    podWith({ clusterTrustBundle: { ...clusterTrustBundle, optional: true } }),
    /not yet synced: .* is forbidden/,
  );
});

test('a certificate that is in two bundles is written once, and the size of all files is limited', async () => {
  await using node = await startNode();
  const { cert } = await createCa('root');
  for (const name of ['example.com:pods:a', 'example.com:pods:b'])
    await cluster.client
      .resource(clusterTrustBundles)
      .create({ metadata: { name }, spec: { signerName, trustBundle: cert } });
  await eventually(() =>
    expect(node.sources.read(podWith({ clusterTrustBundle })).get('v')?.files.get('ca')).toBe(cert),
  );
  const many = Array.from({ length: 70_000 }, (_, index) => ({
    clusterTrustBundle: { ...clusterTrustBundle, path: `${index}` },
  }));
  await node.reports(podWith(...many), 'exceed 32 MiB');
});

test('invalid sources of stored pods, and too many sources, are problems of their volume', async () => {
  await using node = await startNode();
  await node.reports(podWith({ podCertificate: { ...podCertificate, keyType: 'DSA' } }), 'unknown key type "DSA"');
  await node.reports(podWith({ clusterTrustBundle: { name: 'a', path: '../a' } }), 'invalid path in a volume: ../a');
  await node.reports(podWith({ clusterTrustBundle: { path: 'a' } }), 'requires either name or signerName');
  node.sources.forget('');
  await node.reports(podWith(...Array.from({ length: 101 }, () => ({ podCertificate }))), 'at most 100');
});
