import {
  certificateSigningRequests,
  clusterRoleBindings,
  clusterRoles,
  clusterTrustBundles,
  podCertificateRequests,
  type CertificateSigningRequest,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createCertificateRequest } from '@wherry/pki/certificate-request';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { refusal } from '../../testing/objects.ts';
import { answer, requestSpec, signerCa } from '../../testing/pod-certificates.ts';

const signerName = 'example.com/robots';
let cluster: TestApiserver;
const clients: RestClient[] = [];

beforeAll(async () => {
  cluster = await startTestApiserver();
  const rules = [
    {
      apiGroups: ['certificates.k8s.io'],
      resources: [
        'certificatesigningrequests',
        'certificatesigningrequests/approval',
        'certificatesigningrequests/status',
        'clustertrustbundles',
        'podcertificaterequests/status',
      ],
      verbs: ['*'],
    },
  ];
  await cluster.client.resource(clusterRoles).create({ metadata: { name: 'requests' }, rules });
  for (const user of ['nobody', 'approver', 'signer']) await bind(user, 'requests');
  await signer('approver', 'approve', signerName);
  await signer('signer', 'sign', 'example.com/*');
});
afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.close();
});

async function bind(user: string, role: string): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io';
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name: `${user}-${role}` },
    roleRef: { apiGroup, kind: 'ClusterRole', name: role },
    subjects: [{ apiGroup, kind: 'User', name: user }],
  });
}

async function signer(user: string, verb: string, name: string): Promise<void> {
  const rules = [{ apiGroups: ['certificates.k8s.io'], resources: ['signers'], resourceNames: [name], verbs: [verb] }];
  await cluster.client.resource(clusterRoles).create({ metadata: { name: verb }, rules });
  await bind(user, verb);
}

async function as(user: string) {
  const client = new RestClient(await cluster.configFor(user));
  clients.push(client);
  return client.resource(certificateSigningRequests);
}

async function ask(name: string, signerName: string, organizations: string[] = []): Promise<CertificateSigningRequest> {
  const { request } = await createCertificateRequest({ commonName: 'robot', organizations });
  const spec = { signerName, usages: ['client auth'], request: Buffer.from(request).toString('base64') };
  return cluster.client.resource(certificateSigningRequests).create({ metadata: { name }, spec });
}

async function write(user: string, name: string, subresource: string, status: CertificateSigningRequest['status']) {
  const csr = await cluster.client.resource(certificateSigningRequests).get(name);
  const type = { kind: 'CertificateSigningRequest', apiVersion: 'certificates.k8s.io/v1' };
  return (await as(user)).updateSubresource(name, subresource, { ...csr, ...type, status });
}

test('approving a request needs the verb approve for its signer', async () => {
  await ask('robot', signerName);
  const approved = { conditions: [{ type: 'Approved', status: 'True', reason: 'Test' }] };
  for (const user of ['nobody', 'signer']) {
    expect((await refusal(write(user, 'robot', 'approval', approved))).message).toBe(
      'certificatesigningrequests.certificates.k8s.io "robot" is forbidden: user not permitted to approve requests with signerName "example.com/robots"',
    );
  }
  expect(await write('approver', 'robot', 'approval', approved)).toMatchObject({ status: approved });
});

test('signing a request needs the verb sign for its signer or the signer’s domain', async () => {
  await ask('other', signerName);
  const failed = { conditions: [{ type: 'Failed', status: 'True', reason: 'Test' }] };
  for (const user of ['nobody', 'approver']) {
    expect((await refusal(write(user, 'other', 'status', failed))).message).toContain(
      'user not permitted to sign requests with signerName "example.com/robots"',
    );
  }
  expect(await write('signer', 'other', 'status', failed)).toMatchObject({ status: failed });
});

test('a request for a client certificate with the group system:masters is rejected', async () => {
  const client = 'kubernetes.io/kube-apiserver-client';
  expect((await refusal(ask('king', client, ['system:masters']))).message).toBe(
    `certificatesigningrequests.certificates.k8s.io "king" is forbidden: use of ${client} signer with system:masters group is not allowed`,
  );
  expect((await ask('citizen', client, ['dev'])).spec.username).toBe('kubernetes-admin');
});

test('the answer to a PodCertificateRequest needs the verb sign for its signer', async () => {
  await using client = new RestClient(await cluster.configFor('signer'));
  const deny = async (name: string, signerName: string) => {
    const { metadata } = await cluster.client
      .resource(podCertificateRequests)
      .create({ metadata: { name, namespace: 'default' }, spec: { ...requestSpec, signerName } });
    // The stored signer counts, not the one in this body.
    return client
      .resource(podCertificateRequests)
      .updateStatus({ metadata, spec: requestSpec, status: { conditions: [answer('Denied')] } });
  };
  expect((await deny('own', signerName)).status?.conditions).toEqual([answer('Denied')]);
  expect((await refusal(deny('other', 'example.org/a'))).status).toMatchObject({
    code: 422,
    message: expect.stringContaining('User "signer" is not permitted to "sign" for signer "example.org/a"'),
  });
});

test('the bundle of a signer needs the verb attest, except for a change of its finalizers', async () => {
  await using client = new RestClient(await cluster.configFor('approver'));
  const bundles = client.resource(clusterTrustBundles);
  const trustBundle = signerCa.cert;
  await bundles.create({ metadata: { name: 'without-signer' }, spec: { trustBundle } });
  const bundle = { metadata: { name: 'example.com:robots:1' }, spec: { signerName, trustBundle } };
  const message = 'user not permitted to attest for signerName "example.com/robots"';
  expect((await refusal(bundles.create(bundle))).message).toContain(message);
  let stored = await cluster.client.resource(clusterTrustBundles).create(bundle);
  stored = await bundles.update({ ...stored, metadata: { ...stored.metadata, finalizers: ['example.com/a'] } });
  stored.metadata.labels = { live: 'true' };
  expect((await refusal(bundles.update(stored))).message).toContain(message);
  await signer('approver', 'attest', signerName);
  expect((await bundles.update(stored)).metadata.labels).toEqual({ live: 'true' });
});
