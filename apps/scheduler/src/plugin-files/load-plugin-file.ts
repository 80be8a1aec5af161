import type { ClusterView, Plugin, PodInfo, PodRejection } from '@wherry/scheduling';
import { PluginError } from '../binding/binding-cycle.ts';
import type { PluginFile } from '../configuration/configuration.ts';
import type { LoadedPluginFile } from '../create-profile.ts';
import type { ExternalCheck } from '../framework/external-check.ts';
import { PluginRunner, type NodePluginCall } from './plugin-runner.ts';

export interface RunningPluginFile extends LoadedPluginFile {
  stop(): Promise<void>;
}

/**
 * Loads a plugin file, which contains a scheduler plugin of the user, and runs it in its own thread.
 * @throws {Error} if the file has no valid plugin
 */
export async function loadPluginFile(
  file: PluginFile,
  view: ClusterView,
  parallelism: number,
  signal: AbortSignal,
): Promise<RunningPluginFile> {
  const { name, path } = file;
  const runner = new PluginRunner(file, parallelism);
  const methods = await runner.start(signal).catch((error: unknown) => {
    throw new Error(`plugin "${name}" (${path}): ${(error as Error).message}`, { cause: error });
  });
  const call: CallPlugin = async (method, { pod }, nodes, stop) => {
    try {
      return await runner.call(method, pod, nodes, stop);
    } catch (error) {
      throw new PluginError(method === 'filter' ? 'Filter' : 'Score', name, error);
    }
  };
  const plugin: Plugin = { name, followsPlacements: true };
  if (methods.includes('preBind')) {
    plugin.preBind = async (info, nodeName, stop) => {
      const node = view.node(nodeName);
      if (node !== undefined) await runner.call('preBind', info.pod, [{ node }], stop);
    };
  }
  return {
    file,
    points: new Set(methods),
    plugin,
    check: ({ filters, weight }) => checkOf(name, call, filters, weight),
    stop: () => runner.stop(),
  };
}

type CallPlugin = (
  method: 'filter' | 'score',
  info: PodInfo,
  nodes: readonly NodePluginCall[],
  signal: AbortSignal,
) => Promise<readonly (string | number | undefined)[]>;

function checkOf(name: string, call: CallPlugin, filters: boolean, weight: number | undefined): ExternalCheck {
  const check: ExternalCheck = { name, isInterested: () => filters || weight !== undefined };
  if (filters) {
    check.filter = async (info, nodes, signal) => {
      const reasons = await call(
        'filter',
        info,
        nodes.map((node) => ({ node })),
        signal,
      );
      // Preemption does not help, because the plugin only sees the pods that are on the node now.
      const rejection = (reason: string): PodRejection => ({ unresolvable: true, reasons: [reason] });
      return new Map(
        nodes.flatMap(({ name: node }, i) => (reasons[i] === undefined ? [] : [[node, rejection(String(reasons[i]))]])),
      );
    };
    check.preempt = async (info, candidates, view, signal) => {
      const calls = candidates.flatMap(({ node: nodeName, victims }) => {
        const node = view.node(nodeName);
        return node === undefined ? [] : [{ node, withoutPods: victims.map(({ key }) => key) }];
      });
      const reasons = await call('filter', info, calls, signal);
      const accepted = new Set(calls.flatMap(({ node }, i) => (reasons[i] === undefined ? node.name : [])));
      return candidates.filter(({ node }) => accepted.has(node));
    };
  }
  if (weight !== undefined) {
    check.score = async (info, nodes, signal) => {
      const scores = await call(
        'score',
        info,
        nodes.map((node) => ({ node })),
        signal,
      );
      return new Map(nodes.map(({ name: node }, i) => [node, Number(scores[i]) * weight]));
    };
  }
  return check;
}
