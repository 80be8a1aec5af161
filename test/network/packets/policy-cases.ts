import { namespaces, networkPolicies, type NetworkPolicy, type Pod, pods, type Service } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isConnectionAllowed } from '../../../apps/kube-proxy/src/testing/policy-oracle.ts';
import { addressOf, type MachineName, type PodName, podNames } from '../../harness/network/machines.ts';
import { eventually } from '../../harness/wait.ts';
import { at, atNodePort, type PacketCluster, targetPorts } from './cluster.ts';
import { expectOutcomes, type Outcomes } from './outcomes.ts';
import { denyAll, examplePolicy, policyExamples } from './policy-examples.ts';
import type { Probe } from './traffic.ts';

const namespaceLabels = { x: { ns: 'x' }, y: { ns: 'y' }, z: { ns: 'z' } };
/** The namespace and the label of each pod. */
const roles = { pod11: 'xa', pod12: 'xb', pod13: 'yc', pod21: 'xc', pod22: 'yb', pod23: 'za' } as const;
const doors = [
  { protocol: 'tcp', port: targetPorts.first },
  { protocol: 'tcp', port: targetPorts.other },
  { protocol: 'udp', port: targetPorts.other },
] as const;

/** The pods and policies of the cluster. */
class Policies {
  readonly #cluster: PacketCluster;
  readonly #pods = new Map<PodName, Pod>();
  #applied: readonly NetworkPolicy[] = [];

  constructor(cluster: PacketCluster) {
    this.#cluster = cluster;
  }

  async createPods(): Promise<void> {
    for (const [name, labels] of Object.entries(namespaceLabels))
      await this.#cluster.resource(namespaces).create({ metadata: { name, labels }, spec: {} });
    for (const name of podNames) await this.createPod(name);
  }

  async createPod(name: PodName): Promise<void> {
    const [namespace, label] = roles[name];
    const port = label === 'b' ? targetPorts.other : targetPorts.first;
    this.#pods.set(name, await this.#cluster.createPod(name, namespace, { pod: label }, port));
  }

