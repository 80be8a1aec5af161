import type { Pod } from '@wherry/api';
import type { Plugin } from '@wherry/scheduling';
import type { ExternalCheck } from './external-check.ts';

export const defaultSchedulerName = 'default-scheduler';

/** The plugins that schedule the pods with one value of spec.schedulerName, in the order in which they run. */
export interface Profile {
  readonly schedulerName: string;
  /**
   * Percentage of the nodes that must be found suitable before the search ends. With 0, it depends on the size of the
   * cluster.
   */
  readonly percentageOfNodesToScore: number;
  /** Every plugin that is enabled at any extension point. */
  readonly plugins: ReadonlyMap<string, Plugin>;
  readonly preEnqueue: readonly Plugin[];
  readonly queueSort: Plugin;
  readonly preFilter: readonly Plugin[];
  readonly filter: readonly Plugin[];
  readonly postFilter: readonly Plugin[];
  readonly preScore: ReadonlySet<Plugin>;
  readonly score: readonly ScorePlugin[];
  readonly reserve: readonly Plugin[];
  readonly permit: readonly Plugin[];
  readonly preBind: readonly Plugin[];
  readonly bind: readonly Plugin[];
  readonly postBind: readonly Plugin[];
  /** Checks by plugin files and extenders. They run only for nodes that the Filter plugins have accepted. */
  readonly external: readonly ExternalCheck[];
}

export interface ScorePlugin {
  readonly plugin: Plugin;
  readonly weight: number;
}

/** The profiles of a scheduler, by schedulerName. */
export class Profiles {
  readonly #byName: ReadonlyMap<string, Profile>;
  /** The plugin that sorts the queue. All profiles share one queue, so they all have this plugin. */
  readonly queueSort: Plugin;

  constructor(profiles: readonly Profile[]) {
    const [first] = profiles;
    if (first === undefined) throw new Error('a scheduler needs a profile');
    this.queueSort = first.queueSort;
    this.#byName = new Map(profiles.map((profile) => [profile.schedulerName, profile]));
  }

  /** Returns the profile for a pod, or undefined if the pod belongs to another scheduler. */
  of({ spec: { schedulerName } }: Pod): Profile | undefined {
    return this.#byName.get(schedulerName || defaultSchedulerName);
  }
}
