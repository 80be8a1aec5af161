import { expect, test } from 'vitest';
import { makeCluster } from '../../harness/hosts/cluster.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

test.each([
  { backend: 'wireguard', packets: '-p udp --dport 51871' },
  { backend: 'host-gw', packets: '-s 10.244.0.0/16 -d 10.244.0.0/16' },
])('with $backend, status finds lost large packets, and its remedy works', async ({ backend, packets }) => {
  await using hosts = await startHosts(2);
  await using cluster = await makeCluster(hosts, 1, [`--pod-network-backend=${backend}`]);
  const { first } = cluster;
  const worker = cluster.workers[0]!;
  const expectHealthy = async (): Promise<void> => {
    for (const host of hosts.all)
      await eventually(async () => expect(await host.wherryOk(['doctor'])).toMatch(/pod traffic +ok/));
  };
  await expectHealthy();

  await worker.ok(`iptables -t raw -I PREROUTING -i eth0 ${packets} -m length --length 1381:65535 -j DROP`.split(' '));
  const { stdout } = await first.wherry(['status']);
  expect(stdout).toMatch(/pod traffic +FAIL +large packets .* host2/);
  // With a tunnel, the host that only receives no large packets notices it too.
  if (backend === 'wireguard') expect((await worker.wherry(['status'])).stdout).toContain('kubelet.network-mtu=1280');

  const [, command = ''] = /"wherry (settings set kubelet.network-mtu=\d+)"/.exec(stdout) ?? expect.fail(stdout);
  for (const host of hosts.all) await host.wherryOk(command.split(' '));
  await expectHealthy();
  await expectQuietJournals(hosts.all);
});
