import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { BenchClient } from '../../harness/control-plane/bench-client.ts';
import type { Identity } from '../../harness/control-plane/apiserver-process.ts';

/**
 * A separate process: `ready-probe.ts IDENTITY INTERVAL_MS` requests /readyz at that interval until standard input
 * ends, without waiting for earlier responses. Prints a line for each request: the time it was sent (ms since the
 * epoch) and its latency in ms.
 */
const [identityFile, intervalMs] = process.argv.slice(2) as [string, string];
const connections = 8;
using client = new BenchClient(JSON.parse(readFileSync(identityFile, 'utf8')) as Identity, connections);
let over = false;
process.stdin.on('end', () => (over = true)).resume();

await Promise.all(Array.from({ length: connections }, () => client.ask('GET', '/readyz')));
const started = performance.now();
const asked: Promise<void>[] = [];
for (let n = 0; !over; n++) {
  await sleep(Math.max(0, started + n * Number(intervalMs) - performance.now()));
  const sent = performance.now();
  const answered = client.ask('GET', '/readyz');
  asked.push(
    answered.then(() => {
      process.stdout.write(`${performance.timeOrigin + sent} ${performance.now() - sent}\n`);
    }),
  );
}
await Promise.all(asked);
