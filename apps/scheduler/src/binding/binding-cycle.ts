import type { PodInfo } from '@wherry/scheduling';
import type { Profile } from '../framework/profile.ts';
import type { Stopwatch } from '../framework/stopwatch.ts';

/** An error of a plugin, with upstream's message. */
export class PluginError extends Error {
  constructor(stage: string, plugin: string, cause: unknown) {
    const message = cause instanceof Error ? cause.message : String(cause);
    super(`running ${stage} plugin "${plugin}": ${message}`, { cause });
  }
}
/** The error of a plugin that binds pods. A status 404 as its cause means that the pod no longer exists. */
export class BindError extends PluginError {}

export interface PodAssignment {
  readonly info: PodInfo;
  readonly nodeName: string;
  readonly signal: AbortSignal;
  readonly stopwatch: Stopwatch;
}

/**
 * Runs the Permit and PreBind plugins, after which a pod can be bound. `wait` receives the promise of each plugin that
 * does not finish at once. @throws {PluginError}
 */
export async function prepareBinding(
  profile: Profile,
  { info, nodeName, signal, stopwatch }: PodAssignment,
  wait: (work: Promise<void>) => Promise<void>,
): Promise<void> {
  for (const stage of ['permit', 'preBind'] as const) {
    const point = stage === 'permit' ? 'Permit' : 'PreBind';
    for (const plugin of profile[stage]) {
      try {
        const work = plugin[stage]?.(info, nodeName, signal);
        if (work !== undefined) await wait(work);
      } catch (error) {
        stopwatch.lap(point, 'Error');
        throw new PluginError(point, plugin.name, error);
      }
    }
    stopwatch.lap(point, 'Success');
  }
}

/** Binds a pod with the first extender or plugin that accepts the task. @throws {BindError} */
export async function bindPod(profile: Profile, { info, nodeName, signal, stopwatch }: PodAssignment): Promise<void> {
  const binders = [...profile.external.filter((check) => check.isInterested(info)), ...profile.bind];
  for (const binder of binders) {
    try {
      if ((await binder.bind?.(info, nodeName, signal)) === true) return stopwatch.lap('Bind', 'Success');
    } catch (error) {
      stopwatch.lap('Bind', 'Error');
      throw new BindError('Bind', binder.name, error);
    }
  }
  throw new Error('no plugin binds pods');
}
