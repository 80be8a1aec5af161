// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps, daemonSets, services } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinHost } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { Probe } from '../../harness/hosts/load.ts';
import { controlPort, type Peer, peerSpec } from '../../harness/hosts/peers.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';

/** Three control planes and a worker with the default settings. Each host has a pod of the Service `web`. */
const namespace = 'default';
const labels = { app: 'web' };
/** With one of two endpoints lost, this many answers in a row are no coincidence. */
const steadyAnswers = 15;
/** host1 has created the cluster, and host4 is the worker. */
const lostHosts = isSoak ? ['host1', 'host2', 'host3', 'host4'] : ['host1', 'host4'];
let hosts: Hosts;
let cluster: Cluster;
let planes: Host[];
let worker: Host;

const apiAddress = (): string => hosts.fabric.address(50);
const balancerAddress = (): string => hosts.fabric.address(51);
const members = (): Host[] => [...planes, worker];
const kubectl = (line: string): Promise<string> =>
  hosts.outside.kubectl([`--kubeconfig=${planes[0]!.adminKubeconfig}`, '--request-timeout=3s', ...line.split(' ')]);

beforeAll(async () => {
  hosts = await startHosts(7);
  planes = hosts.all.slice(0, 3);
  worker = hosts.all[3]!;
  const first = planes[0]!;
  await first.wherryOk(['init', ...first.flags, `--control-plane-endpoint=${apiAddress()}`, '--announce-endpoint']);
  // The worker joins first, so its kubeconfigs have only one apiserver.
  await joinHost(first, worker, 'worker');
  for (const host of planes.slice(1)) await joinHost(first, host, 'control-plane');
  await loadPeerImage(hosts.all);
  // The client of this cluster tries all hosts, so it also finds the later control planes.
  cluster = new Cluster(hosts, hosts.all.length);
  await createService();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

test.each(lostHosts)('the cluster goes on while %s has no power', async (name) => {
  const lost = cluster.host(name);
  const pod = await podOn(lost === worker ? planes[0]! : worker);
  const outside = await cluster.agent(hosts.outside);
  await using stack = new AsyncDisposableStack();
  const probes = Object.entries({
    'DNS and Service': () => pod.http('http://web/', 2_000),
    'load balancer': () => outside.http(`http://${balancerAddress()}/`, 2_000),
    'API address': () => kubectl('get --raw /api/v1/namespaces/default'),
    metrics: async () => expect(await kubectl('get --raw /apis/metrics.k8s.io/v1beta1/nodes')).toContain('"cpu"'),
  }).map(([what, ask]) => ({ what, probe: stack.use(new Probe(ask).start()) }));
  for (const { what, probe } of probes) await eventually(what, () => probe.answersInRow > 0);

  // Without the cut, the kernel of the host would close its connections.
  await lost.cutOff();
  const lostMs = performance.now();
  await lost.powerOff();
  await cluster.forgetAgent(lost);
  await eventually(async () => expect(await kubectl(`get node ${name}`)).toContain('NotReady'));
  for (const { what, probe } of probes) await eventually(what, () => probe.answersInRow >= steadyAnswers);
  for (const { what, probe } of probes) console.log(`without ${name}, ${what}: ${probe.describeSince(lostMs)}`);
  await stack.disposeAsync();

  await lost.reboot();
  await allIsWell([lost]);
  await eventually('DNS runs on two hosts', async () => {
    const servers = await cluster.ready('kube-system', 'k8s-app=kube-dns', 2);
    return new Set(servers.map(({ spec }) => spec.nodeName)).size === 2;
  });
});

test('the control planes are replaced one by one', async () => {
  for (const spare of hosts.all.slice(4)) {
    const old = planes.shift()!;
    await joinHost(planes[0]!, spare, 'control-plane');
    planes.push(spare);
    await old.wherryOk(['reset', '--yes']);
    await old.powerOff();
    await eventually(() => kubectl(`delete node ${old.name} --ignore-not-found`));
  }
  await allIsWell(members());
});

test('the worker has its Services after a reboot, even without the announced address', async () => {
  for (const file of ['kubelet.kubeconfig', 'state/kube-proxy/apiservers.json'])
    await eventually(() => expect(readFileSync(join(worker.home, file), 'utf8')).toContain(planes[0]!.address));
  await cluster.forgetAgent(worker);
  await worker.reboot(() => worker.ok(['ip', 'route', 'add', 'unreachable', apiAddress()]));
  await worker.startServices();
  await eventually(async () => (await podOn(worker)).http('http://web/', 2_000));
  await worker.ok(['ip', 'route', 'delete', 'unreachable', apiAddress()]);
});

test('a worker that has missed the replacement finds the cluster at the announced address', async () => {
  await cluster.forgetAgent(worker);
  await worker.reboot(async () => {
    const files = ['kubelet.kubeconfig', 'state/kube-proxy/apiservers.json'].map((file) => join(worker.home, file));
    await worker.ok(['sed', '-i', `s#https://[0-9.]*#https://${cluster.first.address}#`, ...files]);
  });
  await worker.startServices();
  await eventually(async () => (await podOn(worker)).http('http://web/', 2_000));
  await allIsWell([worker]);
});

// Outside the soak, the suite keys-hosts covers the rotation.
test.runIf(isSoak)('a rotation of the keys runs to its end', async () => {
  const pod = await podOn(worker);
  const livez = ['curl', '-sfk', '--max-time', '2', `https://${apiAddress()}:6443/livez`];
  const startMs = performance.now();
  await using service = new Probe(() => pod.http('http://web/', 2_000)).start();
  await using api = new Probe(() => hosts.outside.ok(livez)).start();
  expect(await planes[0]!.wherryOk(['certs', 'rotate'], { timeoutMs: 1_200_000 })).toContain(
    'The cluster has new keys',
  );
  console.log(`during the rotation, DNS and Service: ${service.describeSince(startMs)}`);
  console.log(`during the rotation, API address: ${api.describeSince(startMs)}`);
  await eventually(() => service.answersInRow > 0);
  await allIsWell(members());
});

test('no error keeps repeating in the journals', () => expectQuietJournals(members()));

async function createService(): Promise<void> {
  const { client } = cluster;
  const spec = {
    ...peerSpec(),
    tolerations: [{ operator: 'Exists' }],
    automountServiceAccountToken: false,
    // The kubelet needs several rights of its unit for this volume.
    securityContext: { fsGroup: 1234 },
    volumes: [{ name: 'memory', emptyDir: { medium: 'Memory' } }],
  };
  spec.containers[0]!.volumeMounts = [{ name: 'memory', mountPath: '/memory' }];
  await client.resource(daemonSets).create({
    metadata: { name: 'web', namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await client.resource(configMaps).create({
    metadata: { name: 'load-balancer', namespace: 'kube-system' },
    data: { addresses: `${balancerAddress()}/32` },
  });
  await client.resource(services).create({
    metadata: { name: 'web', namespace },
    spec: { type: 'LoadBalancer', selector: labels, ports: [{ port: 80, targetPort: controlPort }] },
  });
}

async function podOn({ name }: Host): Promise<Peer> {
  const all = await cluster.ready(namespace, 'app=web', members().length);
  return cluster.peer(all.find(({ spec }) => spec.nodeName === name)!);
}
