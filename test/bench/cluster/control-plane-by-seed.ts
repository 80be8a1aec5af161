import { runProgram } from '@wherry/basics';
import { checkoutRoot } from '../../harness/programs.ts';
import { duration, ratio, type Table } from '../report.ts';

const seeds = 30;

/** Measures the simulation of the control plane beside the time that it simulates. */
export async function controlPlaneBySeed(): Promise<Table> {
  const startMs = performance.now();
  const args = [`${checkoutRoot}test/sim/control-plane/main.ts`, `--seeds=${seeds}`];
  const output = await runProgram(process.execPath, args, { timeoutMs: 900_000 });
  const realMs = performance.now() - startMs;
  const hours = /([\d.]+) simulated hours/.exec(output)?.[1];
  if (hours === undefined) throw new Error(`the simulation did not report its time: ${output}`);
  const hourMs = realMs / Number(hours);
  return {
    header: ['The control plane by seed', 'a seed', 'a simulated hour', 'times as fast as a cluster'],
    rows: [['With workloads and faults', duration(realMs / seeds), duration(hourMs), ratio(3_600_000 / hourMs)]],
  };
}
