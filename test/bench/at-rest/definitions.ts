import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ControlPlane, startControlPlane } from '../../harness/control-plane/control-plane.ts';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { cpuSeconds, residentBytes, total } from '../../harness/usage.ts';
import { benchDefinition } from '../load/bench-definition.ts';
import { compareCost, mebibytes, median, percent, type Row, type Table } from '../report.ts';

const restSeconds = Number(process.env['BENCH_SECONDS'] ?? 600);
/** Go collects its garbage at least every two minutes, and the controllers find new kinds within one. */
const settleMs = 180_000;
const memorySamples = 9;
const generatedDefinitions = 150;

interface Usage {
  readonly memoryBytes: number;
  readonly shareOfCore: number;
}

/** Measures an idle apiserver beside upstream's, before and after the installation of CustomResourceDefinitions. */
export async function definitionsAtRest(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  const planes = [await startControlPlane({}, parts)];
  if (process.env['WHERRY_UPSTREAM'] !== undefined) planes.push(await startControlPlane({ isUpstream: true }, parts));
  const empty = await Promise.all(planes.map(measureRest));
  const [count] = await Promise.all(planes.map(installDefinitions));
  const full = await Promise.all(planes.map(measureRest));
  return {
    header: ['An apiserver with its store', 'Wherry', 'upstream', 'ratio'],
    rows: [...rowsOf('without CRDs', empty), ...rowsOf(`with ${count} CRDs`, full)],
  };
}

function rowsOf(state: string, [ours, upstream]: readonly Usage[]): Row[] {
  return [
    [`Memory ${state}`, ...compareCost(ours!.memoryBytes, upstream?.memoryBytes, mebibytes)],
    [`Share of a core ${state}`, ...compareCost(ours!.shareOfCore, upstream?.shareOfCore, percent)],
  ];
}

async function measureRest({ apiserver }: ControlPlane): Promise<Usage> {
  await sleep(settleMs);
  const pids = apiserver.pids();
  const before = await total(pids, cpuSeconds);
  const samples: number[] = [];
  while (samples.length < memorySamples) {
    await sleep((restSeconds * 1_000) / memorySamples);
    samples.push(await total(pids, residentBytes));
  }
  return { memoryBytes: median(samples), shareOfCore: ((await total(pids, cpuSeconds)) - before) / restSeconds };
}

/** Returns the number of the installed definitions. */
async function installDefinitions(plane: ControlPlane): Promise<number> {
  const source = process.env['BENCH_DEFINITIONS'] ?? (await generateDefinitions(plane.dir));
  const env = { KUBECONFIG: await plane.kubeconfigFor('bench', ['system:masters']), HOME: plane.dir };
  const run = (...args: string[]): Promise<string> => ok(kubectl, args, { env, timeoutMs: 1_200_000 });
  await run('apply', '--server-side', '-f', source);
  const established = await run('wait', 'crd', '--all', '--for=condition=Established', '--timeout=10m');
  // Both servers build these documents on the first request, which Helm and kubectl send in any used cluster.
  await run('get', '--raw=/openapi/v2');
  await run('get', '--raw=/openapi/v3');
  return established.trim().split('\n').length;
}

async function generateDefinitions(folder: string): Promise<string> {
  const file = join(folder, 'definitions.json');
  const definitions = Array.from({ length: generatedDefinitions }, (_, n) => JSON.stringify(benchDefinition(n)));
  await writeFile(file, definitions.join('\n'));
  return file;
}
