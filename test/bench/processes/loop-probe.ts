import { readFileSync, writeFileSync } from 'node:fs';
import { createHistogram, monitorEventLoopDelay } from 'node:perf_hooks';

/**
 * Loaded into a daemon with `--import`. At SIGUSR2 it writes the delays of the event loop since the last signal, and
 * the memory, to the file in LOOP_PROBE. A delay is the time by which a timer of 5 ms is late.
 */
const resolutionMs = 5;
const delay = monitorEventLoopDelay({ resolution: resolutionMs });
delay.enable();

/**
 * The CPU time of the main thread between two turns of a timer. It is an upper bound for the longest synchronous work.
 * Unlike the delay of a timer, it does not include waiting for a core on a busy machine.
 */
const held = createHistogram();
let before = threadMicroseconds();
setInterval(() => {
  const now = threadMicroseconds();
  held.record(Math.max(1, now - before));
  before = now;
}, resolutionMs).unref();

function threadMicroseconds(): number {
  const { user, system } = process.threadCpuUsage();
  return user + system;
}

process.on('SIGUSR2', () => {
  const late = (nanoseconds: number) => Math.max(0, nanoseconds / 1e6 - resolutionMs);
  const { rss, heapTotal, heapUsed, external } = process.memoryUsage();
  // Mapped files count as resident memory, but the kernel can release them when memory is needed.
  const files = Number(/RssFile:\s+(\d+) kB/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]) * 1024;
  const { user, system } = process.cpuUsage();
  writeFileSync(
    process.env['LOOP_PROBE']!,
    JSON.stringify({
      p50: late(delay.percentile(50)),
      p99: late(delay.percentile(99)),
      max: late(delay.max),
      heldP99: held.percentile(99) / 1_000,
      heldMax: held.max / 1_000,
      cpuMs: (user + system) / 1_000,
      rss,
      heapTotal,
      heapUsed,
      external,
      files,
    }),
  );
  delay.reset();
  held.reset();
});
