import { fileURLToPath } from 'node:url';
import { runProgram } from '@wherry/basics';
import { compareTurns, type Table, turns } from '../report.ts';

const program = fileURLToPath(new URL('../../../apps/wherry/bin/wherry', import.meta.url));
const named = '--name=bench';

/** Measures `wherry up --name`, in turns with the cluster whose only node is this host. */
export async function namedClusters(): Promise<Table> {
  const plain: number[] = [];
  const one: number[] = [];
  const three: number[] = [];
  const again: number[] = [];
  // The first run fills the compile cache.
  await time('up', named);
  await time('down', named);
  for (let turn = 0; turn < turns; turn++) {
    plain.push(await time('up', '--no-demo'));
    await time('down');
    one.push(await time('up', named));
    await time('down', named);
    three.push(await time('up', named, '--nodes=3'));
    await time('down', named, '--keep-data');
    again.push(await time('up', named));
    await time('down', named);
  }
  const samples = { 'One node': one, 'Three nodes': three, 'Three nodes that were stopped': again };
  return {
    header: ['From the command until the cluster is ready', 'with `--name`', 'plain `up`', 'ratio'],
    rows: Object.entries(samples).map(([title, times]) => [title, ...compareTurns('ms', [times, plain])]),
  };
}

async function time(...args: string[]): Promise<number> {
  const started = performance.now();
  await runProgram(program, args, { timeoutMs: 600_000 });
  return performance.now() - started;
}
