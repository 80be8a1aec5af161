import { createPluginOptions } from '../configuration/plugin-options.ts';
import { createProfile } from '../create-profile.ts';
import { defaultSchedulerName, Profiles, type Profile } from '../framework/profile.ts';
import { emptyVolumeStorage, type PluginHost } from '../plugins/index.ts';
import { podFixture } from './pod-fixture.ts';

/** Returns the profiles of a scheduler without a configuration file: only the default one. */
export function createDefaultProfiles(bind: PluginHost['bind'], storage = emptyVolumeStorage): Profiles {
  const settings = {
    schedulerName: defaultSchedulerName,
    percentageOfNodesToScore: 0,
    plugins: {},
    options: createPluginOptions({}),
    pluginFiles: [],
  };
  return new Profiles([createProfile(settings, { bind, ...storage })]);
}

/** The profiles of a scheduler without configuration, whose bindings always succeed. */
export const defaultProfiles = createDefaultProfiles(async () => undefined);
export const defaultProfile = defaultProfiles.of(podFixture({ name: 'any' })) as Profile;
