import {
  apiServices,
  certificateSigningRequests,
  deviceTaintRules,
  endpointSlices,
  ingresses,
  ipAddresses,
  priorityClasses,
  resourceSlices,
  serviceCidrs,
  services,
  storageClasses,
  validatingWebhookConfigurations,
  type CertificateSigningRequest,
  type Ingress,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createCertificateRequest } from '@wherry/pki/certificate-request';
import { openMemoryStore } from '@wherry/store';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { refusal, service } from '../../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

test('the taint of a DeviceTaintRule has the time at which it got its effect', async () => {
  const rules = cluster.client.resource(deviceTaintRules);
  const rule = (more: object) => ({
    metadata: { name: 'broken' },
    spec: { taint: { key: 'a', effect: 'None', ...more } },
  });
  const created = await rules.create(rule({}));
  expect(created.spec.taint.timeAdded).toBe(created.metadata.creationTimestamp);
  const timeAdded = '2020-01-01T00:00:00Z';
  await rules.update(rule({ timeAdded }));
  expect((await rules.update(rule({ timeAdded, value: 'b' }))).spec.taint.timeAdded).toBe(timeAdded);
  const evicting = await rules.update(rule({ timeAdded, effect: 'NoExecute' }));
  expect(Date.parse(evicting.spec.taint.timeAdded!)).toBeGreaterThan(Date.parse(timeAdded));
  expect(evicting.metadata.generation).toBe(4);
});

test('a status update of a DeviceTaintRule does not become the manager of labels, which it cannot change', async () => {
  const rules = cluster.client.resource(deviceTaintRules);
  const spec = { taint: { key: 'a', effect: 'None' } };
  const { metadata } = await rules.create({ metadata: { name: 'labelled', labels: { a: '1' } }, spec });
  const updated = await rules.updateStatus({ metadata: { ...metadata, labels: { a: '2' } }, spec });
  expect(updated.metadata).toEqual(metadata);
});

test('ResourceSlices can be selected by their pool', async () => {
  const slices = cluster.client.resource(resourceSlices);
  for (const name of ['a', 'b']) {
    const pool = { name: `pool-${name}`, generation: 1, resourceSliceCount: 1 };
    await slices.create({ metadata: { name }, spec: { driver: 'example.com', allNodes: true, pool } });
  }
  expect((await slices.list({ fieldSelector: 'spec.pool.name=pool-b' })).items).toMatchObject([
    { metadata: { name: 'b' } },
  ]);
});

test('a table marks only the default StorageClass that claims get', async () => {
  const classes = cluster.client.resource(storageClasses);
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  for (const name of ['older', 'newer']) await classes.create({ metadata: { name, annotations }, provisioner: 'a' });
  const names = async () => {
    const { rows } = await cluster.client.request<{ rows: { cells: unknown[] }[] }>({
      method: 'GET',
      path: '/apis/storage.k8s.io/v1/storageclasses',
      accept: 'application/json;as=Table;g=meta.k8s.io;v=v1',
    });
    return rows.map(({ cells }) => cells[0]);
  };
  expect(await names()).toEqual(['newer (default)', 'older']);
  await classes.delete('newer');
  expect(await names()).toEqual(['older (default)']);
});

