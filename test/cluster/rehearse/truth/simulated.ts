import type { RestClient } from '@wherry/client';
import type { SimulatedNodes } from '@wherry/standalone';
import { expect } from 'vitest';
import { kubectl } from '../../../harness/programs.ts';
import { ok, start } from '../../../harness/run.ts';
import { eventually } from '../../../harness/wait.ts';
import { Observer, type Truth } from './observer.ts';

/** Any control plane with simulated nodes. */
export interface SimulatedTarget {
  readonly client: RestClient;
  readonly nodes: SimulatedNodes;
  /** The environment for kubectl. */
  readonly env: NodeJS.ProcessEnv;
  readonly now: () => number;
}

export const nodeNames = ['node-0', 'node-1', 'node-2'] as const;
export const scenarios = (['drain', 'lose'] as const).flatMap((action) => nodeNames.map((node) => ({ action, node })));
const timeoutMs = 600_000;

/** Stops a node, observes the result, and starts the node again. */
export async function observeLoss({ client, nodes, now }: SimulatedTarget, node: string): Promise<Truth> {
  await using undo = new AsyncDisposableStack();
  await using observer = await Observer.start(client, now);
  observer.begin('lose', node);
  nodes.stop(node);
  undo.defer(() => nodes.start(node));
  return await settledTruth(observer);
}

/** Drains a node with stock kubectl, observes the result, and uncordons the node. */
export async function observeDrain({ client, env, now }: SimulatedTarget, node: string): Promise<Truth> {
  await using undo = new AsyncDisposableStack();
  await using observer = await Observer.start(client, now);
  observer.begin('drain', node);
  const drain = start(kubectl, ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--force'], env);
  undo.defer(async () => {
    drain.child.kill();
    await drain.exited;
    await ok(kubectl, ['uncordon', node], { env });
  });
  await eventually(() => expect(drain.output()).toContain(' evicted'));
  const truth = await settledTruth(observer);
  expect.soft(drain.child.exitCode, drain.output()).toBe(truth.blockers.length === 0 ? 0 : null);
  return truth;
}

export async function settledTruth(observer: Observer): Promise<Truth> {
  await eventually(() => expect(observer.unsettled()).toEqual([]), timeoutMs);
  return observer.finish();
}
