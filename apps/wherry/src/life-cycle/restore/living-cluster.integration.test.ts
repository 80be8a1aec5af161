import { createReadStream, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, nodes } from '@wherry/api';
import type { StoreIdentity } from '@wherry/apimachinery';
import { restoreStore } from '@wherry/store/backup';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { startTestEtcd } from '@wherry/harness/control-plane/etcd-fixture';
import { explainOutage } from '../../checks/cluster/explain-outage.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { writeHost } from '../../host/host.ts';
import { writeKubeconfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { writePrivateFile } from '../../store/read-store.ts';
import { serversInSnapshot } from '../../store/split/known-servers.ts';
import { surveyAndNotify } from '../../store/split/split-notice.ts';
import { runCommand } from '../../testing/run-command.ts';
import { firstControlPlane } from '../create/init.ts';
import { prepareControlPlane } from '../steps/start-control-plane.ts';
import type { SetupContext } from '../steps/start-daemons.ts';
import { recover } from './recover.ts';
import { restoreInPlace } from './restore-in-place.ts';
import { restore } from './restore.ts';

const folder = mkdtempSync(join(tmpdir(), 'wherry-split-'));
const paths = clusterPaths(join(folder, 'home'));
const dataDir = join(paths.state, 'apiserver');
const snapshot = join(folder, 'snapshot');
const other = '127.9.8.2';
const cluster = defaultClusterConfiguration();
/** If a command fails to refuse, this flag ends it before it starts daemons on this machine. */
const kubeletExtraArgs = [{ name: 'no-such-flag', value: '' }];
const created = firstControlPlane({
  nodeName: 'first',
  nodeIp: '127.9.8.1',
  runtimeEndpoint: '',
  cluster,
  kubeletExtraArgs,
});
const host: Host = { ...created, complete: true };
const pem = (name: string): string => readFileSync(join(paths.pki, name), 'utf8');
const identity: StoreIdentity = {
  id: 'a',
  address: other,
  hasLeader: true,
  ageMs: 0,
  members: [{ name: 'second', address: other }],
};
const refusal = `other control planes still run: ${other}.`;
/** A control plane that has joined after the backup. */
let living: TestApiserver;
let endpoint: string;

const withEndpoint = (): Host => ({ ...host, cluster: { ...cluster, controlPlaneEndpoint: endpoint } });
const sources = {
  'the kubeconfig of the kubelet': () =>
    writeKubeconfig(paths, 'kubelet', pem('ca.crt'), [`https://${endpoint}`], { token: 'unused' }),
  'the endpoint of the control plane': () => writeHost(paths, withEndpoint()),
  'an earlier restore': () =>
    writeHost(paths, { ...host, replacedStore: { atMs: 0, servers: [`https://${endpoint}`] } }),
};

async function createOldStore(): Promise<void> {
  const initialCluster = { first: [`https://${host.nodeIp}:2380`], gone: ['https://127.9.8.3:2380'] };
  await restoreStore(() => createReadStream(snapshot), { path: dataDir, initialCluster });
}

beforeAll(async () => {
  const named: Host = { ...created, cluster: { ...cluster, apiServer: { certSANs: [other] } } };
  writeHost(paths, created);
  await prepareControlPlane({ paths, host: named, progress: new Progress() } as SetupContext);
  const tls = { tlsCert: pem('apiserver.crt'), tlsKey: pem('apiserver.key'), clientCa: pem('ca.crt') };
  living = await startTestApiserver({ ...tls, bindAddress: other, storeIdentity: () => identity });
  endpoint = `${other}:${living.server.port}`;
  await using etcd = await startTestEtcd();
  await writePrivateFile(snapshot, (await etcd.store.backup()).chunks);
});
afterAll(async () => {
  await living.close();
  rmSync(folder, { recursive: true });
});
beforeEach(() => {
  rmSync(paths.state, { recursive: true });
  rmSync(join(paths.config, 'kubelet.kubeconfig'), { force: true });
  writeHost(paths, host);
});

test.each(Object.entries(sources))(
  'a restore in place refuses beside a cluster that is known from %s',
  async (_, add) => {
    add();
    await expect(restoreInPlace(snapshot, paths.home)).rejects.toThrow(
      new RegExp(`${refusal}.*recover --from=${other}`),
    );
  },
);

test('a snapshot is not restored to the data directory of a host beside its cluster', async () => {
  writeHost(paths, withEndpoint());
  const run = (path: string) => runCommand(['etcd', 'snapshot', 'restore', snapshot, `--data-dir=${path}`], { folder });
  expect(JSON.stringify(await run(dataDir))).toContain(refusal);
  expect(await run(join(paths.state, 'copy'))).toMatchObject({ code: 0 });
});

test('recover refuses beside a majority whose members the old store does not know', async () => {
  await createOldStore();
  const confirm = () => expect.fail('the owner was asked');
  await expect(recover(paths, withEndpoint(), { home: paths.home, confirm })).rejects.toThrow(
    `recover --from=${other}`,
  );
});

test('a restore on an empty host refuses beside the cluster of the backup, and changes nothing', async () => {
  await createOldStore();
  writeHost(paths, withEndpoint());
  const file = join(folder, 'backup');
  const home = join(folder, 'empty');
  mkdirSync(home);
  await runCommand(['backup', file, `--home=${paths.home}`, '--command-timeout=100ms'], { folder });
  const flags = {
    runtimeEndpoint: `unix://${home}/none`,
    ignorePreflightErrors: [],
    liveRestore: false,
    onFailedVolumes: () => undefined,
    volumes: false,
  };
  await expect(restore({ ...flags, file, home, nodeIp: undefined })).rejects.toThrow(refusal);
  expect(readdirSync(home)).toEqual([]);
});

test('status offers no restore beside a majority, and names the split if the kubelet has another store', async () => {
  writeHost(paths, withEndpoint());
  const survey = await surveyAndNotify(paths, withEndpoint());
  const outage = () => explainOutage(paths, { isServed: false, members: undefined, nodes: [], survey });
  const missing = outage();
  expect(missing).toContain(`recover --from=${other}`);
  expect(missing).not.toContain('restore');
  mkdirSync(paths.kubeletRoot);
  const store = { id: 'b', members: [{ name: 'third', address: '127.9.8.3' }] };
  writeFileSync(join(paths.kubeletRoot, 'cluster-identity.json'), JSON.stringify({ version: 1, store }));
  expect(outage()).toContain('the cluster is split');
});

test('the addresses in a snapshot are those of its apiservers, of cluster-info and of its nodes', async () => {
  await using etcd = await startTestEtcd();
  const storage = etcd.store;
  const { client, server, close } = await startTestApiserver({ storage });
  const addresses = [{ type: 'InternalIP', address: '2001:db8::7' }];
  await client.resource(nodes).create({ metadata: { name: 'n' }, spec: {}, status: { addresses } });
  const data = { kubeconfig: 'clusters:\n- cluster:\n    server: https://api.example:443\n' };
  await client.resource(configMaps).create({ metadata: { name: 'cluster-info', namespace: 'kube-public' }, data });
  const expected = [`192.0.2.1:${server.port}`, '192.0.2.1:6443', 'api.example:443', '[2001:db8::7]:6443'];
  await close();
  expect(await serversInSnapshot((await storage.backup()).chunks)).toEqual(expected.map((name) => `https://${name}`));
});
