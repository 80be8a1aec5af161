import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { createCa, writeKeyPair } from '@wherry/pki';
import { findLostKeys } from '@wherry/pki/cluster-keys';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { clusterPaths } from '../../host/paths.ts';
import { findUnfinishedKeyFiles, writeKeyFiles } from './key-journal.ts';
import { createKeys, ensureExchangeKey, findNewKeys, sealKeys } from './new-keys.ts';
import { type Plan, readPlan, signWith, writePlan } from './plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'wherry-rotation-'));
const old = await createCa('old');
const { publicFiles, privateFiles } = await createKeys(new Date());
const newKey = privateFiles['ca.key']!;
const handover = signWith(old.key, JSON.stringify(publicFiles));
const plan: Plan = { version: 1, publicFiles, handover, former: [], sealed: {}, stage: 1, later: [], state: 'running' };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

async function controlPlane(name: string) {
  const paths = clusterPaths(join(folder, name));
  await writeKeyPair(paths.pki, 'ca', old);
  return paths;
}

test('hosts follow only a plan that their authority and the new one have signed', async () => {
  const { client } = cluster;
  await writePlan(client, plan, newKey);
  expect(await readPlan(client, old.cert)).toEqual(plan);
  expect(await readPlan(client, (await createCa('other')).cert)).toBeUndefined();
  await writePlan(client, { ...plan, stage: 5 }, old.key);
  expect(await readPlan(client, old.cert)).toBeUndefined();
  await writePlan(client, { ...plan, publicFiles: { ...publicFiles, 'sa.pub': 'mine' } }, newKey);
  expect(await readPlan(client, old.cert)).toBeUndefined();
  for (const text of ['{', 'null', '{"version":1}']) {
    await client
      .resource(configMaps)
      .patch('wherry-config', { data: { KeyRotation: text } }, { type: 'merge', namespace: 'kube-system' });
    expect(await readPlan(client, old.cert)).toBeUndefined();
  }
});

test('a command stops if another one has changed the plan', async () => {
  await writePlan(cluster.client, { ...plan, stage: 3 }, newKey);
  await expect(writePlan(cluster.client, { ...plan, stage: 2 }, newKey, plan)).rejects.toThrow('has taken over');
});

test('the old keys are not enough to read the new ones', async () => {
  const [own, stolen] = [await controlPlane('own'), await controlPlane('stolen')];
  const sealed = { a: sealKeys(privateFiles, ensureExchangeKey(own)) };
  expect(findNewKeys(own, 'a', { ...plan, sealed })).toEqual(privateFiles);
  expect(findNewKeys(stolen, 'a', { ...plan, sealed })).toBeUndefined();
});

test('a repair finishes a change that ended between a key and its authority', async () => {
  const paths = await controlPlane('interrupted');
  const obstacle = join(paths.pki, 'sa.key');
  mkdirSync(obstacle);
  expect(() => writeKeyFiles(paths, { 'ca.key': newKey, ...privateFiles, ...publicFiles })).toThrow('sa.key');
  rmSync(obstacle, { recursive: true });
  await findUnfinishedKeyFiles(paths)!.rebuild!(new Date());
  expect(findLostKeys(paths.pki)).toEqual([]);
  expect(readFileSync(join(paths.pki, 'ca.key'), 'utf8')).toBe(newKey);
  expect(findUnfinishedKeyFiles(paths)).toBeUndefined();
});
