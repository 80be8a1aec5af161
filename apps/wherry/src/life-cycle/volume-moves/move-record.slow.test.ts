import { randomUUID } from 'node:crypto';
import { isHeldByMove, localPathAffinity, persistentVolumes, staleNodesOf, volumeMoveOf } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readClusterObjects } from './cluster-objects.ts';
import { MoveRecord } from './move-record.ts';

const node = (name: string) => ({ metadata: { name }, spec: {} });
let cluster: TestApiserver;

beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

function createVolume() {
  const uid = randomUUID();
  const annotations = {
    'pv.kubernetes.io/provisioned-by': 'wherry.io/local-path',
    'volume.kubernetes.io/selected-node': 'a',
  };
  return cluster.client.resource(persistentVolumes).create({
    metadata: { name: `pvc-${uid}`, labels: { kept: 'yes' }, annotations },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      claimRef: { namespace: 'default', name: uid, uid },
      hostPath: { path: `/data/pvc-${uid}` },
      nodeAffinity: localPathAffinity(node('a')),
      persistentVolumeReclaimPolicy: 'Delete',
    },
  });
}

async function find(name: string) {
  return (await readClusterObjects(cluster.client)).volumes.find(({ metadata }) => metadata.name === name)!;
}

async function open(name: string, client = cluster.client): Promise<MoveRecord> {
  return new MoveRecord(client, await find(name), { to: 'b', isRestore: false });
}

async function finish(record: MoveRecord): Promise<void> {
  await record.acquire();
  if (record.move.step !== 'finishing') {
    await record.goTo('switching');
    await record.switchTo(node('b'));
  }
  await record.close();
}

test.for([1, 2, 3, 4, 5, 6, 7, 8])('a second run ends a move whose command died after write %i', async (writes) => {
  const { metadata, spec } = await createVolume();
  await using dying = new RestClient(cluster.client.config);
  let left = writes;
  dying.request = (request) =>
    request.method !== 'GET' && left-- === 0 ? Promise.reject(new Error('killed')) : cluster.client.request(request);
  await expect(finish(await open(metadata.name, dying))).rejects.toThrow('killed');
  expect((await find(metadata.name)).spec.persistentVolumeReclaimPolicy).toBe('Retain');

  await finish(await open(metadata.name));
  const { items } = await cluster.client.resource(persistentVolumes).list();
  const [moved, ...others] = items.filter((one) => one.metadata.name.startsWith(metadata.name));
  expect(others).toEqual([]);
  expect(moved!.spec).toEqual({ ...spec, nodeAffinity: localPathAffinity(node('b')) });
  expect(moved!.metadata).toMatchObject({ labels: metadata.labels, finalizers: metadata.finalizers });
  expect(volumeMoveOf(moved!)).toBeUndefined();
  expect(staleNodesOf(moved!)).toEqual(['a']);
});

test('only one of two commands begins a move', async () => {
  const { name } = (await createVolume()).metadata;
  const records = [await open(name), await open(name)];
  const results = await Promise.allSettled(records.map((record) => record.acquire()));
  expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
});

test('a run cannot switch after another one has taken the move back', async () => {
  const { name } = (await createVolume()).metadata;
  const first = await open(name);
  await first.acquire();
  await first.goTo('switching');
  expect(isHeldByMove(await find(name))).toBe(true);
  const second = await open(name);
  await second.acquire();
  await second.goBack();
  await expect(first.switchTo(node('b'))).rejects.toThrow('another command is moving');
  expect(isHeldByMove(await find(name))).toBe(false);
  expect(staleNodesOf(await find(name))).toEqual(['b']);
});