describe('certificate signing requests', () => {
  const requests = () => cluster.client.resource(certificateSigningRequests);
  const spec = async (): Promise<CertificateSigningRequest['spec']> => {
    const { request } = await createCertificateRequest({ commonName: 'ann' });
    return {
      request: Buffer.from(request).toString('base64'),
      signerName: 'example.com/signer',
      usages: ['client auth'],
    };
  };
  const condition = (type: string) => ({ type, status: 'True', reason: 'Test' });

  test('record the authenticated user, start without conditions, and keep their spec', async () => {
    const wanted = { ...(await spec()), username: 'system:admin', groups: ['system:masters'], uid: 'x' };
    const conditions = [condition('Approved')];
    const made = await requests().create({ metadata: { name: 'a:b' }, spec: wanted, status: { conditions } });
    expect(made.spec).toMatchObject({
      username: 'kubernetes-admin',
      groups: ['system:masters', 'system:authenticated'],
    });
    expect(made.spec.uid).toBeUndefined();
    expect(made.status?.conditions).toBeUndefined();
    const changed = await requests().update({ ...made, spec: { ...made.spec, username: 'other', usages: ['any'] } });
    expect(changed.spec).toEqual(made.spec);
  });

  test('must have a valid signature', async () => {
    const { request, ...rest } = await spec();
    const der = Buffer.from(
      Buffer.from(request, 'base64')
        .toString()
        .replaceAll(/-----[A-Z ]+-----/g, ''),
      'base64',
    );
    der.write('eve', der.indexOf('ann'));
    const forged = `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`;
    const body = { metadata: { name: 'forged' }, spec: { ...rest, request: Buffer.from(forged).toString('base64') } };
    const { status } = await refusal(requests().create(body));
    expect(status).toMatchObject({ code: 422, details: { causes: [{ field: 'spec.request' }] } });
    expect(status.message).toContain('x509: signature verification failure');
  });

  test('are approved only through /approval, and cannot lose their approval', async () => {
    const made = await requests().create({ metadata: { name: 'doors' }, spec: await spec() });
    const approving = { ...made, status: { conditions: [condition('Approved')] } };
    expect((await refusal(requests().updateStatus(approving))).message).toContain(
      'updates may not add a condition of type "Approved"',
    );
    const call = { namespace: undefined };
    const approved = await requests().updateSubresource<CertificateSigningRequest>(
      'doors',
      'approval',
      approving,
      call,
    );
    expect(approved.status?.conditions).toMatchObject([{ type: 'Approved', lastUpdateTime: expect.any(String) }]);
    const failed = { ...approved, status: { conditions: [...approved.status!.conditions!, condition('Failed')] } };
    const seen = await requests().updateStatus(failed);
    expect(seen.status?.conditions?.map(({ type }) => type)).toEqual(['Approved', 'Failed']);
    const back = { ...seen, status: { conditions: [] } };
    expect((await refusal(requests().updateSubresource('doors', 'approval', back, call))).message).toContain(
      'updates may not remove a condition of type "Approved"',
    );
    const selected = await requests().list({ fieldSelector: 'spec.signerName=example.com/signer' });
    expect(selected.items.length).toBeGreaterThan(0);
    expect((await requests().list({ fieldSelector: 'spec.signerName=other.com/x' })).items).toEqual([]);
  });
});

test('every group-version that the server serves itself has a local APIService, which is available', async () => {
  const { items } = await cluster.client.resource(apiServices).list();
  const names = items.map(({ metadata }) => metadata.name);
  expect(names).toEqual(expect.arrayContaining(['v1.', 'v1.apps', 'v2.autoscaling', 'v1.apiextensions.k8s.io']));
  expect(names).not.toContain('v1.apiregistration.k8s.io');
  for (const { metadata, spec, status } of items) {
    expect([metadata.name, spec.service]).toEqual([`${spec.version}.${spec.group ?? ''}`, undefined]);
    expect(status?.conditions).toMatchObject([{ type: 'Available', status: 'True', reason: 'Local' }]);
  }
  const core = items.find(({ metadata }) => metadata.name === 'v1.');
  expect(core?.spec).toMatchObject({ groupPriorityMinimum: 18_000, versionPriority: 1 });
  expect(core?.metadata.labels).toEqual({ 'kube-aggregator.kubernetes.io/automanaged': 'onstart' });
});

test('the ServiceCIDR kubernetes has the range of cluster IPs and is ready', async () => {
  const { spec, status } = await cluster.client.resource(serviceCidrs).get('kubernetes');
  expect(spec.cidrs).toEqual(['10.96.0.0/16']);
  expect(status?.conditions).toMatchObject([{ type: 'Ready', status: 'True' }]);
});

