import { configMaps, jobs } from 'wherry/api';
import { RestClient } from 'wherry/client';
import { connectionReset, startCluster, type Cluster } from 'wherry';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createBackup, createBackupOnce, label, runOperator, type Create } from './backup-operator.ts';

const namespace = 'default';
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster();
}, 30_000);
afterAll(() => cluster.stop());

/** Runs the operator for two days. @returns the number of backups */
async function backupsOf(name: string, create: Create, losesAnswer = false): Promise<number> {
  await using client = new RestClient(await cluster.clientConfig(name, ['system:masters']));
  const stop = new AbortController();
  const operator = runOperator(client, create, stop.signal, cluster.clock);
  using _fault = losesAnswer
    ? cluster.faults.inject({ verb: 'create', kind: 'Job', client: name, times: 1 }, connectionReset())
    : undefined;
  await cluster.client.resource(configMaps).create({ metadata: { name, namespace, labels: { [label]: name } } });
  await cluster.waitFor(configMaps, { name, namespace }, (plan) => plan?.data?.['day'] !== undefined);
  await cluster.clock.advance('1d');
  stop.abort();
  await operator;
  const { items } = await cluster.client.resource(jobs).list({ namespace, labelSelector: `${label}=${name}` });
  await cluster.client.resource(configMaps).delete(name, { namespace });
  return items.length;
}

test('there is a backup for every day', async () => {
  expect(await backupsOf('plain', createBackup)).toBe(2);
});

test('a lost answer shows the bug: one backup too many', async () => {
  expect(await backupsOf('careless', createBackup, true)).toBe(3);
});

test('with the day in the name, a lost answer does no harm', async () => {
  expect(await backupsOf('careful', createBackupOnce, true)).toBe(2);
});
