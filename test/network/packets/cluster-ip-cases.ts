import { services } from '@wherry/api';
import { expect, test } from 'vitest';
import type { PodName } from '../../harness/network/machines.ts';
import { inDefault } from '../../harness/network/proxy-cluster.ts';
import { at, atNodePort, type PacketCluster, targetPorts } from './cluster.ts';
import { expectOutcomes } from './outcomes.ts';

export function clusterIPCases(cluster: PacketCluster): void {
  test('keeps the address of a pod, and masquerades nodes and clients outside', async () => {
    const { spec } = await cluster.addService({ endpoints: ['pod11'] });
    await expectOutcomes(cluster, at(spec.clusterIP), {
      pod12: 'pod11 from pod12',
      pod21: 'pod11 from pod21',
      node1: 'pod11 from node1',
      node2: 'pod11 from node2',
      outside: 'pod11 from node1',
    });
  });

  test('connects a pod with itself', async () => {
    const { spec } = await cluster.addService({ endpoints: ['pod11'] });
    await expectOutcomes(cluster, at(spec.clusterIP), { pod11: 'pod11 from node1' });
  });

  test('refuses connections while there are no endpoints', async () => {
    const service = await cluster.addService({ endpoints: [] });
    await expectOutcomes(cluster, at(service.spec.clusterIP), { pod12: 'refused', node1: 'refused' });
    await cluster.setEndpoints(service, ['pod21']);
    await expectOutcomes(cluster, at(service.spec.clusterIP), { pod12: 'pod21', node1: 'pod21' });
  });

  // Upstream does not refuse traffic to unused cluster IPs.
  test.skipIf(cluster.isUpstream)('refuses connections to other ports and to unused addresses', async () => {
    const { spec } = await cluster.addService({ endpoints: ['pod11'] });
    const refused = { pod12: 'refused', node1: 'refused', outside: 'refused' };
    await Promise.all(
      [at(spec.clusterIP, 6444), at(cluster.plan.unusedClusterIP)].map((entrance) =>
        expectOutcomes(cluster, entrance, refused),
      ),
    );
  });

  test('uses only endpoints of the node with internalTrafficPolicy Local, and drops traffic if it has none', async () => {
    const service = await cluster.addService({
      spec: { internalTrafficPolicy: 'Local' },
      endpoints: ['pod11', 'pod21'],
    });
    const entrance = at(service.spec.clusterIP);
    expect(await cluster.traffic.servers(entrance('pod12'))).toEqual(['pod11']);
    expect(await cluster.traffic.servers(entrance('node2'))).toEqual(['pod21']);
    await cluster.setEndpoints(service, ['pod21']);
    await expectOutcomes(cluster, entrance, { pod22: 'pod21 from pod22', pod12: 'dropped' });
  });
}

