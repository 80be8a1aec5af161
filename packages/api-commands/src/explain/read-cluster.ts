import type { Invocation } from '@wherry/command-line';
import { readSnapshot, type ReadOptions, type Snapshot } from '@wherry/diagnosis';
import { lookUpHosts, parseCertificate } from './ingress-probes.ts';
import { openReader } from './open-reader.ts';

/** Reads what a diagnosis needs, with the connection of a command. */
export async function readCluster(
  { session, io }: Pick<Invocation, 'session' | 'io'>,
  options: Omit<ReadOptions, 'nowMs'>,
): Promise<Snapshot> {
  const { get, nowMs } = await openReader({ session, io });
  return readSnapshot(get, { ...options, nowMs, parseCertificate, lookUpHosts: (names) => lookUpHosts(io, names) });
}
