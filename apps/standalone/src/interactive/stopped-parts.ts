import { setTimeout as sleep } from 'node:timers/promises';
import { namespaces } from '@wherry/api';
import {
  controlPlaneParts,
  readStoppedParts,
  readStoppedStatus,
  stoppedAnnotation,
  stoppedPartsNamespace,
  stoppedStatusAnnotation,
} from '@wherry/api/stopped-parts';
import { deepEqual, isConflict, nameSelector } from '@wherry/apimachinery';
import { EventRecorder, Informer, runWorkers, WorkQueue, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { NodeShape } from '../nodes/node-object.ts';
import { SimulatedNodes } from '../nodes/simulated-nodes.ts';

export interface PartsContext {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Logger;
  readonly nodes: SimulatedNodes;
  readonly nodeShape: NodeShape;
  readonly components: {
    run(name: string, work: (signal: AbortSignal) => Promise<void>): void;
    stop(name: string): Promise<void>;
    start(name: string): Promise<void>;
  };
  readonly startingComponents: ReadonlySet<string>;
  /** Receives the parts that are stopped, at the start and after each change. */
  readonly onStoppedParts?: ((parts: readonly string[]) => void) | undefined;
}

const startPollMs = 10;

/** Returns the parts that an earlier run with the same data has left stopped. */
export async function readSavedParts(client: RestClient): Promise<string[] | undefined> {
  return readStoppedParts(await client.resource(namespaces).get(stoppedPartsNamespace));
}

/** Removes the annotations that an earlier run with the same data has left. */
export async function removeStoppedParts(client: RestClient): Promise<void> {
  if ((await readSavedParts(client)) === undefined) return;
  await annotate(client, { [stoppedAnnotation]: null, [stoppedStatusAnnotation]: null });
}

/** Lets the parts follow the annotation from now on. @param stopped the parts that were not started */
export async function followStoppedParts(stopped: readonly string[], context: PartsContext): Promise<void> {
  const known = stopped.filter((part) => partsOf(context).includes(part));
  await annotate(context.client, { [stoppedAnnotation]: known.join(), [stoppedStatusAnnotation]: known.join() });
  context.onStoppedParts?.(known);
  context.components.run('stopped parts', (signal) => follow(new Set(known), context, signal));
}

async function follow(stopped: Set<string>, context: PartsContext, signal: AbortSignal): Promise<void> {
  const { client, clock, log } = context;
  const informer = new Informer(client, namespaces, { fieldSelector: nameSelector(stoppedPartsNamespace) });
  const queue = new WorkQueue({ clock });
  const enqueue = (): void => queue.add(stoppedPartsNamespace);
  informer.addHandler({ onAdd: enqueue, onUpdate: enqueue });
  const onError = (error: unknown): void => log.warn({ err: error }, 'event not written');
  const recorder = new EventRecorder(client, 'simulation', { now: () => clock.epochMs(), onError });

  const sync = async (key: string): Promise<undefined> => {
    const namespace = informer.store.get(key);
    if (namespace === undefined) return;
    const named = readStoppedParts(namespace);
    const parts = new Set(partsOf(context));
    const wanted = new Set(named).intersection(parts);
    for (const part of wanted.difference(stopped)) {
      await stopPart(part, context);
      stopped.add(part);
    }
    for (const part of stopped.difference(wanted)) {
      await startPart(part, context, signal);
      stopped.delete(part);
    }
    context.onStoppedParts?.([...stopped]);
    const unknown = named?.find((part) => !parts.has(part));
    if (unknown !== undefined) {
      const message = `${stoppedAnnotation} names ${unknown}, which is neither scheduler, controllers nor a simulated node.`;
      recorder.event({ ...namespace, apiVersion: 'v1', kind: 'Namespace' }, 'Warning', 'UnknownPart', message);
    }
    if (named !== undefined && deepEqual(readStoppedStatus(namespace), [...stopped])) return;
    const annotations = { [stoppedAnnotation]: (named ?? []).join(), [stoppedStatusAnnotation]: [...stopped].join() };
    await annotate(client, annotations, namespace.metadata.resourceVersion).catch((error: unknown) => {
      // The newer version of the Namespace causes another sync.
      if (!isConflict(error)) throw error;
    });
  };
  const logError = (key: string, error: unknown): void => log.warn({ key, err: error }, 'part not stopped or started');
  await Promise.all([informer.run(signal), runWorkers(queue, 1, sync, signal, logError)]);
  queue.shutDown();
  await recorder.flush();
}

function partsOf({ nodes }: PartsContext): string[] {
  return [...controlPlaneParts, ...nodes.names];
}

async function stopPart(part: string, { nodes, components }: PartsContext): Promise<void> {
  if (nodes.names.includes(part)) nodes.stop(part);
  else await components.stop(part);
}

async function startPart(part: string, context: PartsContext, signal: AbortSignal): Promise<void> {
  const { nodes, nodeShape, components, startingComponents } = context;
  if (nodes.names.includes(part)) return SimulatedNodes.boot(nodes, part, nodeShape);
  await components.start(part);
  while (startingComponents.has(part)) await sleep(startPollMs, undefined, { signal });
}

async function annotate(
  client: RestClient,
  annotations: Record<string, string | null>,
  resourceVersion?: string,
): Promise<void> {
  const patch = { metadata: { annotations, resourceVersion } };
  await client.resource(namespaces).patch(stoppedPartsNamespace, patch, { type: 'merge' });
}