export function endpointCases(cluster: PacketCluster): void {
  const terminating = { conditions: { ready: false, serving: true, terminating: true } };

  test('all ready ones get connections, and no others', async () => {
    const { spec } = await cluster.addService({
      endpoints: ['pod11', 'pod21', { pod: 'pod22', conditions: { ready: false } }, { pod: 'pod23', ...terminating }],
    });
    expect(await cluster.traffic.servers(at(spec.clusterIP)('pod12'))).toEqual(['pod11', 'pod21']);
  });

  test('those that terminate but still serve get connections if there are no others', async () => {
    const { spec } = await cluster.addService({
      endpoints: [
        { pod: 'pod11', ...terminating },
        { pod: 'pod21', conditions: { ready: false, serving: false, terminating: true } },
      ],
    });
    expect(await cluster.traffic.servers(at(spec.clusterIP)('pod12'))).toEqual(['pod11']);
  });

  test('an open connection continues after its endpoint is removed, even if it was the last one', async () => {
    const service = await cluster.addService({ endpoints: [] });
    const talk = (name: string) => cluster.machines.get('pod12').talk(name, service.spec.clusterIP ?? '', 80);
    await cluster.setEndpoints(service, ['pod11'], targetPorts.lasting);
    expect(await talk('first')).toBe('pod11');
    await cluster.setEndpoints(service, ['pod21'], targetPorts.lasting);
    expect([await talk('first'), await talk('second'), await talk('third')]).toEqual(['pod11', 'pod21', 'pod21']);
    await cluster.setEndpoints(service, []);
    expect([await talk('first'), await talk('second')]).toEqual(['pod11', 'pod21']);
    await expectOutcomes(cluster, at(service.spec.clusterIP), { pod12: 'refused' });
  });

  test('a client keeps its endpoint with ClientIP affinity, until that is removed', async () => {
    const service = await cluster.addService({
      spec: { type: 'NodePort', sessionAffinity: 'ClientIP' },
      endpoints: ['pod11', 'pod21'],
    });
    const fromOutside = atNodePort(service, cluster.plan.lan(1))('outside');
    expect(await cluster.traffic.servers(at(service.spec.clusterIP)('pod12'))).toHaveLength(1);
    const chosen = await cluster.traffic.servers(fromOutside);
    expect(chosen).toHaveLength(1);
    const other = chosen[0] === 'pod11' ? 'pod21' : 'pod11';
    await cluster.setEndpoints(service, [other]);
    expect(await cluster.traffic.servers(fromOutside)).toEqual([other]);
  });

  test('close ones are preferred if all have hints for a node or a zone', async () => {
    const pods: PodName[] = ['pod11', 'pod21'];
    const service = await cluster.addService({ spec: { trafficDistribution: 'PreferSameNode' }, endpoints: pods });
    const from = (client: PodName) => cluster.traffic.servers(at(service.spec.clusterIP)(client));
    const forNode = (number: number) => ({ forNodes: [{ name: `node${number}` }] });
    const forZone = (number: number) => ({ forZones: [{ name: `zone-of-node${number}` }] });
    for (const hints of [forNode, forZone]) {
      await cluster.setEndpoints(
        service,
        pods.map((pod, index) => ({ pod, hints: hints(index + 1) })),
      );
      expect([await from('pod12'), await from('pod22')]).toEqual([['pod11'], ['pod21']]);
    }
    await cluster.setEndpoints(service, [{ pod: 'pod11', hints: forZone(1) }, 'pod21']);
    expect(await from('pod12')).toEqual(pods);
  });
}

/** Each client sends from one port, so all its datagrams belong to one flow. */
export function udpCases(cluster: PacketCluster): void {
  test('moves to another endpoint when its own is removed', async () => {
    const service = await cluster.addService({ spec: { type: 'NodePort' }, endpoints: ['pod11'] });
    const flows = [
      at(service.spec.clusterIP)('pod12', 'udp'),
      at(service.spec.clusterIP)('node1', 'udp'),
      atNodePort(service, cluster.plan.lan(1))('outside', 'udp'),
    ];
    const ask = () =>
      Promise.all(flows.map(async (flow) => (await cluster.traffic.send({ ...flow, sourcePort: 5001 })).split(' ')[0]));
    expect(await ask()).toEqual(['pod11', 'pod11', 'pod11']);
    await cluster.setEndpoints(service, ['pod21']);
    expect(await ask()).toEqual(['pod21', 'pod21', 'pod21']);
  });

  test('reaches an endpoint that appears after the first datagram', async () => {
    const service = await cluster.addService({ spec: { type: 'NodePort' }, endpoints: [] });
    const flow = { ...atNodePort(service, cluster.plan.lan(1))('outside', 'udp'), sourcePort: 5002 };
    expect(await cluster.traffic.send(flow)).toBe('refused');
    await cluster.setEndpoints(service, ['pod11']);
    expect(await cluster.traffic.send(flow)).toBe('pod11 from node1');
  });

  test('moves to a new target port of the same endpoint', async () => {
    const service = await cluster.addService({ endpoints: ['pod11'] });
    const flow = { ...at(service.spec.clusterIP)('pod12', 'udp'), sourcePort: 5003 };
    expect(await cluster.traffic.send(flow)).toBe('pod11 from pod12');
    await cluster.setEndpoints(service, ['pod11'], targetPorts.other);
    expect(await cluster.traffic.send(flow)).toBe('other from pod12');
  });

  // Upstream does not refuse traffic to unused cluster IPs.
  test.skipIf(cluster.isUpstream)('is refused after its Service was deleted', async () => {
    const { metadata, spec } = await cluster.addService({ endpoints: ['pod11'] });
    const flow = { ...at(spec.clusterIP)('pod12', 'udp'), sourcePort: 5004 };
    expect(await cluster.traffic.send(flow)).toBe('pod11 from pod12');
    await cluster.resource(services).delete(metadata.name, inDefault);
    await cluster.settle();
    expect(await cluster.traffic.send(flow)).toBe('refused');
  });
}
