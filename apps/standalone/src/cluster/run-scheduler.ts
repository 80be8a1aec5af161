import { Registry } from '@wherry/daemon/metrics';
import { createScheduler, readConfiguration, type KubeSchedulerConfiguration } from '@wherry/scheduler';
import type { ComponentContext } from './run-controllers.ts';

const type = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' };

/**
 * Creates a scheduler without leader election and HTTP server. @throws {Error} for an invalid configuration or plugin
 * file
 */
export async function prepareScheduler(
  settings: KubeSchedulerConfiguration,
  { client, log, clock, startingComponents }: ComponentContext,
): Promise<(signal: AbortSignal) => Promise<void>> {
  const { configuration } = readConfiguration({ ...type, ...settings }, process.cwd());
  const { signal: never } = new AbortController();
  const metrics = new Registry();
  const created = await createScheduler({ client, configuration, metrics, log, clock, signal: never });
  const { scheduler, informers, close } = created;
  startingComponents.add('scheduler');
  return async (signal) => {
    const work = async (): Promise<void> => {
      try {
        await informers.waitForSync(signal);
      } catch (error) {
        if (signal.aborted) return;
        throw error;
      }
      startingComponents.delete('scheduler');
      await scheduler.run(signal);
    };
    try {
      await Promise.all([informers.run(signal), work()]);
    } finally {
      startingComponents.delete('scheduler');
      await close();
    }
  };
}
