import {
  AssumedVolumes,
  filterPlugins,
  listedStorage,
  type FilterOptions,
  type Plugin,
  type VolumeStorage,
} from '@wherry/scheduling';
import { defaultBinder, type BindPod } from './default-binder.ts';
import { defaultPreemption, type PreemptionOptions } from './default-preemption.ts';
import { imageLocality } from './image-locality.ts';
import {
  nodeResourcesBalancedAllocation,
  type BalancedAllocationOptions,
} from './node-resources-balanced-allocation.ts';
import { prioritySort } from './priority-sort.ts';
import { schedulingGates } from './scheduling-gates.ts';

/** The options of the built-in plugins, by plugin name. Options that are not configured have their default values. */
export interface PluginOptions extends FilterOptions {
  readonly DefaultPreemption: PreemptionOptions;
  readonly NodeResourcesBalancedAllocation: BalancedAllocationOptions;
}

/** The functions and data of the scheduler that the plugins use. */
export interface PluginHost {
  readonly bind: BindPod;
  readonly storage: VolumeStorage;
  readonly assumedVolumes: AssumedVolumes;
}

/** An empty storage, for schedulers whose pods have no volumes. */
export const emptyVolumeStorage: Pick<PluginHost, 'storage' | 'assumedVolumes'> = {
  storage: listedStorage({}),
  assumedVolumes: new AssumedVolumes(),
};

/** All built-in plugins. */
export function builtInPlugins({ bind, storage, assumedVolumes }: PluginHost, options: PluginOptions): Plugin[] {
  return [
    schedulingGates,
    prioritySort,
    ...filterPlugins(storage, assumedVolumes, options),
    defaultPreemption(options.DefaultPreemption),
    nodeResourcesBalancedAllocation(options.NodeResourcesBalancedAllocation),
    imageLocality,
    defaultBinder(bind),
  ];
}
