import { isolate } from './isolation.ts';
import { up } from '../../harness/run.ts';

/**
 * Starts the cluster of the suite, and then restricts the scheduler and the controller-manager to connections to the
 * apiserver.
 */
export async function suiteUp(...flags: string[]): Promise<void> {
  await up(...flags);
  await isolate();
}
