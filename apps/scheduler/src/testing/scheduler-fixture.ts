import type { Pod } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { ClusterState } from '@wherry/scheduling';
import { readConfiguration } from '../configuration/read-configuration.ts';
import type { ExtenderConfiguration, ProfileConfiguration } from '../configuration/schema.ts';
import { createProfiles } from '../create-scheduler.ts';
import type { RunningPluginFile } from '../plugin-files/load-plugin-file.ts';
import { emptyVolumeStorage } from '../plugins/index.ts';
import { createSchedulerMetrics } from '../metrics.ts';
import { Scheduler } from '../scheduler.ts';

export interface SchedulerFixture extends AsyncDisposable {
  readonly scheduler: Scheduler;
  /** Resolves with the node name of a pod, or with the message of its condition PodScheduled. */
  outcomeOf(pod: Pod): Promise<string>;
  /** Names of preempted pods. */
  readonly preempted: string[];
}

/** Runs a scheduler with a configuration, but without an apiserver: the test adds nodes and pods. */
export async function startScheduler(
  settings: { readonly profiles?: ProfileConfiguration[]; readonly extenders?: ExtenderConfiguration[] },
  directory: string,
): Promise<SchedulerFixture> {
  const type = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' };
  const { configuration } = readConfiguration({ ...type, ...settings }, directory);
  const log = createLogger('test');
  log.level = 'silent';
  const stop = new AbortController();
  const { signal } = stop;
  const state = new ClusterState();
  const files: RunningPluginFile[] = [];
  const waiting = new Map<string, (outcome: string) => void>();
  const preempted: string[] = [];
  const bind = async ({ metadata }: Pod, nodeName: string): Promise<void> => waiting.get(metadata.name)?.(nodeName);
  const profiles = await createProfiles({ configuration, log, signal }, state, files, {
    bind: ({ pod }, nodeName) => bind(pod, nodeName),
    ...emptyVolumeStorage,
  });
  const scheduler: Scheduler = new Scheduler({
    profiles,
    state,
    write: {
      bind,
      markUnscheduled: async ({ metadata }, { message }) => waiting.get(metadata.name)?.(message),
      withdrawNomination: async () => undefined,
      preempt: async ({ metadata }) => void preempted.push(metadata.name),
    },
    recorder: { event: () => undefined },
    metrics: createSchedulerMetrics(new Registry(), () => scheduler.queue.counts),
    log,
  });
  const running = scheduler.run(signal);
  return {
    scheduler,
    preempted,
    outcomeOf(pod) {
      const { promise, resolve } = Promise.withResolvers<string>();
      waiting.set(pod.metadata.name, resolve);
      scheduler.changes.setPod(undefined, pod);
      return promise;
    },
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      await Promise.all(files.map((file) => file.stop()));
    },
  };
}
