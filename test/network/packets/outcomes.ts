import { expect } from 'vitest';
import type { MachineName } from '../../harness/network/machines.ts';
import { bothProtocols, type Entrance, type PacketCluster } from './cluster.ts';

/** The outcome for each client, as `Traffic` reports it. The name of a server alone accepts any client address. */
export type Outcomes = { readonly [client in MachineName]?: string };

/** Checks the outcomes of TCP and UDP at an entrance of a Service. */
export async function expectOutcomes(
  { traffic }: PacketCluster,
  entrance: Entrance,
  outcomes: Outcomes,
): Promise<void> {
  const all = Object.entries(outcomes).flatMap(([from, expected]) =>
    bothProtocols(entrance, from as MachineName).map((probe) => ({ probe, expected })),
  );
  const { answered = [], dropped = [] } = Object.groupBy(all, ({ expected }) =>
    expected === 'dropped' ? 'dropped' : 'answered',
  );
  const seen = await Promise.all(answered.map(({ probe }) => traffic.send(probe)));
  if (dropped.length > 0) seen.push(...(await traffic.overtake(dropped.map(({ probe }) => probe))));
  const lines = [...answered, ...dropped].map(({ probe, expected }, index) => {
    const title = `${probe.from} -> ${probe.protocol} ${probe.address} ${probe.port}`;
    const outcome = seen[index]?.startsWith(`${expected} from `) ? expected : seen[index];
    return { seen: `${title}: ${outcome}`, expected: `${title}: ${expected}` };
  });
  expect(lines.map((line) => line.seen)).toEqual(lines.map((line) => line.expected));
}
