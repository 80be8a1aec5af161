import { certificateSigningRequests, clusterRoleBindings, configMaps, namespaces, nodes, type Node } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createCertificateRequest } from '@wherry/pki/certificate-request';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { startTestCluster, type TestCluster } from '../testing/cluster.ts';
import { certificateApprovingController } from './approve.ts';

let cluster: TestCluster;
const group = 'system:bootstrappers:kubeadm:default-node-token';
const proxySigner = 'kubernetes.io/kube-apiserver-client';
const servingSigner = 'kubernetes.io/kubelet-serving';

beforeAll(async () => {
  cluster = await startTestCluster();
  const apiGroup = 'rbac.authorization.k8s.io';
  const bind = async (name: string, to: string) =>
    cluster.client.resource(clusterRoleBindings).create({
      metadata: { name },
      roleRef: { apiGroup, kind: 'ClusterRole', name },
      subjects: [{ apiGroup, kind: 'Group', name: to }],
    });
  await bind('system:node-bootstrapper', group);
  await bind('wherry:certificatesigningrequests:kubeproxyclient', group);
  await cluster.start([certificateApprovingController(2)]);
});
afterAll(() => cluster.close());

interface Asked {
  readonly as: [user: string, ...groups: string[]];
  readonly signerName: string;
  readonly subject: { commonName: string; organizations?: string[] };
  readonly names?: { dnsNames?: string[]; ipAddresses?: string[] };
  readonly usages?: string[];
  readonly expirationSeconds?: number;
}

async function ask({ as: [user, ...groups], signerName, subject, names, usages, expirationSeconds }: Asked) {
  await using client = new RestClient(await cluster.configFor(user, groups));
  const { request } = await createCertificateRequest(subject, names);
  const spec = {
    signerName,
    request: Buffer.from(request).toString('base64'),
    usages: usages ?? ['digital signature', 'client auth'],
    expirationSeconds,
  };
  const object = { metadata: { generateName: 'csr-', name: '' }, spec };
  return (await client.resource(certificateSigningRequests).create(object)).metadata.name;
}

const conditionsOf = async (name: string) =>
  (await cluster.client.resource(certificateSigningRequests).get(name)).status?.conditions ?? [];
const approved = (name: string) =>
  eventually(async () => (await conditionsOf(name)).find(({ type }) => type === 'Approved') ?? false);

/**
 * Waits until a later request is approved. The controller has then processed the given ones, because it keeps the
 * order.
 */
async function notApproved(names: readonly string[]): Promise<void> {
  for (let i = 0; i < 4; i++) await approved(await ask(proxy()));
  for (const name of names) expect(await conditionsOf(name), name).toEqual([]);
}

const proxy = (given: Partial<Asked> = {}): Asked => ({
  as: ['system:bootstrap:abcdef', group],
  signerName: proxySigner,
  subject: { commonName: 'system:kube-proxy' },
  ...given,
});

test('a certificate for kube-proxy is approved for a user with a bootstrap token', async () => {
  expect(await approved(await ask(proxy()))).toMatchObject({
    reason: 'AutoApproved',
    message: 'Auto approving kube-proxy client certificate after SubjectAccessReview.',
  });
  await approved(await ask(proxy({ usages: ['digital signature', 'key encipherment', 'client auth'] })));
  await approved(await ask(proxy({ expirationSeconds: 3_600 })));
});

test('the permission for kube-proxy’s certificate gets no other request approved', async () => {
  const asked = [
    proxy({ subject: { commonName: 'system:kube-scheduler' } }),
    proxy({ subject: { commonName: 'kubernetes-admin', organizations: ['admins'] } }),
    proxy({ subject: { commonName: 'system:kube-proxy', organizations: ['system:nodes'] } }),
    proxy({ names: { dnsNames: ['kubernetes'] } }),
    proxy({ names: { ipAddresses: ['10.96.0.1'] } }),
    proxy({ usages: ['client auth'] }),
    proxy({ usages: ['digital signature', 'client auth', 'server auth'] }),
    proxy({ usages: ['digital signature', 'client auth', 'cert sign'] }),
    proxy({ usages: ['digital signature', 'server auth'] }),
    proxy({ expirationSeconds: 10 * 365 * 86_400 }),
    proxy({ signerName: servingSigner, usages: ['digital signature', 'server auth'] }),
    proxy({ signerName: 'example.test/own' }),
    // The same request from a user without the permission for the automatic approval.
    proxy({ as: ['jane', 'system:masters-not', 'askers'] }),
  ];
  const apiGroup = 'rbac.authorization.k8s.io';
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name: 'askers' },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'system:node-bootstrapper' },
    subjects: [{ apiGroup, kind: 'Group', name: 'askers' }],
  });
  const names: string[] = [];
  for (const one of asked) names.push(await ask(one));
  await notApproved(names);
});

