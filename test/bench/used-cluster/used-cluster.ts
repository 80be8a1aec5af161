import { setTimeout as sleep } from 'node:timers/promises';
import { loadKubeconfig } from '@wherry/client';
import { each } from '../../harness/control-plane/bench-client.ts';
import { type ControlPlane, startControlPlane } from '../../harness/control-plane/control-plane.ts';
import { cpuSeconds, proportionalBytes, total, writtenBytes } from '../../harness/usage.ts';
import { eventually } from '../../harness/wait.ts';
import { restSeconds } from '../at-rest/usage-table.ts';
import { columnsOf, type Contender, installContenders } from '../contenders.ts';
import { NodesProcess } from '../large-cluster/nodes-process.ts';
import { podSpec } from '../large-cluster/workloads.ts';
import { widgetsOf } from '../load/bench-definition.ts';
import {
  compareContenders,
  compareSamples,
  gigabytesInADay,
  inTurns,
  mebibytes,
  median,
  percent,
  type Row,
  type Table,
} from '../report.ts';
import { runBurst } from './burst.ts';
import { definitions, settleMs, startUsualLoad } from './usual-load.ts';

const memorySamples = 9;
/** The memory is sampled in the tenth minute after the burst. */
const afterBurstMs = 540_000;

interface Usage {
  readonly memoryBytes: number;
  readonly apiserverBytes: number;
  readonly shareOfCore: number;
  readonly writtenBytesPerSecond: number;
}

/** Measures control planes with operators and releases of Helm: at rest, after a burst of work, and their restart. */
export async function usedCluster(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  using operators = new DisposableStack();
  const contenders = await installContenders(parts);
  const planes: ControlPlane[] = [];
  for (const contender of contenders) planes.push(await startUsedPlane(contender, parts, operators));
  await sleep(settleMs);
  const atRest = await Promise.all(planes.map((plane) => measure(plane, restSeconds)));
  const afterBurst = await Promise.all(planes.map(measureAfterBurst));
  operators.dispose();
  // Upstream's daemons would exit in the first restart, and then be missing from the others.
  for (const { controllerManager, scheduler } of planes)
    await Promise.all([controllerManager.kill(), scheduler.kill()]);
  const restarts = await inTurns(planes, restartMs);
  return {
    header: ['A used control plane', ...columnsOf(contenders)],
    rows: [
      ['Memory of a used control plane', ...compare(atRest, 'memoryBytes', mebibytes)],
      ['Of this, apiserver and store', ...compare(atRest, 'apiserverBytes', mebibytes)],
      ['Share of a core', ...compare(atRest, 'shareOfCore', percent)],
      ['Written in a day', ...compare(atRest, 'writtenBytesPerSecond', gigabytesInADay)],
      ['Memory ten minutes after a burst', ...compare(afterBurst, 'memoryBytes', mebibytes)],
      ['Of this, apiserver and store', ...compare(afterBurst, 'apiserverBytes', mebibytes)],
      ['Restart of apiserver and store', ...compareContenders('ms', restarts)],
    ],
  };
}

function compare(usages: readonly Usage[], figure: keyof Usage, format: (value: number) => string): Row {
  const samples = usages.map((usage) => [usage[figure]]);
  return compareSamples('less', samples, (values) => format(median(values)));
}

async function startUsedPlane(
  contender: Contender,
  parts: AsyncDisposableStack,
  operators: DisposableStack,
): Promise<ControlPlane> {
  // Upstream's daemons send only 20 or 50 requests a second by default. Wherry's have no such limit.
  const rates = contender.isUpstream ? ['--kube-api-qps=5000', '--kube-api-burst=5000'] : [];
  const flags = ['--leader-elect=true', ...rates];
  const plane = await startControlPlane({ ...contender, controllerManagerFlags: flags, schedulerFlags: flags }, parts);
  const path = await plane.kubeconfigFor('bench', ['system:masters']);
  await parts.use(new NodesProcess(path)).add(['node-1', 'node-2', 'node-3']);
  operators.use(await startUsualLoad(loadKubeconfig({ path }).config, podSpec));
  return plane;
}

async function measure({ apiserver, controllerManager, scheduler }: ControlPlane, seconds: number): Promise<Usage> {
  const pids = [...apiserver.pids(), controllerManager.pid, scheduler.pid];
  const cpuBefore = await total(pids, cpuSeconds);
  const writtenBefore = await total(pids, writtenBytes);
  const ofAll: number[] = [];
  const ofApiserver: number[] = [];
  while (ofAll.length < memorySamples) {
    await sleep((seconds * 1_000) / memorySamples);
    ofAll.push(await total(pids, proportionalBytes));
    ofApiserver.push(await total(apiserver.pids(), proportionalBytes));
  }
  return {
    memoryBytes: median(ofAll),
    apiserverBytes: median(ofApiserver),
    shareOfCore: ((await total(pids, cpuSeconds)) - cpuBefore) / seconds,
    writtenBytesPerSecond: ((await total(pids, writtenBytes)) - writtenBefore) / seconds,
  };
}

async function measureAfterBurst(plane: ControlPlane): Promise<Usage> {
  await runBurst(plane.client);
  await sleep(afterBurstMs);
  return measure(plane, 60);
}

/** Returns the time from the start until every custom kind has been listed. Upstream prepares a kind at its first use. */
async function restartMs({ apiserver, client }: ControlPlane): Promise<number> {
  const untilReadyMs = await apiserver.restart();
  const readyAtMs = performance.now();
  const kinds = definitions.map(widgetsOf);
  await each(kinds.length, kinds.length, (n) => eventually(() => client.resource(kinds[n]!).list()));
  return untilReadyMs + performance.now() - readyAtMs;
}
