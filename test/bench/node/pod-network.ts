import { Machines } from '../../harness/network/pod-network/machines.ts';
import type { Place } from '../../harness/network/pod-network/place.ts';
import { duration, median, ratio, type Table } from '../report.ts';

const rounds = 5;
const floodMs = 2_000;
const pings = 4_000;

interface Route {
  readonly name: string;
  readonly from: Place;
  readonly to: Place;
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
  await using hostGw = await Machines.open(`bench-hgw${process.pid % 10_000}`, 79);
  await using vxlan = await Machines.open(`bench-vx${process.pid % 10_000}`, 81);
  const routes = [...(await routesOf(hostGw, 'host-gw')), ...(await routesOf(vxlan, 'vxlan')).slice(1)];
  for (let round = 0; round < rounds; round++) {
    for (const route of routes) {
      await flood(route);
      route.times.push(...(await route.from.pingPong(route.address, pings / rounds)));
    }
  }
  const rows = routes.map(({ name, rates, cpuMs, times }) => [
    name,
    gigabits(median(rates)),
    ratio(median(rates) / median(routes[0]!.rates)),
    duration(median(cpuMs)),
    `${Math.round(median(times))} µs`,
  ]);
  return {
    header: ['Network between nodes', 'one TCP connection', 'ratio', 'CPU time per GB', 'UDP round trip'],
    rows,
  };
}

/** The connections to measure: between the machines, and between a pod on each of them. */
async function routesOf(machines: Machines, backend: 'host-gw' | 'vxlan'): Promise<Route[]> {
  const [first, second] = [await machines.add(1), await machines.add(2)];
  for (const node of [first, second]) await node.start(await machines.config(), { backend });
  const [pod, other] = [await first.pod('a'), await second.pod('b')];
  await machines.connected(pod, other);
  const route = (name: string, from: Place, to: Place, address: string): Route => ({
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
    route(`Pod to pod, ${backend}`, pod.place, other.place, other.address),
  ];
}

async function flood({ from, to, address, rates, cpuMs }: Route): Promise<void> {
  const spent = async (): Promise<number> => (await from.cpuMs()) + (await to.cpuMs());
  const [before, fromMs] = [await spent(), performance.now()];
  const rate = await from.flood(address, floodMs);
  const bytes = (rate * (performance.now() - fromMs)) / 1_000;
  rates.push(rate);
  cpuMs.push(((await spent()) - before) / (bytes / 1e9));
}

function gigabits(bytesPerSecond: number): string {
  return `${((bytesPerSecond * 8) / 1e9).toFixed(1)} Gbit/s`;
}
