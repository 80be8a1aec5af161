import { loadavg } from 'node:os';
import { Machines } from '../../netns/pod-network/machines.ts';
import type { Place } from '../../netns/pod-network/place.ts';
import { milliseconds, quantile, table } from '../report.ts';

const rounds = 5;
const floodMs = 2_000;
const pings = 4_000;

interface Way {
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
export async function podNetwork(): Promise<string> {
  await using hostGw = await Machines.open(`bench-hgw${process.pid % 10_000}`, 79);
  await using vxlan = await Machines.open(`bench-vx${process.pid % 10_000}`, 81);
  const ways = [...(await waysOf(hostGw, 'host-gw')), ...(await waysOf(vxlan, 'vxlan')).slice(1)];
  for (let round = 0; round < rounds; round++) {
    for (const way of ways) {
      await flood(way);
      way.times.push(...(await way.from.pingPong(way.address, pings / rounds)));
    }
  }
  const rows = ways.map(({ name, rates, cpuMs, times }) => [
    name,
    gigabits(quantile(rates, 0.5)),
    milliseconds(quantile(cpuMs, 0.5)),
    microseconds(times, 0.5),
    microseconds(times, 0.99),
  ]);
  const load = loadavg().map((value) => value.toFixed(1));
  return [
    table(['', 'one TCP connection', 'CPU of both ends per GB', 'UDP to and fro, p50', 'p99'], rows),
    '',
    `Sender and receiver are Node programs on the same cores; when others want these too, the clock says little, and the CPU time what the way costs. Load averages of the machine meanwhile: ${load.join(', ')}.`,
  ].join('\n');
}

/** The connections to measure: between the machines, and between a pod on each of them. */
async function waysOf(machines: Machines, backend: 'host-gw' | 'vxlan'): Promise<Way[]> {
  const [first, second] = [await machines.add(1), await machines.add(2)];
  for (const node of [first, second]) await node.start(await machines.config(), { backend });
  const [pod, other] = [await first.pod('a'), await second.pod('b')];
  await machines.connected(pod, other);
  const way = (name: string, from: Place, to: Place, address: string): Way => ({
    name,
    from,
    to,
    address,
    rates: [],
    cpuMs: [],
    times: [],
  });
  return [
    way('bare veth, host to host', first.host, second.host, second.address),
    way(`${backend}, pod to pod`, pod.place, other.place, other.address),
  ];
}

async function flood({ from, to, address, rates, cpuMs }: Way): Promise<void> {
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

function microseconds(times: number[], share: number): string {
  return `${Math.round(quantile(times, share))} µs`;
}
