import type { KubeObject } from '@wherry/apimachinery';
import type { Forecast } from '@wherry/rehearsal/report';
import type { Change } from '@wherry/rehearsal/request';
import { expect } from 'vitest';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { startSource } from './source-cluster.ts';

export interface SetUp {
  /** These objects are created while node-0 is the only node. */
  readonly objects: readonly KubeObject[];
  /** Commands that run after node-1 has joined. */
  readonly commands?: string;
}

/** Starts a cluster with two nodes for the current test. */
export async function prepare({ objects, commands }: SetUp) {
  const { cluster, kubeconfig, play } = await startSource(objects);
  const env = { KUBECONFIG: kubeconfig, STOCK: kubectl };
  const paste = async (lines: string): Promise<string> => {
    const output = await ok('bash', ['-ec', `kubectl() { "$STOCK" "$@"; }\n${lines}`], { env });
    await cluster.clock.advance('30s');
    return output;
  };
  /** Returns the forecast for the workload web, or for its Service. */
  const forecast = async (change: Change, of: 'workload' | 'Service' = 'workload'): Promise<Forecast> => {
    const report = await play(change);
    const found = report.forecasts.filter(
      ({ object: { kind, name } }) => name === 'web' && (kind === 'Service') === (of === 'Service'),
    );
    expect(found, JSON.stringify(report)).toHaveLength(1);
    return found[0]!;
  };
  if (commands) await paste(commands);
  return { paste, forecast };
}
