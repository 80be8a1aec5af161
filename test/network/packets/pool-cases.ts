import { leases, type Service, services } from '@wherry/api';
import { beforeAll, expect, test } from 'vitest';
import { type NodeName, nodeNames } from '../../harness/network/machines.ts';
import { inDefault } from '../../harness/network/proxy-cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { at, atNodePort, leaseNamespace, type PacketCluster } from './cluster.ts';
import { expectOutcomes } from './outcomes.ts';
import { hostPort } from './traffic.ts';

/** A Service with an address from the pool, on the local network. */
class PoolAddress {
  readonly address: string;
  service!: Service;
  readonly #cluster: PacketCluster;

  constructor(cluster: PacketCluster) {
    this.#cluster = cluster;
    this.address = cluster.plan.lan(200);
  }

  async create(): Promise<void> {
    // Real hosts have duplicate address detection.
    for (const name of this.#cluster.plan.family === 6 ? nodeNames : [])
      this.#cluster.machines.get(name).sysctl('ipv6.conf.eth0.accept_dad=1');
    this.service = await this.#cluster.addService({
      annotations: { 'wherry.io/load-balancer-addresses': 'pool' },
      spec: { type: 'LoadBalancer' },
      ingress: [{ ip: this.address, ipMode: 'VIP' }],
      endpoints: ['pod11'],
    });
  }

  /** Returns the nodes that have the address on their interface. */
  holders(): NodeName[] {
    return nodeNames.filter((name) =>
      this.#cluster.machines.get(name).run('ip', 'address', 'show', 'dev', 'eth0').includes(` ${this.address}/`),
    );
  }

  async leaseHolders(): Promise<(string | undefined)[]> {
    const { items } = await this.#cluster.resource(leases).list({ namespace: leaseNamespace });
    return items.map(({ spec }) => spec.holderIdentity);
  }

  async setTrafficPolicy(externalTrafficPolicy: string): Promise<void> {
    await this.#cluster
      .resource(services)
      .patch(this.service.metadata.name, { spec: { externalTrafficPolicy } }, { type: 'merge', ...inDefault });
  }
}

export function poolCases(cluster: PacketCluster): void {
  const pool = new PoolAddress(cluster);
  const { address } = pool;
  beforeAll(() => pool.create());

  test('can be reached from everywhere, and exactly one node has it', async () => {
    for (const from of ['outside', 'pod12', 'pod22', 'node1', 'node2'] as const)
      await cluster.reach(at(address)(from), 'pod11');
    await eventually(async () => expect(pool.holders()).toEqual(await pool.leaseHolders()));
  });

  test('does not lead to NodePorts and processes of its node', async () => {
    const [holder = 'node1'] = pool.holders();
    const refused = { outside: 'refused', [holder]: 'refused', [holder === 'node1' ? 'pod12' : 'pod22']: 'refused' };
    await Promise.all(
      [at(address, hostPort), atNodePort(pool.service, address)].map((entrance) =>
        expectOutcomes(cluster, entrance, refused),
      ),
    );
  });

  test('is announced to the neighbours after every move', async () => {
    const hardwareAddress = (text: string): string | undefined => /(?:ether|lladdr) (\S+)/.exec(text)?.[1];
    await pool.setTrafficPolicy('Local');
    // The client sends nothing to the address meanwhile, so only an announcement can change its entry.
    for (const name of ['node2', 'node1', 'node2', 'node1'] as const) {
      await cluster.setEndpoints(pool.service, [name === 'node1' ? 'pod11' : 'pod21']);
      const expected = hardwareAddress(cluster.machines.get(name).run('ip', 'link', 'show', 'eth0'));
      await eventually(() =>
        expect(hardwareAddress(cluster.machines.get('outside').run('ip', 'neighbour', 'show', address))).toBe(expected),
      );
    }
    expect(await cluster.traffic.send(at(address)('outside'))).toBe('pod11 from outside');
    await pool.setTrafficPolicy('Cluster');
    await cluster.settle();
  });

  // The announcer is the same in all modes, and these cases wait for a Lease to expire.
  if (cluster.mode === 'iptables') failureCases(cluster, pool);

  test('is removed with its Lease when the Service is deleted', async () => {
    await cluster.resource(services).delete(pool.service.metadata.name, inDefault);
    await eventually(async () => expect([...pool.holders(), ...(await pool.leaseHolders())]).toEqual([]));
  });
}

function failureCases(cluster: PacketCluster, pool: PoolAddress): void {
  test('moves to another node when its node fails, and is never on two nodes', async () => {
    const [first = 'node1'] = pool.holders();
    const others = nodeNames.filter((name) => name !== first);
    // A paused process is the most difficult case, because the address must be removed without it.
    process.kill(cluster.proxies.get(first)!.pid, 'SIGSTOP');
    let most = 0;
    await eventually(() => {
      const holders = pool.holders();
      most = Math.max(most, holders.length);
      expect(holders).toEqual(others);
    });
    await cluster.reach(at(pool.address)('outside'), 'pod11');
    expect(most).toBe(1);
    process.kill(cluster.proxies.get(first)!.pid, 'SIGCONT');
    await cluster.settle();
    expect(pool.holders()).toEqual(others);
  });

  test('is handed over before kube-proxy stops, and stays on the last node', async () => {
    const [first = 'node1'] = pool.holders();
    const others = nodeNames.filter((name) => name !== first);
    await cluster.proxies.get(first)!.kill('SIGTERM');
    expect(await pool.leaseHolders()).toEqual(others);
    expect(pool.holders()).not.toContain(first);
    await cluster.reach(at(pool.address)('outside'), 'pod11');
    for (const name of others) await cluster.proxies.get(name)!.kill('SIGTERM');
    expect(await pool.leaseHolders()).toEqual(others);
    for (const name of nodeNames) cluster.startInMode(name);
    await cluster.settle();
  });

  test('is removed when kube-proxy is killed, and returns with it', async () => {
    for (const proxy of cluster.proxies.values()) await proxy.kill();
    await eventually(() => expect(pool.holders()).toEqual([]));
    for (const name of nodeNames) cluster.startInMode(name);
    await eventually(() => expect(pool.holders()).toHaveLength(1));
    await cluster.reach(at(pool.address)('outside'), 'pod11');
  });
}
