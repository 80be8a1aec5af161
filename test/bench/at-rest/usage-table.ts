import { count, gigabytesInADay, mebibytes, percent, type Row } from '../report.ts';
import type { Usage } from './resting-cluster.ts';

/** The length of a measurement. Daemons free their garbage once in this time, and the store is compacted twice. */
export const restSeconds = Number(process.env['BENCH_SECONDS'] ?? 600);

export const usageColumns: Row = [
  'share of a core',
  "Docker's share",
  'wake-ups',
  'memory (PSS)',
  'written in a day',
  'at the device',
];

export function cellsOf({ perSecond, memoryBytes }: Usage): Row {
  return [
    percent(perSecond.cpuSeconds),
    percent(perSecond.dockerCpuSeconds),
    `${count(perSecond.wakeUps)}/s`,
    mebibytes(memoryBytes),
    gigabytesInADay(perSecond.writtenBytes),
    gigabytesInADay(perSecond.deviceBytes),
  ];
}
