import { leases, loadBalancer } from '@wherry/api';
import { Informer } from '@wherry/client';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { holderOf } from '../../harness/hosts/api-address.ts';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import { restart } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

let hosts: Hosts;
let cluster: Cluster;
let address: string;
beforeAll(async () => {
  hosts = await startHosts(3);
  address = hosts.fabric.address(50);
  cluster = await makeCluster(hosts, 3, [`--control-plane-endpoint=${address}`, '--announce-endpoint']);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

/** Returns a list that receives each node which releases the Lease, instead of letting it expire. */
async function recordReleases(): Promise<unknown[]> {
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

test.each<[string, (host: Host) => Promise<unknown>]>([
  ['a restart of the apiserver', (host) => host.wherryOk(['restart', 'apiserver'])],
  [
    'both daemons stop at once, as in a reboot',
    (host) => Promise.all([restart({ host, name: 'apiserver' }), restart({ host, name: 'kube-proxy' })]),
  ],
  ['a reset', (host) => host.wherryOk(['reset', '--force'])],
])('the address is handed over before %s', async (_, stop) => {
  const released = await recordReleases();
  const holder = await holderOf(address, hosts.all);
  await stop(holder);
  await eventually(() => expect(released).toContain(holder.name));
  await eventually(() => hosts.outside.ok(['curl', '-sfk', '--max-time', '5', `https://${address}:6443/readyz`]));
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));
