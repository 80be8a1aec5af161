import { join } from 'node:path';
import { defaults, type Apiserver } from '@wherry/apiserver';
import { familyOf } from '@wherry/basics';
import type { Clock, RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { assignLoadBalancers } from '../add-ons/load-balancers.ts';
import type { NodeServer } from '../add-ons/node-server.ts';
import type { Families } from '../nodes/families.ts';
import { SimulatedNodes } from '../nodes/simulated-nodes.ts';
import type { Programs } from '../programs/programs.ts';
import { type NodePreset, presetOf } from '../runtime/presets.ts';
import type { ClusterOptions, NodeOptions } from './options.ts';

interface NodesContext {
  readonly client: RestClient;
  readonly log: Logger;
  readonly clock: Clock;
  readonly server: Apiserver;
  readonly nodeServer: NodeServer | undefined;
  readonly preset: NodePreset | undefined;
}

export const lostAfterMs = 40_000;
/** The size of the nodes of `play`, so that a learner can fill one. */
export const laptopCapacity = { cpu: '4', memory: '8Gi' };
/** The folder beside the store with the files of volumes. It exists if the cluster has ever run programs. */
export const volumesFolder = 'volumes';

/** Loads the code of the option `programs`, if it is set. */
export async function openPrograms(options: ClusterOptions, context: NodesContext): Promise<Programs | undefined> {
  const { programs, store = 'memory' } = options;
  if (!programs) return undefined;
  const { Programs } = await import('../programs/programs.ts');
  return Programs.open({
    ...context,
    serviceRanges: serviceRangesOf(options),
    images: programs === true ? [] : (programs.images ?? []),
    preset: context.preset ?? presetOf(options),
    folder: store === 'memory' ? undefined : join(store.path, volumesFolder),
    trace: (connection) => context.server.traceConnection(connection),
  });
}

/** Starts the simulation, which has no nodes yet. */
export function runNodes(
  options: ClusterOptions,
  { client, log, clock, nodeServer, preset }: NodesContext,
  programs: Programs | undefined,
  components: { run(name: string, work: (signal: AbortSignal) => Promise<void>): void },
): SimulatedNodes {
  const { pods, lostAfterMs: lostMs = lostAfterMs, restartBackOffMs: firstBackOffMs = 10_000 } = nodeOptions(options);
  const settings = {
    behaviour: pods,
    families: familiesOf(options),
    firstBackOffMs,
    isRealistic: options.realistic || preset !== undefined,
    preset: preset ?? presetOf(options),
    runtime: programs,
    heartbeatMs: lostMs / 4,
    leaseDurationSeconds: Math.max(1, Math.round(lostMs / 1000)),
    clock,
  };
  const nodes = new SimulatedNodes(client, settings, log);
  components.run('nodes', (signal) => nodes.run(signal));
  if (nodeServer === undefined) return nodes;
  nodeServer.programs = programs;
  nodeServer.serve(SimulatedNodes.stateOf(nodes));
  components.run('load balancers', (signal) => assignLoadBalancers(client, clock, log, signal));
  if (programs) components.run('programs', (signal) => programs.run(options.sockets !== false, signal));
  return nodes;
}

/** Adds the nodes of the options. The stopped ones keep their Node objects as they are. */
export async function addNodes(
  nodes: SimulatedNodes,
  options: ClusterOptions,
  stopped: readonly string[],
): Promise<void> {
  const names = nodeNames(options);
  if (stopped.length === 0) return nodes.add(names, nodeOptions(options));
  // The addresses of the nodes follow from their order.
  for (const name of names) {
    if (stopped.includes(name)) SimulatedNodes.adopt(nodes, { metadata: { name }, spec: {} }, false);
    else await nodes.add([name], nodeOptions(options));
  }
}

/** Nodes and pods have the families of the ranges for Services. */
export function familiesOf(options: ClusterOptions): Families {
  return serviceRangesOf(options).map(familyOf);
}

export function nodeOptions({ nodes = 1 }: ClusterOptions): NodeOptions {
  return typeof nodes === 'number' ? { count: nodes } : nodes;
}

function nodeNames(options: ClusterOptions): string[] {
  const { count = 1, namePrefix = 'node-' } = nodeOptions(options);
  return Array.from({ length: count }, (_, index) => `${namePrefix}${index}`);
}

function serviceRangesOf({ apiserver }: ClusterOptions): string[] {
  return (apiserver?.serviceClusterIpRange ?? defaults.serviceClusterIpRange).split(',').map((range) => range.trim());
}
