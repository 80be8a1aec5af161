import { expect, test } from 'vitest';
import { diagnose, findingsAbout, readSnapshot, type ReadOptions } from './index.ts';

const nowMs = Date.parse('2026-01-01T01:00:00Z');
const creationTimestamp = '2026-01-01T00:00:00Z';

function object(name: string, fields: object, owner?: [kind: string, name: string]) {
  const ownerReferences = owner && [
    { apiVersion: 'apps/v1', kind: owner[0], name: owner[1], uid: owner[1], controller: true },
  ];
  return { metadata: { name, namespace: 'shop', uid: name, creationTimestamp, ownerReferences }, ...fields };
}

function waitingPod(name: string, waiting: object, container: object = {}, owner?: [string, string]) {
  const status = { phase: 'Pending', containerStatuses: [{ name: 'app', restartCount: 0, state: { waiting } }] };
  return object(name, { spec: { nodeName: 'n', containers: [{ name: 'app', ...container }] }, status }, owner);
}

/** Reads a cluster that has these lists, by their plural. Upstream's empty lists can have null as their items. */
function read(lists: Record<string, readonly object[]>, options: Partial<ReadOptions> = {}) {
  const get = (path: string) =>
    Promise.resolve({ metadata: {}, items: lists[/(\w+)\?/.exec(path)?.[1] ?? ''] ?? null });
  return readSnapshot(get, { nowMs, ...options });
}

test('the values of a Secret are in neither the snapshot nor the findings', async () => {
  const message = "couldn't find key pasword in Secret shop/login";
  const secret = {
    metadata: { name: 'login', namespace: 'shop', annotations: { applied: 'hunter2' } },
    data: { password: 'hunter2' },
  };
  const snapshot = await read({
    pods: [waitingPod('p', { reason: 'CreateContainerConfigError', message })],
    secrets: [secret],
  });
  expect(diagnose(snapshot)).toMatchObject([{ cause: expect.stringContaining('Did you mean password?') }]);
  expect(JSON.stringify(snapshot)).not.toContain('hunter2');
});

test('text from the cluster is quoted in a repair', async () => {
  const message = 'configmap "a;b\'$(c)" not found';
  const [found] = diagnose(await read({ pods: [waitingPod('p', { reason: 'CreateContainerConfigError', message })] }));
  expect(found?.repair).toBe("kubectl create configmap 'a;b'\\''$(c)' -n shop");
});

test('a claim that has its volume but not yet the phase Bound is no problem', async () => {
  const claim = object('data', { spec: { volumeName: 'v' }, status: { phase: 'Pending' } });
  const bound = {
    ...claim,
    metadata: { ...claim.metadata, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
  };
  expect(diagnose(await read({ persistentvolumeclaims: [claim] }))).toMatchObject([{ reason: 'NoVolume' }]);
  expect(diagnose(await read({ persistentvolumeclaims: [bound] }))).toEqual([]);
});

test('owners that form a cycle give a chain that ends', async () => {
  const set = (name: string, owner: string) => object(name, { spec: { replicas: 0 } }, ['ReplicaSet', owner]);
  const pods = [waitingPod('p', { reason: 'InvalidImageName' }, { image: 'A' }, ['ReplicaSet', 'a'])];
  const [found] = diagnose(await read({ pods, replicasets: [set('a', 'b'), set('b', 'a')] }));
  expect(found?.chain.map(({ name }) => name)).toEqual(['b', 'a', 'p']);
});

test('a custom resource with the name of a built-in kind is explained by its conditions', async () => {
  const status = { conditions: [{ type: 'Ready', status: 'False', message: 'no revision' }] };
  const custom = { apiVersion: 'example.com/v1', kind: 'Deployment', ...object('web', { status }) };
  const findings = diagnose(await read({}, { objects: [custom] }));
  const about = findingsAbout(findings, { kind: 'Deployment.example.com', name: 'web', namespace: 'shop' });
  expect(about).toMatchObject([{ cause: expect.stringContaining('no revision') }]);
});

test('the nodes are examined once for all replicas that find none', async () => {
  const readsWith = async (replicas: number): Promise<number> => {
    let reads = 0;
    const labels = new Proxy({}, { get: () => void reads++ });
    const node = { metadata: { name: 'n', labels }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
    const fields = { spec: { nodeSelector: { disk: 'ssd' }, containers: [] }, status: { conditions } };
    const pods = Array.from({ length: replicas }, (_, index) => object(`p${index}`, fields, ['ReplicaSet', 'web']));
    const findings = diagnose(
      await read({ nodes: [node], pods, replicasets: [object('web', { spec: { replicas } })] }),
    );
    expect(findings.map(({ reason, affected }) => [reason, affected.length])).toEqual([['NodeSelector', replicas + 1]]);
    return reads;
  };
  expect(await readsWith(100)).toBe(await readsWith(10));
});
