import {
  configMaps,
  customResourceDefinitions,
  deployments,
  flowSchemas,
  jobs,
  nodes,
  pods,
  priorityLevelConfigurations,
  resourceClaims,
  serviceCidrs,
  services,
  type Resource,
  type ValidationRule,
} from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { storeUnvalidated } from '@wherry/harness/control-plane/stored-objects';
import { eventually } from '@wherry/harness/wait';
import { deployment, pod, refusal, service } from '../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const namespace = 'default';
const merge = { namespace, type: 'merge' } as const;
const finalizers = ['example.com/hold'];

describe('a new object', () => {
  test('may be a Service whose name starts with a digit', async () => {
    expect((await cluster.client.resource(services).create(service('1digit'))).metadata.name).toBe('1digit');
  });

  test('with a resourceVersion is validated first, and accepted in a dry run', async () => {
    const client = cluster.client.resource(configMaps);
    const object = { metadata: { name: 'a', namespace, resourceVersion: '1' } };
    expect((await client.create(object, { dryRun: true })).metadata.name).toBe('a');
    expect((await refusal(client.create({ ...object, data: { '/': '' } }))).status.code).toBe(422);
    expect((await refusal(client.create(object))).message).toContain('resourceVersion should not be set');
  });

  test('that is a pod with a negative grace period gets one second instead', async () => {
    const created = await cluster.client.resource(pods).create(pod('negative', { terminationGracePeriodSeconds: -5 }));
    expect(created.spec.terminationGracePeriodSeconds).toBe(1);
  });

  test.each<[string, Resource, object]>([
    ['ResourceClaim', resourceClaims, {}],
    ['ServiceCIDR', serviceCidrs, { cidrs: ['10.200.0.0/24'] }],
    ['FlowSchema', flowSchemas, { priorityLevelConfiguration: { name: 'global-default' } }],
    [
      'PriorityLevelConfiguration',
      priorityLevelConfigurations,
      { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } },
    ],
  ])('of the kind %s has an empty status', async (_, resource, spec) => {
    const object = { metadata: { name: 'one', namespace: resource.namespaced ? namespace : undefined }, spec };
    expect(await cluster.client.resource(resource).create(object, { dryRun: true })).toHaveProperty('status', {});
  });

  test('that is a Node has the fields that Go always writes in its status', async () => {
    const { status } = await cluster.client.resource(nodes).create({ metadata: { name: 'one' }, spec: {} });
    expect(status).toMatchObject({ daemonEndpoints: { kubeletEndpoint: { Port: 0 } }, nodeInfo: { machineID: '' } });
  });

  test('has a status to which a JSON patch can add a field', async () => {
    const client = cluster.client.resource(resourceClaims);
    await client.create({ metadata: { name: 'one', namespace }, spec: { devices: {} } });
    const patch = [{ op: 'add', path: '/status/allocation', value: {} }];
    const patched = await client.patch('one', patch, { namespace, type: 'json', subresource: 'status' });
    expect(patched.status?.allocation).toBeDefined();
  });
});

describe('a stored object that is invalid now', () => {
  test('can be scaled, get a status, lose its finalizers and be deleted', async () => {
    const client = cluster.client.resource(deployments);
    await storeUnvalidated(cluster, deployments, deployment('old'), ({ metadata, spec }) => {
      metadata.finalizers = [...finalizers, 'unqualified'];
      spec.template.spec.containers[0]!.securityContext = { procMount: 'Unmasked' };
    });
    await client.patch('old', { spec: { replicas: 3 } }, { ...merge, subresource: 'scale' });
    await client.patch('old', { status: { replicas: 3 } }, { ...merge, subresource: 'status' });
    const added = await refusal(client.patch('old', { spec: { minReadySeconds: -1 } }, merge));
    expect(added.status.details?.causes?.map(({ field }) => field)).toEqual(['spec.minReadySeconds']);
    await client.delete('old', { namespace });
    await client.patch('old', { metadata: { finalizers: ['unqualified'] } }, merge);
    await client.patch('old', { metadata: { finalizers: null } }, merge);
    expect((await refusal(client.get('old', { namespace }))).status.code).toBe(404);
  });

  test('can be updated if it lacks a default in an immutable field', async () => {
    const template = { spec: { ...pod('').spec, restartPolicy: 'Never' } };
    await storeUnvalidated(cluster, jobs, { metadata: { name: 'old', namespace }, spec: { template } }, ({ spec }) => {
      delete spec.template.spec.schedulerName;
    });
    const patched = await cluster.client.resource(jobs).patch('old', { metadata: { finalizers } }, merge);
    expect(patched.metadata.finalizers).toEqual(finalizers);
  });

  test('can get a status and lose its finalizers if it is a custom resource whose schema became stricter', async () => {
    const open = { type: 'object', properties: { size: { type: 'integer' } } };
    const schema = { type: 'object', properties: { spec: open, status: open, owner: { type: 'string' } } };
    const versionsWith = (openAPIV3Schema: object) => [
      { name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } },
    ];
    const definitions = cluster.client.resource(customResourceDefinitions);
    const spec = {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'boats', kind: 'Boat' },
      versions: versionsWith(schema),
    };
    await definitions.create({ metadata: { name: 'boats.example.com' }, spec });
    const path = '/apis/example.com/v1/boats';
    const create = (name: string, query = {}) => {
      const body = { apiVersion: 'example.com/v1', kind: 'Boat', metadata: { name, finalizers }, spec: { size: 1 } };
      return cluster.client.request({ method: 'POST', path, query, body });
    };
    const patch = (body: object, subresource = '') =>
      cluster.client.request({
        method: 'PATCH',
        path: `${path}/old${subresource}`,
        contentType: 'application/merge-patch+json',
        body,
      });
    await eventually(() => create('old'));
    const rules = [{ rule: 'self.spec.size > 1' }, { rule: '!has(self.status) || self.status.size < 10' }];
    const versions = versionsWith({ ...schema, required: ['owner'], 'x-kubernetes-validations': rules });
    await definitions.patch('boats.example.com', { spec: { versions } }, { type: 'merge' });
    await eventually(() => refusal(create('new', { dryRun: 'All' })));
    await patch({ status: { size: 1 } }, '/status');
    expect((await refusal(patch({ status: { size: 10 } }, '/status'))).message).toContain('self.status.size < 10');
    expect((await refusal(patch({ spec: { size: 0 } }))).message).toContain('owner: Required value');
    expect(await patch({ metadata: { finalizers: null } })).not.toHaveProperty('metadata.finalizers');
  });
});

