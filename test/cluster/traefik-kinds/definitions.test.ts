import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addOnNames, customResourceDefinitions } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../harness/control-plane/simulated-cluster.ts';
import { condaProgram, kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

const name = 'middlewares.traefik.io';
const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
/** Stands in for the definition that Traefik publishes. */
const theirs = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name },
  spec: {
    group: 'traefik.io',
    names: { kind: 'Middleware', listKind: 'MiddlewareList', plural: 'middlewares', singular: 'middleware' },
    scope: 'Namespaced',
    versions: [{ name: 'v1alpha1', served: true, storage: true, schema: { openAPIV3Schema } }],
  },
};

let cluster: Cluster;
let folder: string;
let env: NodeJS.ProcessEnv;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  folder = await mkdtemp(join(tmpdir(), 'wherry-traefik-'));
  env = { KUBECONFIG: await cluster.writeKubeconfig(), HOME: folder };
});
afterEach(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true });
});

const enable = (...flags: string[]) => ok(wherry, ['addon', 'enable', 'ingress', '--timeout=0', ...flags], { env });
const apply = (object: object, ...flags: string[]) =>
  ok(kubectl, ['apply', '-f', '-', ...flags], { env, input: JSON.stringify(object) });
const definitions = () => cluster.client.resource(customResourceDefinitions);
const versions = async () => (await definitions().get(name)).spec.versions;
const middleware = (spec: object) => ({
  apiVersion: 'traefik.io/v1alpha1',
  kind: 'Middleware',
  metadata: { name: 'mine' },
  spec,
});

async function installChart(part: string, ...flags: string[]): Promise<string> {
  const chart = join(folder, 'chart');
  await mkdir(join(chart, part), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: kinds\nversion: 1.0.0\n');
  await writeFile(join(chart, part, 'definition.yaml'), JSON.stringify(theirs));
  return ok(condaProgram('helm'), ['install', 'kinds', chart, ...flags], { env });
}

test.for([
  { way: 'client-side apply', install: () => apply(theirs) },
  { way: 'server-side apply', install: () => apply(theirs, '--server-side') },
  { way: 'the folder crds of a chart', install: () => installChart('crds') },
  { way: 'the templates of a chart', install: () => installChart('templates', '--take-ownership') },
])('a definition from $way replaces ours for good, and the objects stay', async ({ install }) => {
  await enable();
  await apply(middleware({ compress: {} }));
  await install();
  await enable('--force-conflicts');
  expect(await versions()).toEqual(theirs.spec.versions);
  await ok(kubectl, ['get', 'middleware/mine'], { env });
});

test('an earlier definition is kept, the missing ones are added, and all outlive the add-on', async () => {
  await cluster.apply(theirs);
  const before = await definitions().get(name);
  await enable();
  await ok(wherry, ['addon', 'disable', 'ingress'], { env });
  expect(await definitions().get(name)).toEqual(before);
  expect((await definitions().list()).items).toHaveLength(10);
});

test('our definition of another version is updated, unless a user has edited it', async () => {
  const patch = [{ op: 'remove', path: '/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/retry' }];
  await enable();
  const current = await versions();
  await definitions().patch(name, patch, { type: 'json', fieldManager: addOnNames.fieldManager });
  await enable();
  expect(await versions()).toEqual(current);
  await apply(theirs, '--server-side', '--dry-run=server');
  const edited = await definitions().patch(name, patch, { type: 'json', fieldManager: 'me' });
  await enable();
  expect(await versions()).toEqual(edited.spec.versions);
});

test('values that Traefik cannot decode, and misspelled fields, are refused', async () => {
  await enable();
  await expect(apply(middleware({ redirectScheme: { port: 443 } }))).rejects.toThrow('must be of type string');
  await expect(apply(middleware({ rateLimit: { period: 60e9 } }))).rejects.toThrow('spec.rateLimit.period');
  await expect(apply(middleware({ rateLimit: { burst: 1e19 } }))).rejects.toThrow('spec.rateLimit.burst');
  await expect(apply(middleware({ basicauth: {} }))).rejects.toThrow('unknown field "spec.basicauth"');
});
