import type { Machine } from '../../harness/network/machine.ts';
import { PodNetwork, reaches } from '../../harness/network/pod-network.ts';
import { cpuSeconds, total } from '../../harness/usage.ts';
import { median, medianAndRange, ratio, type Table } from '../report.ts';

const rounds = 5;
const floodBytes = 1e9;
const pings = 4_000;

interface Route {
  readonly name: string;
  readonly from: Machine;
  readonly to: Machine;
  readonly address: string;
  readonly rates: number[];
  /** CPU time of both ends per gigabyte. */
  readonly cpuMs: number[];
  readonly times: number[];
}

/**
 * Compares the network backends and the bare network between two machines, which are network namespaces. They take
 * turns, so that other load on the machine affects all of them.
 */
export async function podNetwork(): Promise<Table> {
  await using hostGw = new PodNetwork([4], 79);
  await using vxlan = new PodNetwork([4], 81);
  const routes = [...(await routesOf(hostGw, 'host-gw')), ...(await routesOf(vxlan, 'vxlan')).slice(1)];
  for (let round = 0; round < rounds; round++) {
    for (const route of routes) {
      await flood(route);
      const times = await route.from.one({ do: 'pingPong', host: route.address, port: 80, rounds: pings / rounds });
      route.times.push(...(JSON.parse(times) as number[]));
    }
  }
  const rows = routes.map(({ name, rates, cpuMs, times }) => [
    name,
    medianAndRange('Gbit/s', rates.map(gigabits)),
    ratio(median(rates) / median(routes[0]!.rates)),
    medianAndRange('ms', cpuMs),
    `${Math.round(median(times))} µs`,
  ]);
  return {
    header: ['Network between nodes', 'one TCP connection', 'ratio', 'CPU time per GB', 'UDP round trip'],
    rows,
  };
}

/** The connections to measure: between the machines, and between a pod on each of them. */
async function routesOf(network: PodNetwork, backend: 'host-gw' | 'vxlan'): Promise<Route[]> {
  await network.start();
  const first = await network.add(1);
  const second = await network.add(2);
  for (const node of [first, second]) await node.start({ backend });
  const pod = await first.pod('a');
  const other = await second.pod('b');
  await reaches(pod, other);
  const route = (name: string, from: Machine, to: Machine, address: string): Route => ({
    name,
    from,
    to,
    address,
    rates: [],
    cpuMs: [],
    times: [],
  });
  return [
    route('Host to host', first.host, second.host, second.address),
    route(`Pod to pod, ${backend}`, pod, other, other.address),
  ];
}

async function flood({ from, to, address, rates, cpuMs }: Route): Promise<void> {
  // The kernel does most of the network's work in the context of the sender and the receiver.
  const spent = async (): Promise<number> => 1_000 * (await total([from.pid, to.pid], cpuSeconds));
  const before = await spent();
  const fromMs = performance.now();
  await from.tcp(address, { size: floodBytes });
  rates.push((floodBytes * 1_000) / (performance.now() - fromMs));
  cpuMs.push(((await spent()) - before) / (floodBytes / 1e9));
}

function gigabits(bytes: number): number {
  return (bytes * 8) / 1e9;
}
