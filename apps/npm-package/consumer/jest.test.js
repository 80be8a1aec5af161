// Jest runs this file without any configuration.
const { join } = require('node:path');
const { conflict, startCluster } = require('wherry');
const { configMaps, deployments, isConflict } = require('wherry/api');
const { RestClient } = require('wherry/client');

const namespace = 'default';
let cluster;

beforeAll(async () => {
  cluster = await startCluster({ nodes: { count: 2, pods: () => ({ startMs: 1 }) } });
}, 60_000);
afterAll(() => cluster.stop());

test('a Deployment from a file becomes ready', async () => {
  await cluster.apply(join(__dirname, 'web.yaml'));
  const web = await cluster.waitFor(
    deployments,
    { name: 'web', namespace },
    async (found) => found?.status?.readyReplicas === 2,
  );
  expect(web.spec.selector).toEqual({ matchLabels: { app: 'web' } });
}, 60_000);

test('objects and errors pass between the test and the cluster', async () => {
  await cluster.apply([{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { b: 'c' } }]);
  const client = new RestClient(cluster.config);
  cluster.faults.inject({ verb: ['update'], kind: 'ConfigMap' }, conflict());
  const update = client.resource(configMaps).update({ metadata: { name: 'a', namespace } });
  await expect(update).rejects.toThrow('the object has been modified');
  expect(await update.catch(isConflict)).toBe(true);
  client.close();
}, 60_000);
