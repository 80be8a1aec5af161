/**
 * Counts the work of a process. Load it with `node --import`. At SIGUSR2, it writes the work since the last signal to
 * the file $WORK_FILE.
 */
import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { GCProfiler, getHeapStatistics } from 'node:v8';

export interface Work {
  /** How often functions, loop bodies and branches have run, from V8's block coverage. */
  readonly blocks: number;
  /** The items that built-in functions have searched or shifted. V8 counts no blocks in them. */
  readonly items: number;
  /** The allocated bytes. They show copies, such as spreads and lists of keys. */
  readonly bytes: number;
}

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

let items = 0;
for (const name of ['includes', 'indexOf', 'lastIndexOf', 'splice', 'unshift'] as const) {
  const original = Array.prototype[name] as (...args: unknown[]) => unknown;
  Object.defineProperty(Array.prototype, name, {
    value(this: unknown[], ...args: unknown[]) {
      items += this.length;
      return original.apply(this, args);
    },
  });
}

const collections = new GCProfiler();
collections.start();
let usedBytes = getHeapStatistics().used_heap_size;

process.on('SIGUSR2', () => {
  let bytes = getHeapStatistics().used_heap_size - usedBytes;
  for (const { beforeGC, afterGC } of collections.stop().statistics)
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  session.post('Profiler.takePreciseCoverage', (error, coverage) => {
    if (error !== null) throw error;
    const ranges = coverage.result.flatMap(({ functions }) => functions.flatMap((each) => each.ranges));
    const work: Work = { blocks: ranges.reduce((sum, { count }) => sum + count, 0), items, bytes };
    items = 0;
    collections.start();
    usedBytes = getHeapStatistics().used_heap_size;
    writeFileSync(process.env['WORK_FILE']!, JSON.stringify(work));
  });
});
