import type { TestProject } from 'vitest/node';
import { claimRun, own, sweep } from '../../harness/hosts/hosts.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /** The number of the shared hosts. The first test file that needs them creates them. */
    sharedRun: number;
  }
}

/**
 * Runs before and after the whole suite. $WHERRY_RUN selects the hosts that an earlier run has kept with $WHERRY_KEEP.
 */
export default async function setup({ provide }: TestProject): Promise<() => Promise<void>> {
  const kept = process.env['WHERRY_RUN'];
  const run = kept === undefined ? await claimRun() : Number(kept);
  if (kept !== undefined) own(run);
  provide('sharedRun', run);
  return async () => {
    if (process.env['WHERRY_KEEP'] === undefined) await sweep(run);
  };
}
