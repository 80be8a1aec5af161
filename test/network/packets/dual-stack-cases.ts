import { endpointSlices, services } from '@wherry/api';
import { expect, test } from 'vitest';
import { addressPlans } from '../../harness/network/addresses.ts';
import { inDefault } from '../../harness/network/proxy-cluster.ts';
import { at, atNodePort, type PacketCluster } from './cluster.ts';
import { healthOf } from './external-cases.ts';
import { expectOutcomes } from './outcomes.ts';

const { 4: ipv4, 6: ipv6 } = addressPlans;
const merge = { type: 'merge', ...inDefault } as const;

export function dualStackCases(cluster: PacketCluster): void {
  const balanced = { type: 'LoadBalancer', ipFamilyPolicy: 'RequireDualStack' };
  const newIngress = () => [ipv4, ipv6].map((plan) => ({ ip: cluster.newRoutedAddress(plan), ipMode: 'VIP' }));

  test('answers at its cluster IPs, NodePorts and load balancer addresses of both families', async () => {
    const ingress = newIngress();
    const service = await cluster.addService({ spec: balanced, ingress, endpoints: ['pod21'] });
    expect(service.spec.clusterIPs).toHaveLength(2);
    for (const address of service.spec.clusterIPs ?? [])
      await expectOutcomes(cluster, at(address), { pod12: 'pod21 from pod12', node1: 'pod21 from node1' });
    for (const entrance of [
      ...ingress.map(({ ip }) => at(ip)),
      ...cluster.plans.map((plan) => atNodePort(service, plan.lan(1))),
    ])
      await expectOutcomes(cluster, entrance, { outside: 'pod21 from node1' });
  });

  test('has its NodePort only in the families that it has', async () => {
    const service = await cluster.addService({
      spec: { type: 'NodePort', ipFamilies: ['IPv4'] },
      endpoints: ['pod11'],
    });
    await expectOutcomes(cluster, atNodePort(service, ipv4.lan(1)), { outside: 'pod11' });
    await expectOutcomes(cluster, atNodePort(service, ipv6.lan(1)), { outside: 'refused' });
    const spec = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] };
    await cluster.resource(services).patch(service.metadata.name, { spec }, merge);
    await cluster.settle();
    await expectOutcomes(cluster, atNodePort(service, ipv6.lan(1)), { outside: 'pod11' });
  });

  test('has endpoints and a health check for each family', async () => {
    const service = await cluster.addService({
      spec: { ...balanced, externalTrafficPolicy: 'Local' },
      endpoints: ['pod11'],
    });
    await cluster.resource(endpointSlices).patch(`${service.metadata.name}-6`, { endpoints: [] }, merge);
    await cluster.settle();
    await expectOutcomes(cluster, atNodePort(service, ipv4.lan(1)), { outside: 'pod11 from outside' });
    await expectOutcomes(cluster, atNodePort(service, ipv6.lan(1)), { outside: 'refused' });
    // In upstream's iptables mode, the family that opens the port first answers for both.
    if (cluster.mode === 'upstream-iptables') return;
    expect(await healthOf(cluster, service, ipv4.lan(1))).toEqual({ status: 200, localEndpoints: 1 });
    expect(await healthOf(cluster, service, ipv6.lan(1))).toEqual({ status: 503, localEndpoints: 0 });
  });

  test('restricts each family by its own source ranges', async () => {
    const ingress = newIngress();
    const spec = { ...balanced, loadBalancerSourceRanges: [ipv4.around(ipv4.lan(128), 4)] };
    await cluster.addService({ spec, ingress, endpoints: ['pod11'] });
    await expectOutcomes(cluster, at(ingress[0]?.ip), { outside: 'dropped' });
    await expectOutcomes(cluster, at(ingress[1]?.ip), { outside: 'pod11' });
  });
}