describe('the address of a Service', () => {
  const addresses = () => cluster.client.resource(ipAddresses);
  const create = (name: string, more = {}) => cluster.client.resource(services).create(service(name, more));

  test('has an IPAddress object as long as the Service exists', async () => {
    const { clusterIP = '' } = (await create('web')).spec;
    const { metadata, spec } = await addresses().get(clusterIP);
    expect(spec.parentRef).toEqual({ resource: 'services', namespace: 'default', name: 'web' });
    expect(metadata).toMatchObject({
      uid: expect.any(String),
      labels: { 'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io' },
    });
    expect((await refusal(create('second', { clusterIP }))).message).toContain('provided IP is already allocated');
    await cluster.client.resource(services).delete('web', { namespace: 'default' });
    expect((await refusal(addresses().get(clusterIP))).status.code).toBe(404);
  });

  test('cannot be one that another IPAddress object reserves', async () => {
    const parentRef = { resource: 'gateways', group: 'example.com', name: 'edge' };
    await addresses().create({ metadata: { name: '10.96.7.7' }, spec: { parentRef } });
    const taken = create('taken', { clusterIP: '10.96.7.7' });
    expect((await refusal(taken)).message).toContain('provided IP is already allocated');
  });

  test('gets its IPAddress object back if it is deleted after a check', async () => {
    await addresses().delete('10.96.0.1');
    const { spec } = await eventually(() => addresses().get('10.96.0.1'));
    expect(spec.parentRef).toMatchObject({ namespace: 'default', name: 'kubernetes' });
  });

  test('gets its missing IPAddress object back at the next start', async () => {
    await using storage = await openMemoryStore();
    const first = await startTestApiserver({ storage });
    await first.client.resource(ipAddresses).delete('10.96.0.1');
    await first.close();
    const second = await startTestApiserver({ storage });
    const { spec } = await second.client.resource(ipAddresses).get('10.96.0.1');
    expect(spec.parentRef).toMatchObject({ namespace: 'default', name: 'kubernetes' });
    await second.close();
  });
});

describe('generations', () => {
  test('count changes of the spec, but not of the status', async () => {
    const client = cluster.client.resource(ingresses);
    const spec = { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
    const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
    const metadata = { name: 'web', namespace: 'default' };
    const made = await client.create({ metadata, spec, status } as Ingress);
    expect(made.metadata.generation).toBe(1);
    expect(made.status?.loadBalancer?.ingress).toBeUndefined();
    const seen = await client.updateStatus({ ...made, status });
    expect([seen.metadata.generation, seen.status?.loadBalancer?.ingress?.[0]?.ip]).toEqual([1, '192.0.2.1']);
    const changed = await client.update({ ...seen, spec: { ...spec, ingressClassName: 'x' } });
    expect([changed.metadata.generation, changed.status?.loadBalancer?.ingress?.length]).toEqual([2, 1]);
  });

  test('count changes of webhooks, but not the description of a PriorityClass', async () => {
    const webhook = {
      name: 'a.example.com',
      clientConfig: { url: 'https://a.example.com/hook' },
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      failurePolicy: 'Ignore',
      rules: [{ operations: ['*'], apiGroups: ['none.example.com'], apiVersions: ['v1'], resources: ['none'] }],
    };
    const hooks = cluster.client.resource(validatingWebhookConfigurations);
    const made = await hooks.create({ metadata: { name: 'hooks' }, webhooks: [webhook] });
    const changed = await hooks.update({ ...made, webhooks: [{ ...webhook, timeoutSeconds: 5 }] });
    expect([made.metadata.generation, changed.metadata.generation]).toEqual([1, 2]);
    const classes = cluster.client.resource(priorityClasses);
    const low = await classes.create({ metadata: { name: 'low' }, value: 1 });
    const described = await classes.update({ ...low, description: 'for what can wait' });
    expect([low.metadata.generation, described.metadata.generation]).toEqual([1, 1]);
  });
});

test('a CertificateSigningRequest with an empty request is rejected', async () => {
  const config = await cluster.configFor('ann', ['system:masters', 'devs']);
  await using client = new RestClient(config);
  const spec = { request: '', signerName: 'example.com/signer', usages: ['client auth'] };
  const error = await refusal(client.resource(certificateSigningRequests).create({ metadata: { name: 'x' }, spec }));
  expect(error.message).toContain('PEM block type must be CERTIFICATE REQUEST');
});

test('the generation of an EndpointSlice counts changes of labels, but not of annotations', async () => {
  const slices = cluster.client.resource(endpointSlices);
  await slices.create({ metadata: { name: 'counted', namespace: 'default' }, addressType: 'IPv4', endpoints: [] });
  const generationAfter = async (patch: object) =>
    (await slices.patch('counted', patch, { type: 'merge', namespace: 'default' })).metadata.generation;
  expect(await generationAfter({ metadata: { annotations: { a: '1' } } })).toBe(1);
  expect(await generationAfter({ metadata: { labels: { a: '1' } } })).toBe(2);
  expect(await generationAfter({ metadata: { labels: { a: '2' } }, ports: [{ port: 80 }] })).toBe(3);
});
