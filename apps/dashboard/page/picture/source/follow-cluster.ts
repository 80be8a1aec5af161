import type { Node, Pod } from '@wherry/api';
import type { TraceMessage } from '@wherry/client/trace';
import { isForbidden } from '../../client/request.ts';
import { pause } from '../../client/watch.ts';
import { apiserver, type Component } from '../model/component.ts';
import type { PictureModel } from '../model/picture-model.ts';
import { PodStates } from '../model/pod-states.ts';
import { nodeInfo, podState } from './node-info.ts';
import type { ServerClock } from './server-clock.ts';

/** The functions with which the page reads the data of a cluster. */
export interface Cluster {
  /** Reads JSON from the apiserver. @throws {Error} with the message of the apiserver */
  readonly read: (path: string) => Promise<unknown>;
  readonly countApiservers: () => Promise<number>;
  /**
   * Returns the lines of an apiserver's trace. If the trace cannot be read, throws an error with the message of the
   * apiserver.
   */
  readonly trace: (index: number, signal: AbortSignal) => AsyncIterable<string>;
}

export interface FollowOptions {
  readonly cluster: Cluster;
  readonly model: PictureModel;
  readonly clock: ServerClock;
  readonly signal: AbortSignal;
  /**
   * Called with an error message when the picture cannot be kept up to date, and with undefined when the problem is
   * solved.
   */
  readonly onProblem: (message: string | undefined) => void;
}

/** The problem of a user who lacks a permission. */
export const forbidden =
  'You may not see the live picture. It needs permission to list all nodes and pods, and to get /debug/wherry/trace.';

const retryMs = 2_000;
/**
 * Interval at which the nodes are listed. They are not watched, because nodes change rarely, but each heartbeat would
 * cause an event.
 */
const nodesMs = 5_000;

/** Updates the model with the messages and nodes of the cluster until the signal aborts. */
export async function followCluster(options: FollowOptions): Promise<void> {
  const { cluster, model, signal, onProblem } = options;
  const problems = new Map<string, string>();
  const note = (part: string, error: Error | undefined): void => {
    if (error === undefined) problems.delete(part);
    else problems.set(part, isForbidden(error) ? forbidden : error.message);
    if (!signal.aborted) onProblem(problems.get('nodes') ?? problems.get('apiservers') ?? lostTraces(problems, count));
  };
  let count = 0;
  while (count === 0 && !signal.aborted) {
    try {
      count = await cluster.countApiservers();
      note('apiservers', undefined);
    } catch (error) {
      note('apiservers', error as Error);
      await pause(retryMs, signal);
    }
  }
  const traces = Array.from({ length: count }, (_, index) =>
    repeat(retryMs, signal, async () => {
      try {
        await readTrace(index, options, () => note(`trace ${index}`, undefined));
        throw new Error('The connection to the API server has ended. Trying again …');
      } catch (error) {
        note(`trace ${index}`, error as Error);
      }
    }),
  );
  const nodes = repeat(nodesMs, signal, () =>
    listNodes(cluster, model).then(
      () => note('nodes', undefined),
      (error: Error) => note('nodes', error),
    ),
  );
  await Promise.all([...traces, nodes]);
}

/**
 * Returns the error message if the traces of all apiservers are lost. If only some apiservers are unavailable, the
 * picture is still correct.
 */
function lostTraces(problems: ReadonlyMap<string, string>, count: number): string | undefined {
  const lost = [...problems].filter(([part]) => part.startsWith('trace '));
  return lost.length === count ? lost[0]?.[1] : undefined;
}

async function readTrace(index: number, options: FollowOptions, onOpen: () => void): Promise<void> {
  const { cluster, model, clock, signal } = options;
  let server: Component | undefined;
  try {
    for await (const line of cluster.trace(index, signal)) {
      const message = JSON.parse(line) as TraceMessage;
      if ('time' in message) clock.catchUp(message.time);
      if (message.type === 'OPENED') {
        server = apiserver(message.apiserver);
        clock.set(message.time);
        model.addApiserver(server);
      }
      // The trace does not have what happened before it, or in a gap.
      if (message.type === 'OPENED' || message.type === 'LOST') await listPods(cluster, model);
      if (message.type === 'OPENED') onOpen();
      else if (message.type === 'STORE') model.setLeader(server!.id, message.isLeader);
      else if (message.type === 'CONNECTION') model.connectionLog.receive(message, clock.now());
      else if (message.type === 'REQUEST' || message.type === 'EVENT') model.receive(message, server!, clock.now());
    }
  } finally {
    if (server !== undefined && !signal.aborted) model.removeApiserver(server);
  }
}

async function listNodes({ read }: Cluster, model: PictureModel): Promise<void> {
  const { items } = (await read('/api/v1/nodes')) as { items: Node[] };
  model.setNodes(items.map(nodeInfo).toSorted((a, b) => compareNames(a.name, b.name)));
}

async function listPods({ read }: Cluster, model: PictureModel): Promise<void> {
  const { items } = (await read('/api/v1/pods')) as { items: Pod[] };
  model.timeline.setPods(new PodStates(items.map(podState)));
}

/** Compares names so that `node-10` comes after `node-9`. */
function compareNames(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}

async function repeat(delayMs: number, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await work();
    await pause(delayMs, signal);
  }
}
