import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { milliseconds, quantile, table } from '../report.ts';
import type { Start } from './start-once.ts';

const run = promisify(execFile);
const roundCount = 7;
const buildTimeoutMs = 600_000;
const checkoutRoot = fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Compares the start of a cluster with the npm package and with the sources. They take turns, each time in a new
 * process.
 */
export async function packageStart(): Promise<string> {
  await run(`${checkoutRoot}scripts/npm-package`, [], { timeout: buildTimeoutMs });
  const rounds: { installed: Start; sources: Start }[] = [];
  for (let i = 0; i < roundCount; i++) {
    const installed = await startFrom(`${checkoutRoot}dist/index.cjs`, `${checkoutRoot}dist/api.cjs`);
    const sources = await startFrom(
      `${checkoutRoot}apps/npm-package/src/index.ts`,
      `${checkoutRoot}apps/npm-package/src/api.ts`,
    );
    rounds.push({ installed, sources });
  }
  const row = (name: string, part: keyof Start): string[] => {
    const median = (of: (round: (typeof rounds)[number]) => number): number => quantile(rounds.map(of), 0.5);
    return [
      name,
      milliseconds(median(({ installed }) => installed[part])),
      milliseconds(median(({ sources }) => sources[part])),
      median(({ installed, sources }) => installed[part] / sources[part]).toFixed(2),
    ];
  };
  return table(
    [`from the first import, p50 of ${roundCount} processes`, 'npm package', 'sources', 'ratio'],
    [
      row('to the first ConfigMap', 'created'),
      row('to a Deployment of 3 available', 'available'),
      row('CPU time of that', 'cpu'),
    ],
  );
}

/** Starts without a compile cache, like the first run of a program. */
async function startFrom(main: string, api: string): Promise<Start> {
  const env = { ...process.env, NODE_COMPILE_CACHE: undefined };
  const program = fileURLToPath(new URL('start-once.ts', import.meta.url));
  const { stdout } = await run(process.execPath, [program, main, api], { env });
  return JSON.parse(stdout) as Start;
}
