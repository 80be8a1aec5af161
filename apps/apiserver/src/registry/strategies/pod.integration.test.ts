import { limitRanges, namespaces, pods, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { warningsOf } from '../../testing/fields/check-table.ts';
import { deployment, pod, refusal } from '../../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const path = '/api/v1/namespaces/default/pods';
const contentType = 'application/merge-patch+json';
const client = () => cluster.client.resource(pods);
const patch = (name: string, body: object) =>
  cluster.client.request<Pod>({ method: 'PATCH', path: `${path}/${name}`, contentType, body });

test('the resources of a pod are completed after admission, and then decide the QoS class', async () => {
  const amounts = { cpu: '1', memory: '1Gi' };
  const metadata = { name: 'limited', namespace: 'limited' };
  await cluster.client.resource(namespaces).create({ metadata: { name: 'limited' } });
  await cluster.client
    .resource(limitRanges)
    .create({ metadata, spec: { limits: [{ type: 'Container', default: amounts }] } });
  const created = await client().create({ ...pod('', { resources: { requests: { cpu: '1' } } }), metadata });
  expect(created.spec.resources).toEqual({ requests: amounts, limits: amounts });
  expect(created.status?.qosClass).toBe('Guaranteed');
});

test('empty resources of a pod leave the QoS class to the containers', async () => {
  const containers = [{ name: 'app', image: 'web', resources: { limits: { cpu: '1', memory: '1Gi' } } }];
  const created = await client().create(pod('empty', { containers, resources: { requests: {} } }));
  expect([created.spec.resources, created.status?.qosClass]).toEqual([{}, 'Guaranteed']);
});

test('an update or a resize that omits the resources of a pod keeps them, and a resize completes them', async () => {
  const resources = { requests: { cpu: '1' } };
  await client().create(pod('sized', { resources }));
  for (const name of ['sized', 'sized/resize'])
    expect((await patch(name, { spec: { resources: null } })).spec.resources).toEqual(resources);
  const resized = await patch('sized/resize', { spec: { resources: { limits: { memory: '1Gi' } } } });
  expect(resized.spec.resources?.requests).toEqual({ cpu: '1', memory: '1Gi' });
});

test('a status that omits the claims for devices keeps them', async () => {
  await client().create(pod('devices', { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] }));
  const status = { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'a' }] };
  const reported = await patch('devices/status', { status });
  const updated = await client().updateStatus({ ...reported, status: { phase: 'Running' } });
  expect(updated.status).toMatchObject({ ...status, phase: 'Running' });
});

test('the status of a container can have each user ID of Linux', async () => {
  await client().create(pod('user'));
  const report = (uid: number) =>
    patch('user/status', { status: { containerStatuses: [{ name: 'app', user: { linux: { uid, gid: 0 } } }] } });
  await report(2 ** 32 - 1);
  expect((await refusal(report(2 ** 32))).message).toContain('must be between 0 and 4294967295, inclusive');
});

test('a pod cannot be bound to a name that no node can have', async () => {
  const created = await client().create(pod('unbound'));
  const body = { target: { name: 'Node_1' } };
  const error = await refusal(cluster.client.request({ method: 'POST', path: `${path}/unbound/binding`, body }));
  expect(error.message).toContain('target.name: Invalid value: "Node_1": a lowercase RFC 1123 subdomain');
  expect(await client().get('unbound', { namespace: 'default' })).toEqual(created);
});

test('a template needs the reference of an image volume', async () => {
  const body = deployment('image');
  body.spec.template.spec.volumes = [{ name: 'v', image: {} }];
  const error = await refusal(
    cluster.client.request({ method: 'POST', path: '/apis/apps/v1/namespaces/default/deployments', body }),
  );
  expect(error.message).toContain('spec.template.spec.volumes[0].image.reference: Required value');
});

test('a disabled field passes strict decoding, and is dropped with a warning by create, update and apply', async () => {
  const volumes = [{ name: 'v', emptyDir: { mode: 0o700 } }];
  const body = { apiVersion: 'v1', kind: 'Pod', ...pod('mode', { volumes, automountServiceAccountToken: false }) };
  const query = { fieldValidation: 'Strict', fieldManager: 'test' };
  for (const request of [
    { method: 'POST', path },
    { method: 'PATCH', path: `${path}/mode`, contentType, body: { spec: { volumes } } },
    {
      method: 'PATCH',
      path: `${path}/mode`,
      contentType: 'application/apply-patch+yaml',
      query: { ...query, force: 'true' },
    },
  ] as const) {
    expect(warningsOf(await cluster.client.raw({ body, query, ...request }))).toEqual([
      'spec.volumes[*].emptyDir.mode: dropped, because the feature EmptyDirVolumeMode is off',
    ]);
    const { metadata, spec } = await client().get('mode', { namespace: 'default' });
    expect([metadata.generation, spec.volumes]).toEqual([1, [{ name: 'v', emptyDir: {} }]]);
  }
});
