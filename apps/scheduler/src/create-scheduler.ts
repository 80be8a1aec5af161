import { EventRecorder, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import { AssumedVolumes, ClusterState } from '@wherry/scheduling';
import { ClusterStorage } from './binding/cluster-storage.ts';
import type { SchedulerConfiguration } from './configuration/configuration.ts';
import { createProfile } from './create-profile.ts';
import { connectExtender } from './extenders/post-json.ts';
import { createHttpExtender } from './extenders/http-extender.ts';
import { Profiles } from './framework/profile.ts';
import { createSchedulerInformers, type SchedulerInformers } from './informers.ts';
import { createSchedulerMetrics } from './metrics.ts';
import { loadPluginFile, type RunningPluginFile } from './plugin-files/load-plugin-file.ts';
import { ProfileEvents } from './profile-events.ts';
import { Scheduler } from './scheduler.ts';
import { createSchedulerWriter } from './binding/scheduler-writer.ts';

export interface CreateSchedulerOptions {
  readonly client: RestClient;
  readonly configuration: SchedulerConfiguration;
  readonly metrics: Registry;
  readonly log: Logger;
  readonly clock?: Clock | undefined;
  readonly signal: AbortSignal;
}

export interface SchedulerWithInformers {
  readonly scheduler: Scheduler;
  readonly informers: SchedulerInformers;
  /** Writes the remaining events, and ends the threads of plugin files. */
  close(): Promise<void>;
}

/** Creates a scheduler with its profiles, plugin files and extenders. @throws {Error} if a plugin file is invalid */
export async function createScheduler(options: CreateSchedulerOptions): Promise<SchedulerWithInformers> {
  const { client, configuration, metrics, log, clock } = options;
  const write = createSchedulerWriter(client, clock);
  const storage = new ClusterStorage(client, log, clock);
  const state = new ClusterState();
  const files: RunningPluginFile[] = [];
  const stopFiles = async (): Promise<void> => void (await Promise.all(files.map((file) => file.stop())));
  try {
    const profiles = await createProfiles(options, state, files, {
      bind: (info, nodeName, signal) => write.bind(info.pod, nodeName, signal),
      storage,
      assumedVolumes: new AssumedVolumes(),
    });
    const recorder = new ProfileEvents(
      configuration.profiles.map(({ schedulerName }) => schedulerName),
      (schedulerName) =>
        new EventRecorder(client, schedulerName, {
          now: clock && (() => clock.epochMs()),
          onError: (error) => log.warn({ err: error }, 'event not written'),
        }),
    );
    const { queueTiming, parallelism } = configuration;
    const scheduler: Scheduler = new Scheduler({
      profiles,
      state,
      storage,
      write,
      recorder,
      metrics: createSchedulerMetrics(metrics, () => scheduler.queue.counts),
      log,
      clock,
      queueTiming,
      parallelism,
    });
    const close = async (): Promise<void> => void (await Promise.all([recorder.flush(), stopFiles()]));
    return { scheduler, informers: createSchedulerInformers(client, scheduler, log, storage), close };
  } catch (error) {
    await stopFiles();
    throw error;
  }
}

/**
 * Creates the configured profiles. Adds each loaded plugin file to `files`, even if another one is invalid, so that the
 * caller can end its thread.
 * @throws {Error} if a plugin file is invalid
 */
export async function createProfiles(
  { configuration, log, signal }: Pick<CreateSchedulerOptions, 'configuration' | 'log' | 'signal'>,
  state: ClusterState,
  files: RunningPluginFile[],
  host: Parameters<typeof createProfile>[1],
): Promise<Profiles> {
  const { parallelism } = configuration;
  const extenders = await Promise.all(
    configuration.extenders.map(async (settings) => createHttpExtender(settings, await connectExtender(settings), log)),
  );
  const profiles = configuration.profiles.map(async (settings) => {
    const own = await Promise.all(
      settings.pluginFiles.map(async (file) => {
        const loaded = await loadPluginFile(file, state, parallelism, signal);
        files.push(loaded);
        return loaded;
      }),
    );
    return createProfile(settings, host, own, extenders);
  });
  // All files are loaded before an error is reported, so that the caller can end their threads.
  const results = await Promise.allSettled(profiles);
  const errors = results.flatMap((result) => (result.status === 'rejected' ? (result.reason as Error).message : []));
  if (errors.length > 0) throw new Error(errors.join('; '));
  return new Profiles(await Promise.all(profiles));
}
