import { startHosts } from '../../harness/hosts/hosts.ts';
import { buildTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { medianAndRange, type Table } from '../report.ts';

const rounds = 3;

/** Measures `wherry hosts apply` on four virtual hosts. It needs `scripts/programs sshd sudo`. */
export async function hostsApply(): Promise<Table> {
  const tarball = await buildTarball();
  const samples: Record<string, number[]> = { 'Four hosts that have only Docker': [], 'Again, with nothing to do': [] };
  for (let round = 0; round < rounds; round++) {
    await using hosts = await startHosts(4);
    const owner = new Owner(hosts);
    await owner.setUp();
    owner.describe(tarball);
    for (const times of Object.values(samples)) {
      const started = performance.now();
      await owner.applyOk();
      times.push(performance.now() - started);
    }
  }
  return {
    header: ['`wherry hosts apply`, three control planes and a worker', 'time'],
    rows: Object.entries(samples).map(([title, times]) => [title, medianAndRange('ms', times)]),
  };
}
