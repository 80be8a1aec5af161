import {
  configMaps,
  deployments,
  namespaces,
  nodes,
  roleBindings,
  roles,
  secrets,
  type PolicyRule,
  type Resource,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, deployment } from '../../testing/objects.ts';
import { Random } from '../../testing/random.ts';
import { RawClient } from '../../testing/raw-client.ts';

const seed = 1;
const requests = 1_200;
const atOnce = 24;
/** Each object that the users must not see has this label. */
const secretLabel = { hidden: 'must-stay-hidden' };
const apiGroup = 'rbac.authorization.k8s.io';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const create = <T extends KubeObject>(resource: Resource<T>, object: T) =>
  cluster.client.resource(resource).create(object);

async function grant(user: string, rules: PolicyRule[]): Promise<void> {
  const metadata = { name: user, namespace: 'own' };
  await create(roles, { metadata, rules });
  const subjects = [{ apiGroup, kind: 'User', name: user }];
  await create(roleBindings, { metadata, roleRef: { apiGroup, kind: 'Role', name: user }, subjects });
}

/** Returns a valid or invalid path below the API, with arbitrary combinations of its parts. */
function randomPath(random: Random): string {
  const parts = [random.pick(['/api/v1', '/api/v1', '/apis/apps/v1'])];
  if (random.chance(0.3)) parts.push('watch');
  if (random.chance(0.8)) parts.push('namespaces', random.pick(['own', 'own', 'own', 'foreign', '', '*', '..']));
  if (random.chance(0.15)) parts.push('namespaces', random.pick(['foreign', 'own', '']));
  if (random.chance(0.9))
    parts.push(random.pick(['secrets', 'secrets', 'configmaps', 'namespaces', 'nodes', 'deployments']));
  if (random.chance(0.6))
    parts.push(random.pick(['open', 'open', 'open', 'hidden', 'foreign', '', '..', 'open%2Fhidden']));
  if (random.chance(0.2)) parts.push(random.pick(['status', 'scale', 'finalize', 'proxy', 'hidden', '']));
  if (random.chance(0.05)) parts.push(random.pick(['hidden', '']));
  const query = ['timeoutSeconds=1'];
  if (random.chance(0.2)) query.push(`watch=${random.pick(['1', 'true', 'x', ''])}`);
  const selectors = ['metadata.name=open', 'metadata.name!=open', 'metadata.name=hidden', 'metadata.namespace=foreign'];
  if (random.chance(0.3)) query.push(`fieldSelector=${encodeURIComponent(random.pick(selectors))}`);
  if (random.chance(0.1)) query.push(`fieldSelector=${encodeURIComponent(random.pick(selectors))}`);
  return `${parts.join('/')}?${query.join('&')}`;
}

const writes = ['POST', 'PUT', 'PATCH', 'DELETE'];

/** Sends random requests as a user. Returns those that leaked a hidden object, and the number of successes. */
async function attempt(user: string): Promise<{ leaks: string[]; successes: number }> {
  const random = new Random(seed);
  const client = new RawClient(await cluster.configFor(user));
  const leaks: string[] = [];
  let [sent, successes] = [0, 0];
  const run = async (): Promise<void> => {
    while (sent++ < requests) {
      const method = random.chance(0.25) ? random.pick(writes) : 'GET';
      const path = randomPath(random);
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
      const body = method === 'GET' ? undefined : method === 'DELETE' ? '{}' : '{"metadata":{"labels":{"a":"b"}}}';
      const { status, body: answer } = await client.send(method, path, { body, headers: { 'content-type': type } });
      if (status < 300) successes++;
      if (answer.includes(secretLabel.hidden)) leaks.push(`${method} ${path}`);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, run));
  client.close();
  return { leaks, successes };
}

test('no path shows or changes objects for which a user has no permission', async () => {
  const hidden = (name: string, namespace?: string) => ({
    metadata: { name, ...(namespace === undefined ? {} : { namespace }), labels: secretLabel },
  });
  await create(namespaces, { metadata: { name: 'own' }, spec: {} });
  const elsewhere: [Resource<KubeObject>, KubeObject][] = [
    [namespaces, { ...hidden('foreign'), spec: {} }],
    [nodes, { ...hidden('hidden'), spec: {} }],
    [secrets, hidden('hidden', 'foreign')],
    [configMaps, hidden('open', 'foreign')],
    [deployments, { ...deployment('hidden'), ...hidden('hidden', 'foreign') }],
  ] as unknown as [Resource<KubeObject>, KubeObject][];
  const stored: KubeObject[] = [];
  for (const [resource, object] of elsewhere) stored.push(await create(resource, object));
  await create(secrets, { metadata: { name: 'open', namespace: 'own' } });
  await create(configMaps, { ...configMap('open'), metadata: { name: 'open', namespace: 'own' } });

  const verbs = ['get', 'list', 'watch'];
  await grant('reader', [{ verbs, apiGroups: [''], resources: ['secrets'], resourceNames: ['open'] }]);
  await create(secrets, hidden('hidden', 'own'));
  const reader = await attempt('reader');
  expect(reader.leaks).toEqual([]);
  expect(reader.successes).toBeGreaterThan(0);
  await cluster.client.resource(secrets).delete('hidden', { namespace: 'own' });

  await grant('chief', [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }]);
  const chief = await attempt('chief');
  expect(chief.leaks).toEqual([]);
  expect(chief.successes).toBeGreaterThan(requests / 30);
  for (const [index, [resource, { metadata }]] of elsewhere.entries()) {
    const { name, namespace } = metadata;
    expect(await cluster.client.resource(resource).get(name, { namespace })).toEqual(stored[index]);
  }
});
