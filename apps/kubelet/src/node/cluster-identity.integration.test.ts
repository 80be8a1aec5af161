import { randomUUID } from 'node:crypto';
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { namespaces, nodes, pods, services } from '@wherry/api';
import type { StoreIdentity } from '@wherry/apimachinery';
import { runProgram } from '@wherry/basics';
import { type AskOtherServers, RestClient, type ServerReader } from '@wherry/client';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { copyClusterUid, startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import type { RuntimeStatus } from '../runtime/container-runtime.ts';
import { ClusterIdentity } from './cluster-identity.ts';

let own: TestApiserver;
let other: TestApiserver;
let rootDir: string;
let nodeName: string;
let sandboxes: string[];

beforeAll(async () => {
  [own, other] = await Promise.all([startTestApiserver(), startTestApiserver()]);
});
afterAll(() => Promise.all([own.close(), other.close()]));
beforeEach(async () => {
  rootDir = await mkdtemp(join(tmpdir(), "the kubelet's-"));
  nodeName = randomUUID();
  sandboxes = [];
  return () => rm(rootDir, { recursive: true });
});

/** @param hidesNamespace whether kubelets may not read kube-system, as with upstream's apiserver */
async function startKubelet(apiservers: TestApiserver[], hidesNamespace = false) {
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const runtime = {
    list: async () => sandboxes.map((id) => ({ id, isSandbox: true, state: 'running' as const })),
    status: async (uid: string) => ({ kind: 'sandbox', pod: { uid }, sandbox: { createdAtMs: 0 } }) as RuntimeStatus,
  };
  const servers = apiservers.map(({ server }) => server.url);
  const identity = await ClusterIdentity.open({
    rootDir,
    nodeName,
    runtime,
    log,
    hasSeveralServers: servers.length > 1,
  });
  const verifyServer = (get: ServerReader, server: string, askOthers: AskOtherServers) =>
    identity.verify(
      (path, query) => get(path, hidesNamespace && path.endsWith('/namespaces') ? {} : query),
      server,
      askOthers,
    );
  const config = await own.configFor(`system:node:${nodeName}`, ['system:nodes']);
  const client = new RestClient({ ...config, servers }, { verifyServer });
  onTestFinished(() => client.close());
  const connect = () =>
    client
      .resource(services)
      .list()
      .then(
        () => 'accepted',
        (error: Error) => error.message,
      );
  const reconnectTo = ({ server }: TestApiserver) => {
    client.useCertificate({ cert: config.cert!, key: config.key! });
    client.useServers([server.url]);
    return connect();
  };
  const noteWrite = () => identity.noteWrite((path, query) => client.request({ method: 'GET', path, query }));
  return { identity, client, log, reconnectTo, noteWrite, outcome: await connect() };
}

async function addLocalPod(uid: string = randomUUID(), time = new Date()): Promise<void> {
  await mkdir(join(rootDir, 'pods', uid), { recursive: true });
  await utimes(join(rootDir, 'pods', uid), time, time);
}

const createNode = ({ client }: TestApiserver) =>
  client.resource(nodes).create({ metadata: { name: nodeName }, spec: {} });
const refused = 'belongs to another cluster';

describe.each([
  ['shows', false],
  ['hides', true],
])('with an apiserver that %s kube-system', (_, hides) => {
  test('a running kubelet refuses another cluster, logs that once, and returns to its own', async () => {
    const { identity, log, reconnectTo } = await startKubelet([own], hides);
    expect(await reconnectTo(other)).toContain(refused);
    expect(await reconnectTo(other)).toContain(refused);
    expect(identity.problem).toContain(`${other.server.url} serves another cluster`);
    expect(log.error).toHaveBeenCalledOnce();
    expect(await reconnectTo(own)).toBe('accepted');
    expect(identity.problem).toBeUndefined();
  });

  test('a kubelet with pods starts in another cluster only after the printed command', async () => {
    await startKubelet([own], hides);
    await addLocalPod();
    const { identity, outcome } = await startKubelet([other], hides);
    expect(outcome).toContain(refused);
    expect((await startKubelet([own], hides)).outcome).toBe('accepted');
    await runProgram('sh', ['-c', /echo .*/.exec(identity.problem!)![0]]);
    expect((await startKubelet([other], hides)).outcome).toBe('accepted');
  });

  test('a kubelet passes over the server of another cluster, also for the list of servers', async () => {
    await startKubelet([own], hides);
    const { client, identity } = await startKubelet([other, own], hides);
    expect(await client.trustedServers(new AbortController().signal)).toEqual([own.server.url]);
    expect(identity.problem).toBeUndefined();
  });

  test('a kubelet with only static pods starts in the cluster of its only server', async () => {
    await startKubelet([own], hides);
    await addLocalPod('0123456789abcdef'.repeat(2));
    expect((await startKubelet([other], hides)).outcome).toBe('accepted');
  });

  test('a kubelet recognizes its cluster at an apiserver of the other kind', async () => {
    await startKubelet([own], hides);
    await addLocalPod();
    expect((await startKubelet([own], !hides)).outcome).toBe('accepted');
  });
});

describe('without a record', () => {
  test('a kubelet belongs to the cluster that has one of its pods', async () => {
    const spec = { nodeName, containers: [{ name: 'app', image: 'app' }] };
    const pod = await own.client.resource(pods).create({ metadata: { name: 'web', namespace: 'default' }, spec });
    sandboxes = [pod.metadata.uid!];
    expect((await startKubelet([other])).outcome).toContain(refused);
    expect((await startKubelet([own])).outcome).toBe('accepted');
  });

  test('a kubelet whose pods were deleted belongs to the cluster that had its Node before them', async () => {
    await createNode(own);
    await addLocalPod();
    expect((await startKubelet([other])).outcome).toContain(refused);
    expect((await startKubelet([own])).outcome).toBe('accepted');
  });

  test('a Node that is newer than all pods is no evidence', async () => {
    await addLocalPod(randomUUID(), new Date(Date.now() - 60_000));
    await createNode(other);
    expect((await startKubelet([other])).outcome).toContain(refused);
  });
});

test('a kubelet may list no other namespace than kube-system', async () => {
  const api = (await startKubelet([own])).client.resource(namespaces);
  expect((await api.list({ fieldSelector: 'metadata.name=kube-system' })).items).toHaveLength(1);
  for (const fieldSelector of [undefined, 'metadata.name=default', 'metadata.name!=kube-system'])
    await expect(api.list({ fieldSelector })).rejects.toMatchObject({ code: 403 });
});

describe('with two stores of one cluster', () => {
  const storeOn = (id: string, addresses: string[]): StoreIdentity => {
    const members = addresses.map((address) => ({ name: address, address }));
    return { id, address: addresses[0]!, members, hasLeader: true, ageMs: 3_600_000 };
  };
  const split = 'belongs to another store';
  let original: TestApiserver;
  let restored: TestApiserver;
  let originalStore: StoreIdentity;
  let restoredStore: StoreIdentity;

  beforeAll(async () => {
    original = await startTestApiserver({ storeIdentity: () => originalStore });
    restored = await startTestApiserver({ storeIdentity: () => restoredStore });
    await copyClusterUid(original, restored);
    return () => Promise.all([original.close(), restored.close()]);
  });
  beforeEach(() => {
    originalStore = storeOn('a', ['two', 'one', 'three']);
    restoredStore = storeOn('b', ['one']);
  });

  const serverAfterStart = async (): Promise<string[]> =>
    (await startKubelet([restored, original])).client.trustedServers(new AbortController().signal);

  test('a kubelet that restarts stays with its store while that has a leader', async () => {
    await startKubelet([original]);
    expect(await serverAfterStart()).toEqual([original.server.url]);
    originalStore = { ...originalStore, hasLeader: false };
    expect(await serverAfterStart()).toEqual([restored.server.url]);
  });

  test('a kubelet refuses a store that ran beside its own, until a new member answers', async () => {
    const { identity, reconnectTo, noteWrite } = await startKubelet([original]);
    await noteWrite();
    expect(await reconnectTo(restored)).toContain(split);
    expect(identity.problem).toContain('the cluster is split');
    expect((await startKubelet([restored])).outcome).toContain(split);
    restoredStore = { ...storeOn('b', ['two', 'one']), ageMs: 0 };
    expect(await reconnectTo(restored)).toBe('accepted');
    expect(identity.problem).toBeUndefined();
  });

  test('a kubelet follows a restore, and refuses the old store if that returns', async () => {
    await (await startKubelet([original])).noteWrite();
    restoredStore = { ...restoredStore, ageMs: 0 };
    const { noteWrite, outcome } = await startKubelet([restored]);
    expect(outcome).toBe('accepted');
    await noteWrite();
    expect((await startKubelet([original])).outcome).toContain(split);
  });

  test('a kubelet follows a store that has replaced its own on the same hosts', async () => {
    await (await startKubelet([restored])).noteWrite();
    originalStore = storeOn('a', ['one']);
    expect((await startKubelet([original])).outcome).toBe('accepted');
  });

  test('a kubelet learns of members that join later, and refuses a restore from before them', async () => {
    originalStore = storeOn('a', ['one']);
    const { noteWrite } = await startKubelet([original]);
    originalStore = storeOn('a', ['one', 'two', 'three']);
    await noteWrite();
    expect((await startKubelet([restored])).outcome).toContain(split);
  });

  test('a write is recorded even if the members cannot be read', async () => {
    const { identity } = await startKubelet([original]);
    await identity.noteWrite(() => Promise.reject(new Error('connection reset')));
    expect((await startKubelet([restored])).outcome).toContain(split);
  });

  test('a kubelet with the record of an older version chooses the store that has its pods', async () => {
    const { uid } = (await original.client.resource(namespaces).get('kube-system')).metadata;
    await writeFile(join(rootDir, 'cluster-identity.json'), JSON.stringify({ version: 1, uid }));
    const spec = { nodeName, containers: [{ name: 'app', image: 'app' }] };
    const pod = await original.client.resource(pods).create({ metadata: { name: 'web', namespace: 'default' }, spec });
    await addLocalPod(pod.metadata.uid);
    expect(await serverAfterStart()).toEqual([original.server.url]);
  });

  test('anonymous clients do not see the members of the store', async () => {
    await using client = new RestClient({ servers: [original.server.url], ca: original.config.ca });
    expect(await client.request({ method: 'GET', path: '/version?store=true' })).not.toHaveProperty('store');
  });
});
