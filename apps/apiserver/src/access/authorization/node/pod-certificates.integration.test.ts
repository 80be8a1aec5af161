import {
  clusterRoleBindings,
  clusterRoles,
  clusterTrustBundles,
  nodes,
  podCertificateRequests,
  pods,
  serviceAccounts,
  type PodCertificateRequestSpec,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { refusal } from '../../../testing/objects.ts';
import { answer, requestSpec } from '../../../testing/pod-certificates.ts';

const namespace = 'default';
let cluster: TestApiserver;
let kubelet: RestClient;
let own: PodCertificateRequestSpec;
let foreign: PodCertificateRequestSpec;

beforeAll(async () => {
  cluster = await startTestApiserver();
  kubelet = new RestClient(await cluster.configFor('system:node:n1', ['system:nodes']));
  const account = await cluster.client.resource(serviceAccounts).create({ metadata: { name: 'default', namespace } });
  const addNode = async (nodeName: string, podName: string) => {
    const node = await cluster.client.resource(nodes).create({ metadata: { name: nodeName }, spec: {} });
    const pod = await addPod(podName, nodeName);
    return { ...requestSpec, ...pod, nodeName, nodeUID: node.metadata.uid!, serviceAccountUID: account.metadata.uid! };
  };
  own = await addNode('n1', 'web');
  foreign = await addNode('n2', 'db');
});
afterAll(async () => {
  kubelet.close();
  await cluster.close();
});

async function addPod(podName: string, nodeName: string, annotations = {}) {
  const podCertificate = { signerName: requestSpec.signerName, keyType: 'ECDSAP256', keyPath: 'key' };
  const volumes = [{ name: 'v', projected: { sources: [{ podCertificate }] } }];
  const { metadata } = await cluster.client.resource(pods).create({
    metadata: { name: podName, namespace, annotations },
    spec: { nodeName, serviceAccountName: 'default', containers: [{ name: 'c', image: 'a' }], volumes },
  });
  return { podName, podUID: metadata.uid! };
}

const requests = () => kubelet.resource(podCertificateRequests);
const ask = (changes: object, name = 'refused') =>
  requests().create({ metadata: { name, namespace }, spec: { ...own, ...changes } });

async function expectRefusal(request: Promise<unknown>, message: string, code = 403): Promise<void> {
  expect((await refusal(request)).status).toMatchObject({ code, message: expect.stringContaining(message) });
}

test('a node creates and reads its own requests, but cannot answer or delete them', async () => {
  const request = await ask({}, 'own');
  expect(await requests().get('own', { namespace })).toEqual(request);
  expect((await requests().list({ fieldSelector: 'spec.nodeName=n1' })).items).toMatchObject([{ spec: own }]);
  await expectRefusal(
    requests().updateStatus({ ...request, status: { conditions: [answer('Denied')] } }),
    'nodes may not access the status subresource',
  );
  await expectRefusal(requests().delete('own', { namespace }), 'nodes may not delete');
});

test('a node cannot read the requests of other nodes', async () => {
  await cluster.client.resource(podCertificateRequests).create({ metadata: { name: 'db', namespace }, spec: foreign });
  await expectRefusal(requests().get('db', { namespace }), 'no relationship found');
  for (const fieldSelector of ['', 'spec.nodeName=n2', 'spec.nodeName!=n1'])
    await expectRefusal(requests().list({ fieldSelector }), 'with nodeName field selector');
});

test("a node gets no certificate for another node's pod, or for a mirror pod", async () => {
  await expectRefusal(ask(foreign), 'NodeName="n2", which is not the requesting node "n1"');
  await expectRefusal(ask({ podName: 'db', podUID: foreign.podUID }), 'pod "default/db" is not running on node "n1"');
  await expectRefusal(ask(await addPod('static', 'n1', { 'kubernetes.io/config.mirror': 'a' })), 'is a mirror pod');
  await expectRefusal(cluster.client.resource(podCertificateRequests).get('refused', { namespace }), 'not found', 404);
});

test.each([
  ['nodeUID', 500, 'inconsistent with the running node'],
  ['podName', 500, 'pod "other" not found'],
  ['podUID', 500, 'differs from running pod'],
  ['serviceAccountName', 403, 'differs from running pod ("default")'],
  ['serviceAccountUID', 500, 'differs from the running service account'],
])('a request must match its pod in %s', (field, code, message) =>
  expectRefusal(ask({ [field]: 'other' }), message, code),
);

test('a signer that the pod does not name needs a permission', async () => {
  const changes = { signerName: 'example.com/other' };
  await expectRefusal(ask(changes), 'does not mount a podCertificate projected volume for signer "example.com/other"');
  const metadata = { name: 'other-signer' };
  const rule = {
    verbs: ['request-serviceaccounts-podcertificate-signer'],
    apiGroups: ['certificates.k8s.io'],
    resources: ['example.com:other'],
    resourceNames: ['default'],
  };
  await cluster.client.resource(clusterRoles).create({ metadata, rules: [rule] });
  await cluster.client.resource(clusterRoleBindings).create({
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', ...metadata },
    subjects: [{ kind: 'Group', name: 'system:nodes' }],
  });
  expect((await ask(changes, 'permitted')).spec).toMatchObject(changes);
});

test('nodes and service accounts can only read trust bundles', async () => {
  await using account = new RestClient(
    await cluster.configFor('system:serviceaccount:a:b', ['system:serviceaccounts']),
  );
  for (const client of [kubelet, account]) {
    expect((await client.resource(clusterTrustBundles).list()).items).toEqual([]);
    await expectRefusal(client.resource(clusterTrustBundles).delete('a'), 'cannot delete');
  }
});
