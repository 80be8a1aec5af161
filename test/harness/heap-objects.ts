import { text } from 'node:stream/consumers';
import { getHeapSnapshot } from 'node:v8';

/**
 * Returns the number of live objects on the heap of this process, with strings and V8's internal objects.
 * Call it from a file named `*.heap.test.ts`, which gets its own process.
 */
export async function countHeapObjects(): Promise<number> {
  return Number(/"node_count":(\d+)/.exec(await text(getHeapSnapshot()))?.[1]);
}
