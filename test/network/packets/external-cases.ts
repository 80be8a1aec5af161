import { type Service, services } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { expect, test } from 'vitest';
import { type EndpointShape, inDefault } from '../../harness/network/proxy-cluster.ts';
import { waitMs } from '../../harness/wait.ts';
import { at, atNodePort, type Entrance, type PacketCluster } from './cluster.ts';
import { expectOutcomes, type Outcomes } from './outcomes.ts';
import { hostPort } from './traffic.ts';

interface Exposed {
  readonly service: Service;
  readonly nodePort: Entrance;
  readonly externalIP: Entrance;
  readonly balancer: Entrance;
}

/** Creates a Service with a NodePort, an external IP and the address of a load balancer, which all lead to the first node. */
async function expose(
  cluster: PacketCluster,
  endpoints: readonly EndpointShape[],
  spec: Service['spec'] = {},
): Promise<Exposed> {
  const external = cluster.newRoutedAddress();
  const ip = cluster.newRoutedAddress();
  const service = await cluster.addService({
    spec: { type: 'LoadBalancer', externalIPs: [external], ...spec },
    ingress: [{ ip, ipMode: 'VIP' }],
    endpoints,
  });
  return { service, nodePort: atNodePort(service, cluster.plan.lan(1)), externalIP: at(external), balancer: at(ip) };
}

async function expectEverywhere(cluster: PacketCluster, exposed: Exposed, outcomes: Outcomes): Promise<void> {
  const { nodePort, externalIP, balancer } = exposed;
  for (const entrance of [nodePort, externalIP, balancer]) await expectOutcomes(cluster, entrance, outcomes);
}

export function externalCases(cluster: PacketCluster): void {
  test('reach endpoints of both nodes from everywhere, and masquerade clients outside', async () => {
    const exposed = await expose(cluster, ['pod11']);
    await expectEverywhere(cluster, exposed, {
      outside: 'pod11 from node1',
      pod11: 'pod11 from node1',
      pod12: 'pod11',
      pod22: 'pod11',
      node1: 'pod11',
      node2: 'pod11',
    });
    await cluster.setEndpoints(exposed.service, ['pod21']);
    await expectEverywhere(cluster, exposed, {
      outside: 'pod21 from node1',
      pod12: 'pod21',
      pod22: 'pod21',
      node1: 'pod21',
      node2: 'pod21',
    });
  });

  test('refuse connections if there are no endpoints', async () => {
    const { nodePort, externalIP, balancer } = await expose(cluster, []);
    await Promise.all(
      [nodePort, externalIP, balancer].map((entrance) =>
        expectOutcomes(cluster, entrance, { outside: 'refused', pod12: 'refused' }),
      ),
    );
  });

  test('keep the address of the client and use only endpoints of the node with externalTrafficPolicy Local', async () => {
    const exposed = await expose(cluster, ['pod11', 'pod21'], { externalTrafficPolicy: 'Local' });
    await expectEverywhere(cluster, exposed, { outside: 'pod11 from outside' });
    expect(await cluster.traffic.servers(exposed.balancer('outside'))).toEqual(['pod11']);
  });

  test('drop traffic from outside on a node without endpoints with externalTrafficPolicy Local', async () => {
    await expectEverywhere(cluster, await expose(cluster, ['pod21'], { externalTrafficPolicy: 'Local' }), {
      outside: 'dropped',
    });
  });

  test('let pods and the node reach endpoints of other nodes with externalTrafficPolicy Local', async () => {
    await expectEverywhere(cluster, await expose(cluster, ['pod21'], { externalTrafficPolicy: 'Local' }), {
      pod12: 'pod21 from pod12',
      node1: 'pod21 from node1',
    });
  });

  test('are not restricted by internalTrafficPolicy Local', async () => {
    await expectEverywhere(cluster, await expose(cluster, ['pod21'], { internalTrafficPolicy: 'Local' }), {
      outside: 'pod21 from node1',
    });
  });

  test('have a NodePort on localhost only for IPv4 with iptables', async () => {
    const { service } = await expose(cluster, ['pod11']);
    const probe = atNodePort(service, cluster.plan.loopback)('node1');
    const isOpen = cluster.plan.family === 4 && cluster.mode.endsWith('iptables');
    expect(await cluster.traffic.send(probe)).toBe(isOpen ? 'pod11 from node1' : 'refused');
  });

  test('close a NodePort when its Service is deleted', async () => {
    const { service, nodePort } = await expose(cluster, ['pod11']);
    await cluster.resource(services).delete(service.metadata.name, inDefault);
    await cluster.settle();
    await expectOutcomes(cluster, nodePort, { outside: 'refused' });
  });
}