describe('a custom resource with rules', () => {
  const path = '/apis/example.com/v1/zones';
  const ruled = (rule: ValidationRule) => ({ type: 'integer', 'x-kubernetes-validations': [rule] });
  const versionsWith = (size: object, items: object) => {
    const properties = {
      serial: ruled({ rule: 'self > oldSelf' }),
      size,
      list: { type: 'array', maxItems: 5, items },
      text: { type: 'string' },
    };
    const part = { type: 'object', properties };
    const openAPIV3Schema = { type: 'object', properties: { spec: part, status: part } };
    return [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } }];
  };
  const create = (name: string, spec: object, query = {}) => {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'n', uid: 'u' }];
    const body = { apiVersion: 'example.com/v1', kind: 'Zone', metadata: { name, finalizers, ownerReferences }, spec };
    return cluster.client.request({ method: 'POST', path, query, body });
  };
  const patch = (name: string, body: object) =>
    cluster.client.request({
      method: 'PATCH',
      path: `${path}/${name}`,
      contentType: 'application/merge-patch+json',
      body,
    });

  beforeAll(async () => {
    const definitions = cluster.client.resource(customResourceDefinitions);
    const [name, names] = ['zones.example.com', { plural: 'zones', kind: 'Zone' }];
    const open = versionsWith({ type: 'integer' }, { type: 'integer' });
    await definitions.create({
      metadata: { name },
      spec: { group: 'example.com', scope: 'Cluster', names, versions: open },
    });
    await eventually(() => create('sized', { size: 1 }));
    await create('listed', { list: [1] });
    const versions = versionsWith(
      ruled({ rule: 'self > oldSelf.orValue(1)', optionalOldSelf: true }),
      ruled({ rule: 'self > 1' }),
    );
    await definitions.patch(name, { spec: { versions } }, { type: 'merge' });
    await eventually(() => refusal(create('new', { size: 1 }, { dryRun: 'All' })));
  });

  test('fails a rule with oldSelf also if only the metadata changes', async () => {
    await create('labelled', { serial: 5 });
    for (const metadata of [
      { labels: { a: 'b' } },
      { annotations: { a: 'b' } },
      { finalizers: [...finalizers, 'a.b/c'] },
    ])
      await expect(patch('labelled', { metadata })).rejects.toThrow('self > oldSelf');
    await patch('labelled', { metadata: { labels: { a: 'b' } }, spec: { serial: 6 } });
  });

  test('can be rewritten, orphaned and deleted in spite of a rule with oldSelf', async () => {
    await create('leaving', { serial: 5 });
    await patch('leaving', {});
    await patch('leaving', { metadata: { ownerReferences: null } });
    await cluster.client.request({ method: 'DELETE', path: `${path}/leaving` });
    const release = { metadata: { finalizers: null } };
    await expect(patch('leaving', { ...release, spec: { serial: 1 } })).rejects.toThrow('self > oldSelf');
    await patch('leaving', release);
    await expect(patch('leaving', {})).rejects.toThrow('not found');
  });

  test('fails a newer rule with an optional oldSelf in an update of the status', async () => {
    await expect(patch('sized/status', { status: { text: 'a' } })).rejects.toThrow('oldSelf.orValue');
  });

  test('fails a newer rule for the items of a list only if the list changes', async () => {
    await patch('listed', { spec: { text: 'a' } });
    await expect(patch('listed', { spec: { list: [1, 2] } })).rejects.toThrow('self > 1');
  });
});