  /** Replaces all policies. */
  async apply(policies: readonly NetworkPolicy[]): Promise<void> {
    const resource = this.#cluster.resource(networkPolicies);
    for (const { metadata } of this.#applied) await resource.delete(metadata.name, { namespace: metadata.namespace });
    this.#applied = policies;
    for (const policy of policies) await resource.create(policy);
  }

  /** Waits until the connections of all pods and the machine outside to all pods have the documented outcome. */
  async expectMatrix(): Promise<void> {
    const objects = { policies: this.#applied, pods: [...this.#pods.values()], namespaceLabels };
    const clients: MachineName[] = [...podNames, 'outside'];
    const all = this.#cluster.plans.flatMap((plan) =>
      clients.flatMap((from) =>
        podNames.flatMap((to) =>
          doors.map(({ protocol, port }) => {
            const source = addressOf(from, plan);
            const destination = addressOf(to, plan);
            const isAllowed = isConnectionAllowed(objects, {
              source,
              destination,
              protocol: protocol === 'tcp' ? 'TCP' : 'UDP',
              port,
            });
            return { probe: { from, protocol, address: destination, port } satisfies Probe, isAllowed };
          }),
        ),
      ),
    );
    expect(all.some(({ isAllowed }) => !isAllowed)).toBe(this.#applied.length > 0);
    await eventually(async () => {
      const outcomes = await this.#cluster.traffic.overtake(all.map(({ probe }) => probe));
      const wrong = all.flatMap(({ probe: { from, protocol, address, port }, isAllowed }, index) => {
        const isRight = isAllowed ? outcomes[index]?.endsWith(` from ${from}`) : outcomes[index] === 'dropped';
        return isRight ? [] : [`${from} -> ${protocol} ${address} ${port}: ${outcomes[index]}`];
      });
      expect(wrong).toEqual([]);
    });
  }
}

export function policyCases(cluster: PacketCluster): void {
  const policies = new Policies(cluster);
  const examples = policyExamples(cluster.plan);
  const isDual = cluster.plans.length > 1;
  beforeAll(() => policies.createPods());
  afterAll(() => policies.apply([]));

  for (const example of examples) {
    if (isDual && !/block|named port,|both directions/.test(example.name)) continue;
    test(example.name, async () => {
      await policies.apply(example.policies);
      await policies.expectMatrix();
    });
  }

  if (isDual) return;
  policyLimitCases(cluster, policies);
  servicePolicyCases(cluster, policies);
}

function policyLimitCases(cluster: PacketCluster, policies: Policies): void {
  const atPod = (name: PodName, port = targetPorts.first) => at(addressOf(name, cluster.plan), port);

  test('a node always reaches its pods', async () => {
    await policies.apply([denyAll]);
    await policies.expectMatrix();
    await expectOutcomes(cluster, atPod('pod11'), { node1: 'pod11 from node1', node2: 'dropped' });
  });

  test('isolated pods find their neighbours, and report errors of allowed connections', async () => {
    const udp = [{ ports: [{ protocol: 'UDP' }] }];
    await policies.apply([examplePolicy({ policyTypes: ['Ingress', 'Egress'], ingress: udp, egress: udp })]);
    await policies.expectMatrix();
    for (const name of ['pod11', 'pod12'] as const)
      cluster.machines.get(name).run('ip', 'neighbour', 'flush', 'dev', 'eth0');
    expect(await cluster.traffic.send(atPod('pod11')('pod12', 'udp'))).toBe('pod11 from pod12');
    for (const from of ['pod12', 'pod21'] as const)
      expect(await cluster.traffic.send(atPod('pod11', 9)(from, 'udp'))).toBe('refused');
  });

  test.runIf(cluster.plan.family === 6)(
    'link-local addresses are closed between pods while there are policies',
    async () => {
      cluster.machines.get('pod11').run('ip', 'address', 'add', 'fe80::11/64', 'dev', 'eth0', 'nodad');
      await policies.apply([]);
      await policies.expectMatrix();
      await expectOutcomes(cluster, at('fe80::11%eth0', targetPorts.first), { pod13: 'pod11' });
      await policies.apply([denyAll]);
      await policies.expectMatrix();
      await expectOutcomes(cluster, at('fe80::11%eth0', targetPorts.first), { pod13: 'dropped' });
    },
  );

  test('a pod is closed until it is known, even if no policy will select it', async () => {
    await policies.apply([denyAll]);
    await cluster.resource(pods).delete('pod23', { namespace: 'z', gracePeriodSeconds: 0 });
    const bothWays = [atPod('pod23')('pod13'), atPod('pod13')('pod23')];
    await eventually(async () => expect(await cluster.traffic.overtake(bothWays)).toEqual(['dropped', 'dropped']));
    await policies.createPod('pod23');
    await policies.expectMatrix();
  });
}

function servicePolicyCases(cluster: PacketCluster, policies: Policies): void {
  const throughService = async (
    spec: NetworkPolicy['spec'],
    check: (service: Service) => Promise<void>,
  ): Promise<void> => {
    await policies.apply([]);
    const service = await cluster.addService({ spec: { type: 'NodePort' }, endpoints: ['pod11'] });
    await policies.apply([examplePolicy(spec)]);
    await policies.expectMatrix();
    await check(service);
  };
  const atClusterIP = ({ spec }: Service, outcomes: Outcomes) => expectOutcomes(cluster, at(spec.clusterIP), outcomes);

  test('ingress through a Service is decided by the real client and the port of the pod', async () => {
    const ports = ['TCP', 'UDP'].map((protocol) => ({ protocol, port: targetPorts.first }));
    await throughService({ ingress: [{ from: [{ podSelector: {} }], ports }] }, async (service) => {
      await atClusterIP(service, {
        pod12: 'pod11 from pod12',
        pod21: 'pod11 from pod21',
        node1: 'pod11',
        pod13: 'dropped',
        pod22: 'dropped',
      });
      await expectOutcomes(cluster, atNodePort(service, cluster.plan.lan(1)), { outside: 'dropped', pod13: 'dropped' });
    });
  });

  test('egress through a Service is decided by the endpoint', async () => {
    const toA = [{ to: [{ podSelector: { matchLabels: { pod: 'a' } } }] }];
    await throughService({ policyTypes: ['Egress'], egress: toA }, (service) =>
      atClusterIP(service, { pod12: 'pod11 from pod12', pod21: 'pod11 from pod21' }),
    );
    await throughService({ policyTypes: ['Egress'] }, (service) =>
      atClusterIP(service, { pod13: 'pod11 from pod13', pod12: 'dropped', pod21: 'dropped' }),
    );
  });
}
