import { join } from 'node:path';
import { configMaps, nodes, type Service, services } from '@wherry/api';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { paste } from '@wherry/harness/shells';
import { beforeEach, expect, test } from 'vitest';
import { runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { addOnFieldManager, recordAddOnChoice } from '../add-on-record.ts';
import { keepAddOnsCurrent } from '../keep-add-ons-current.ts';
import { readManifest } from '../manifest.ts';

const namespace = 'kube-system';

let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  return () => cluster.stop();
});

/** Returns the warnings of the command. */
async function run(args: readonly string[]): Promise<string> {
  const folder = temporaryFolder();
  const kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
  const { code, err } = await runCommand([...args, `--kubeconfig=${kubeconfig}`], { folder });
  expect(code, err).toBe(0);
  return err;
}

async function runPrintedCommand(warning: string): Promise<void> {
  const { calls } = await paste('bash', /kubectl .*/.exec(warning)![0], ['kubectl']);
  await run(calls[0]!.slice(1));
}

const api = () => cluster.client.resource(services);
const enable = (...flags: string[]) => run(['addon', 'enable', 'ingress', '--timeout=0', ...flags]);
const policy = async () => (await api().get('traefik', { namespace })).spec.externalTrafficPolicy;
const addNode = (name: string, spec = {}) => cluster.client.resource(nodes).create({ metadata: { name }, spec });

async function installAsOlderVersion(): Promise<void> {
  const service = readManifest({ name: 'ingress' }).find(({ kind }) => kind === 'Service') as Service;
  delete service.spec.externalTrafficPolicy;
  await api().patch('traefik', service, { type: 'apply', namespace, fieldManager: addOnFieldManager });
  await recordAddOnChoice(cluster.client, 'ingress', true);
}

test('a new installation keeps the addresses of clients, also after an update', async () => {
  for (const name of ['a', 'b']) {
    await addNode(name);
    expect(await enable()).toBe('');
    expect(await policy()).toBe('Local');
  }
});

test('an upgrade keeps the old policy, and warns until its command is run', async () => {
  await installAsOlderVersion();
  const [result] = await keepAddOnsCurrent(cluster.client, { names: ['ingress'] });
  expect(result).toMatchObject({ state: 'updated', messages: [expect.stringContaining("a node's address")] });
  const warning = await enable('--force-conflicts');
  expect(await policy()).toBe('Cluster');
  await runPrintedCommand(warning);
  expect(await enable()).toBe('');
  expect(await policy()).toBe('Local');
});

test('an owner who applies the old policy gets no warning', async () => {
  await installAsOlderVersion();
  const spec = { externalTrafficPolicy: 'Cluster' };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'traefik' }, spec };
  await api().patch('traefik', service, { type: 'apply', namespace, fieldManager: 'owner' });
  expect(await enable()).toBe('');
  expect(await policy()).toBe('Cluster');
});

test('a Service that its owner has changed to ClusterIP can still be upgraded', async () => {
  await installAsOlderVersion();
  await api().patch('traefik', { spec: { type: 'ClusterIP' } }, { type: 'merge', namespace });
  expect(await enable()).toContain('kept .spec.type');
  expect(await policy()).toBeUndefined();
});

test('a new installation warns if a node will not answer, and its command makes all nodes answer', async () => {
  await addNode('plane', { taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] });
  await addNode('worker');
  const warning = await enable();
  expect(warning).toContain('only the nodes that run Traefik');
  await runPrintedCommand(warning);
  expect(await enable()).toBe('');
  expect(await policy()).toBe('Cluster');
});

test('three nodes need a pool of addresses', async () => {
  for (const name of ['a', 'b', 'c']) await addNode(name);
  expect(await enable()).toContain('pool');
  await api().delete('traefik', { namespace });
  const pool = { metadata: { name: 'load-balancer', namespace }, data: { addresses: '192.0.2.19' } };
  await cluster.client.resource(configMaps).create(pool);
  expect(await enable()).toBe('');
});
