// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { leases, loadBalancer, type Pod, pods } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { Informer } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { holderOf } from '../../harness/hosts/api-address.ts';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import { pidOf, restart } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerPod } from '../../harness/hosts/peers.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

const withIpv6 = ['--pod-network-cidr=fd00:10:244::/56', '--service-cidr=fd00:10:96::/112', '--proxy-mode=nftables'];
const announce = (address: string): string[] => [`--control-plane-endpoint=${address}`, '--announce-endpoint'];

function serverPod(name: string): Pod {
  const pod = peerPod({ name, serve: ['tcp:80'] });
  pod.spec.containers[0]!.env = [{ name: 'LISTEN', value: '::' }];
  return pod;
}

/** Returns a list that receives each node which releases the Lease, instead of letting it expire. */
async function recordReleases(cluster: Cluster): Promise<unknown[]> {
  const released: unknown[] = [];
  const informer = new Informer(cluster.client, leases, { namespace: loadBalancer.apiLeaseNamespace });
  informer.addHandler({
    onUpdate(old, lease) {
      if (!lease.spec.holderIdentity) released.push(old.spec.holderIdentity);
    },
  });
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return running;
  });
  await informer.waitForSync(stop.signal);
  return released;
}

// Each cluster also has a worker. The tests build on each other.
describe.each([
  { planes: 3, family: 4, flags: [] },
  { planes: 1, family: 6, flags: withIpv6 },
] as const)('control planes: $planes, IP family: $family', ({ planes, family, flags }) => {
  let hosts: Hosts;
  let untouched: Traces[];
  let cluster: Cluster;
  let address: string;
  const kubectl = (...args: string[]) =>
    hosts.outside.kubectl([`--kubeconfig=${cluster.first.adminKubeconfig}`, '--request-timeout=10s', ...args]);
  const others = (host: Host) => cluster.controlPlanes.filter((other) => other !== host);

  beforeAll(async () => {
    hosts = await startHosts(planes + 1, { families: [family] });
    address = hosts.fabric.address(50);
    untouched = await Promise.all(hosts.all.map(tracesOf));
  });
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await hosts?.[Symbol.asyncDispose]();
  });

  test('init refuses an address that is in use or in another network, and changes nothing', async () => {
    const host = hosts.all[0]!;
    const init = (endpoint: string) => host.wherryFails(['init', ...host.flags, ...flags, ...announce(endpoint)]);
    await hosts.outside.ok([
      family === 4 ? 'iptables' : 'ip6tables',
      '-A',
      'INPUT',
      '-p',
      'tcp',
      '--syn',
      '-j',
      'DROP',
    ]);
    expect(await init(hosts.outside.address)).toContain('is in use by the machine with the hardware address 02:57:');
    expect(await init(host.address)).toContain('is in use by this host');
    expect(await init(family === 4 ? '198.19.250.1' : 'fd19:250::1')).toContain('this host cannot announce');
    expect(await tracesOf(host)).toEqual(untouched[0]);
  });

  test('hosts join through the address, and kubectl uses it, but no daemon does', async () => {
    cluster = await makeCluster(hosts, planes, [...flags, ...announce(address)]);
    const endpoint = joinHostPort(address, 6443);
    expect(await cluster.first.wherryOk(['token', 'create', '--print-join-command'])).toContain(endpoint);
    expect(await eventually(() => kubectl('cluster-info'))).toContain(`https://${endpoint}`);
    expect(await kubectl('get', 'configmap', '-n', 'kube-public', 'cluster-info', '-oyaml')).not.toContain(endpoint);
    for (const host of hosts.all)
      for (const name of [
        'kubelet',
        'kube-proxy',
        ...(cluster.workers.includes(host) ? [] : ['scheduler', 'controller-manager']),
      ])
        expect(readFileSync(join(host.home, `${name}.kubeconfig`), 'utf8')).not.toContain(endpoint);
    await eventually(() => cluster.first.wherryOk(['status']));
  });

  test('only the port of the API answers, and no Service can take it', async () => {
    await cluster.client.resource(pods).create(serverPod('web'));
    await eventually(() =>
      kubectl('expose', 'pod', 'web', '--type=NodePort', '--port=6443', '--target-port=80', `--external-ip=${address}`),
    );
    const nodePort = Number(await eventually(() => kubectl('get', 'service', 'web', '-o=jsonpath={..nodePort}')));
    const outside = await cluster.agent(hosts.outside);
    for (const host of cluster.controlPlanes) await eventually(() => outside.ask('tcp', host.address, nodePort));
    for (const port of [nodePort, 10_250, 10_256])
      await eventually(() => expect(outside.ask('tcp', address, port)).rejects.toThrow('ECONNREFUSED'));
    await eventually(() => kubectl('get', 'nodes'));
  });

  test('the pool of load balancers skips the address', async () => {
    const next = hosts.fabric.address(51);
    await eventually(() =>
      kubectl(
        '-n',
        'kube-system',
        'create',
        'configmap',
        'load-balancer',
        `--from-literal=addresses=${address}-${next}`,
      ),
    );
    await eventually(() => kubectl('expose', 'pod', 'web', '--name=balanced', '--type=LoadBalancer', '--port=80'));
    const outside = await cluster.agent(hosts.outside);
    await eventually(() => outside.ask('tcp', next, 80));
  });

  if (planes > 1) {
    test('the address leaves a host whose apiserver hangs', async () => {
      const holder = await holderOf(address, hosts.all);
      process.kill(await pidOf({ host: holder, name: 'apiserver' }), 'SIGSTOP');
      await holderOf(address, others(holder));
      expect(await holderOf(address, hosts.all)).not.toBe(holder);
      await eventually(() => kubectl('get', 'nodes'));
      process.kill(await pidOf({ host: holder, name: 'apiserver' }), 'SIGKILL');
      await eventually(() => holder.wherryOk(['status']));
    });

    test('stock kubectl keeps working when the host with the address loses power', async () => {
      const holder = await holderOf(address, hosts.all);
      await holder.cutOff();
      await holder.powerOff();
      await eventually(() => kubectl('label', 'pod', 'web', 'written=afterwards', '--overwrite'));
      await holderOf(address, others(holder));
      await holder.reboot();
      await eventually(() => holder.wherryOk(['status']));
      await holderOf(address, hosts.all);
    });

    test.each<[string, (host: Host) => Promise<unknown>]>([
      ['a restart of the apiserver', (host) => host.wherryOk(['restart', 'apiserver'])],
      [
        'both daemons stop at once, as in a reboot',
        (host) => Promise.all([restart({ host, name: 'apiserver' }), restart({ host, name: 'kube-proxy' })]),
      ],
      ['a reset', (host) => host.wherryOk(['reset', '--force'])],
    ])('the address is handed over before %s', async (_, stop) => {
      const released = await recordReleases(cluster);
      const holder = await holderOf(address, hosts.all);
      await stop(holder);
      await eventually(() => expect(released).toContain(holder.name));
      await eventually(() => hosts.outside.ok(['curl', '-sfk', '--max-time', '5', `https://${address}:6443/readyz`]));
    });
  } else {
    test('without the address, pods start and commands work, and doctor reports it', async () => {
      const { first } = cluster;
      process.kill(await pidOf({ host: first, name: 'kube-proxy' }), 'SIGSTOP');
      await eventually(async () =>
        expect(await first.wherryFails(['doctor'])).toContain('start kube-proxy on a control'),
      );
      await cluster.client.resource(pods).create(serverPod('later'));
      await cluster.readyPod('default', 'later');
      await first.wherryOk(['token', 'list']);
      await first.wherryOk(['restart', 'kube-proxy']);
      await eventually(() => kubectl('get', 'nodes'));
    });

    test('a backup is restored on another host only when the address is free', async () => {
      const [file, worker] = [join(hosts.folder, 'cluster.backup'), cluster.workers[0]!];
      const restore = ['restore', file, `--container-runtime-endpoint=${worker.runtimeEndpoint}`];
      await cluster.first.wherryOk(['backup', file]);
      await worker.wherryOk(['reset', '--force']);
      expect(await worker.wherryFails(restore)).toContain('other control planes still run');
      await cluster.first.reboot(async () => undefined);
      await worker.wherryOk(restore);
      await eventually(() => kubectl('get', 'service', 'web'));
    });
  }

  test('no error keeps repeating in the journals', () => expectQuietJournals(planes > 1 ? hosts.all : cluster.workers));

  test('the address is gone after a reset', async () => {
    await cluster[Symbol.asyncDispose]();
    for (const host of hosts.all.toReversed()) await host.wherryOk(['reset', '--force']);
    for (const host of hosts.all)
      await eventually(async () => expect(JSON.stringify(await tracesOf(host))).not.toContain(address));
  });
});