export function balancerCases(cluster: PacketCluster): void {
  const { plan } = cluster;

  test('accepts only clients in loadBalancerSourceRanges, but not so at NodePorts and external IPs', async () => {
    const open = await expose(cluster, ['pod11'], { loadBalancerSourceRanges: [plan.around(plan.lan(8), 2)] });
    await expectOutcomes(cluster, open.balancer, { outside: 'pod11 from node1', pod12: 'dropped' });
    const closed = await expose(cluster, ['pod11'], { loadBalancerSourceRanges: [plan.around(plan.lan(128), 4)] });
    await expectOutcomes(cluster, closed.balancer, { outside: 'dropped' });
    for (const entrance of [closed.nodePort, closed.externalIP])
      await expectOutcomes(cluster, entrance, { outside: 'pod11' });
  });

  test('is not bypassed by pods if its ipMode is Proxy', async () => {
    const ip = plan.lan(9);
    await cluster.machines.get('outside').serve('tcp', 80, 'balancer');
    await cluster.addService({
      spec: { type: 'LoadBalancer' },
      ingress: [{ ip, ipMode: 'Proxy' }],
      endpoints: ['pod11'],
    });
    expect(await cluster.traffic.send(at(ip)('pod12'))).toBe('balancer from pod12');
  });

  test('reaches the health port of kube-proxy', async () => {
    const url = `http://${joinHostPort(plan.lan(1), 10_256)}/healthz`;
    expect(await cluster.machines.get('outside').http(url, waitMs)).toMatch(/^200 /);
  });

  test('learns from the healthCheckNodePort which nodes have endpoints', async () => {
    const { service } = await expose(cluster, ['pod11', 'pod12'], { externalTrafficPolicy: 'Local' });
    expect(await healthOf(cluster, service, plan.lan(1))).toEqual({ status: 200, localEndpoints: 2 });
    expect(await healthOf(cluster, service, plan.lan(2))).toEqual({ status: 503, localEndpoints: 0 });
    await cluster.setEndpoints(service, ['pod21']);
    expect(await healthOf(cluster, service, plan.lan(2))).toEqual({ status: 200, localEndpoints: 1 });
    await cluster.resource(services).delete(service.metadata.name, inDefault);
    await cluster.settle();
    await expect(healthOf(cluster, service, plan.lan(1))).rejects.toThrow('ECONNREFUSED');
  });

  test.skipIf(cluster.isUpstream)(
    'at the address of a node has the ports that no process of the host uses',
    async () => {
      const address = plan.lan(1);
      const ports = [8090, hostPort].map((port) => ({ name: `port-${port}`, port, protocol: 'TCP' }));
      await cluster.addService({
        annotations: { 'wherry.io/load-balancer-addresses': 'nodes' },
        spec: { type: 'LoadBalancer', ports, allocateLoadBalancerNodePorts: false },
        ingress: [{ ip: address, ipMode: 'Proxy' }],
        endpoints: ['pod11'],
      });
      const free = at(address, 8090);
      const used = at(address, hostPort);
      for (const from of ['outside', 'pod12', 'node1'] as const) {
        await cluster.reach(free(from), 'pod11');
        expect(await cluster.traffic.send(used(from))).toBe(`host from ${from}`);
      }
      // A process that starts later gets connections of other machines at once, and those of its host after some seconds.
      await cluster.machines.get('node1').serve('tcp', 8090, 'late');
      for (const from of ['outside', 'pod12'] as const)
        expect(await cluster.traffic.send(free(from))).toBe(`late from ${from}`);
      await cluster.reach(free('node1'), 'late');
    },
  );
}

export async function healthOf({ machines }: PacketCluster, service: Service, address: string): Promise<object> {
  const url = `http://${joinHostPort(address, service.spec.healthCheckNodePort ?? 0)}/`;
  const response = await machines.get('outside').http(url, waitMs);
  const { localEndpoints, ...rest } = JSON.parse(response.slice(4)) as { localEndpoints: number };
  expect(rest).toEqual({ service: { ...inDefault, name: service.metadata.name }, serviceProxyHealthy: true });
  return { status: Number(response.slice(0, 3)), localEndpoints };
}
