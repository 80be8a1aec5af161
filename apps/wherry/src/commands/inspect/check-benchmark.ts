import { CliError, SilentExit } from '@wherry/command-line';
import {
  cisBenchmarkVersion,
  controlResultRows,
  runCisBenchmark,
  formatBenchmarkSummary,
} from '../../checks/cis/benchmark.ts';
import { gatherCisFacts } from '../../checks/cis/gather-cis.ts';
import { requireRoot } from '../../host/host-defaults.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { printTable } from '../output.ts';

/** Prints the result of each control. The exit code is 1 if one fails. */
export async function checkCisBenchmark(
  invocation: { flags: { output: string }; out(text: string): void },
  paths: ClusterPaths,
): Promise<void> {
  requireRoot('wherry doctor --cis');
  const facts = await gatherCisFacts(paths);
  if (facts.daemons.length === 0)
    throw new CliError('no cluster runs on this host; run "wherry up", "wherry init" or "wherry join" first');
  const results = runCisBenchmark(facts, paths.home === clusterPaths().home ? undefined : paths.home);
  const columns = ['CONTROL', 'TITLE', '', 'FOUND'];
  printTable(invocation, { columns, rows: controlResultRows(results), json: results });
  if (invocation.flags.output === '')
    invocation.out(`\nCIS Kubernetes Benchmark ${cisBenchmarkVersion}: ${formatBenchmarkSummary(results)}.\n`);
  if (results.some(({ status }) => status === 'fail')) throw new SilentExit(1);
}