const register = async (name: string, address: string) => {
  const { client } = cluster;
  const made = await client.resource(nodes).create({ metadata: { name }, spec: {} });
  const addresses = [
    { type: 'InternalIP', address },
    { type: 'Hostname', address: name },
  ];
  return client.resource(nodes).updateStatus({ ...made, status: { ...made.status, addresses } });
};
const serving = (name: string, ipAddresses: string[], dnsNames: string[] = [name]): Asked => ({
  as: [`system:node:${name}`, 'system:nodes'],
  signerName: servingSigner,
  subject: { commonName: `system:node:${name}`, organizations: ['system:nodes'] },
  names: { ipAddresses, dnsNames },
  usages: ['digital signature', 'server auth'],
});

test('a node’s serving certificate is approved only for its own name and addresses', async () => {
  await register('s1', '192.0.2.11');
  await register('s2', '192.0.2.12');
  expect((await approved(await ask(serving('s1', ['192.0.2.11'])))).message).toBe(
    "Auto approving kubelet serving certificate for the node's own name and addresses.",
  );
  const refused = [
    await ask(serving('s1', ['192.0.2.12'])),
    await ask(serving('s1', ['192.0.2.11'], ['s2'])),
    await ask({
      ...serving('s1', ['192.0.2.11']),
      subject: { commonName: 'system:node:s1', organizations: ['admins'] },
    }),
  ];
  await notApproved(refused);
  // The apiserver rejects this request.
  const subject = { commonName: 'system:node:s2', organizations: ['system:nodes'] };
  await expect(ask({ ...serving('s1', ['192.0.2.11']), subject })).rejects.toThrow(
    'can only create a node CSR with CN=system:node:s1',
  );
});

test('a serving certificate is approved as soon as the node reports its addresses', async () => {
  const early = await ask(serving('s3', ['192.0.2.13']));
  await notApproved([early]);
  await register('s3', '192.0.2.13');
  await approved(early);
});

test('a certificate for an apiserver’s address is approved only for a node with the control plane label', async () => {
  const { client } = cluster;
  const known = (await client.resource(namespaces).list()).items.map(({ metadata }) => metadata.name);
  if (!known.includes('kube-public'))
    await client.resource(namespaces).create({ metadata: { name: 'kube-public' }, spec: {} });
  const kubeconfig = 'clusters: [{name: "", cluster: {server: "https://192.0.2.21:6443"}}]';
  const metadata = { name: 'cluster-info', namespace: 'kube-public' };
  await client.resource(configMaps).create({ metadata, data: { kubeconfig } });
  await register('liar', '192.0.2.21');
  // This is the advertised address of the test's apiserver, to which the Service default/kubernetes leads.
  await register('other-liar', '192.0.2.1');
  await register('s4', '192.0.2.22');
  const asked = [await ask(serving('liar', ['192.0.2.21'])), await ask(serving('other-liar', ['192.0.2.1']))];
  await approved(await ask(serving('s4', ['192.0.2.22'])));
  await notApproved(asked);
  const metadataPatch = { metadata: { labels: { 'node-role.kubernetes.io/control-plane': '' } } };
  await using liar = new RestClient(await cluster.configFor('system:node:liar', ['system:nodes']));
  const label = (by: RestClient): Promise<Node> => by.resource(nodes).patch('liar', metadataPatch, { type: 'merge' });
  await expect(label(liar)).rejects.toMatchObject({ status: { reason: 'Forbidden' } });
  await label(client);
  await approved(asked[0]!);
});

test('a worker gets no certificate for an extra name or address of the apiserver', async () => {
  const data = {
    ClusterConfiguration: 'apiServer: { certSANs: [Public, 192.0.2.31] }\ncontrolPlaneEndpoint: 192.0.2.32:6443',
  };
  await cluster.client
    .resource(configMaps)
    .create({ metadata: { name: 'wherry-config', namespace: 'kube-system' }, data });
  await register('public', '192.0.2.30');
  await register('s9', '192.0.2.31');
  await register('announcer', '192.0.2.32');
  await notApproved([
    await ask(serving('public', [])),
    await ask(serving('s9', ['192.0.2.31'])),
    await ask(serving('announcer', ['192.0.2.32'])),
  ]);
  await approved(await ask(serving('s9', [])));
});
