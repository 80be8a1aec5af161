import { fileURLToPath } from 'node:url';
import { runProgram } from '@wherry/basics';
import { checkoutRoot } from '../../harness/programs.ts';
import { compareTurns, type Row, type Table } from '../report.ts';
import type { Start } from './start-once.ts';

const roundCount = 7;
const buildTimeoutMs = 600_000;

/**
 * Compares the start of a cluster with the npm package and with the sources. They take turns, each time in a new
 * process.
 */
export async function packageStart(): Promise<Table> {
  await runProgram(`${checkoutRoot}scripts/npm-package`, [], { timeoutMs: buildTimeoutMs });
  const rounds: { installed: Start; sources: Start }[] = [];
  for (let i = 0; i < roundCount; i++) {
    const installed = await startFrom(`${checkoutRoot}dist/index.cjs`, `${checkoutRoot}dist/api.cjs`);
    const sources = await startFrom(
      `${checkoutRoot}apps/npm-package/src/index.ts`,
      `${checkoutRoot}apps/npm-package/src/api.ts`,
    );
    rounds.push({ installed, sources });
  }
  const cells = (step: keyof Start): Row =>
    compareTurns('ms', [rounds.map(({ installed }) => installed[step]), rounds.map(({ sources }) => sources[step])]);
  return {
    header: ['startCluster() in a new process, with the imports', 'npm package', 'sources', 'ratio'],
    rows: [
      ['Until the first ConfigMap', ...cells('created')],
      ['Until 3 pods are available', ...cells('available')],
    ],
  };
}

/** Starts without a compile cache, like the first run of a program. */
async function startFrom(main: string, api: string): Promise<Start> {
  const env = { NODE_COMPILE_CACHE: undefined };
  const program = fileURLToPath(new URL('start-once.ts', import.meta.url));
  const stdout = await runProgram(process.execPath, [program, main, api], { env });
  return JSON.parse(stdout) as Start;
}
