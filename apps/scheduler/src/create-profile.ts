import type { Plugin } from '@wherry/scheduling';
import type { PluginFile, ProfileSettings } from './configuration/configuration.ts';
import { enabledPlugins } from './configuration/enabled-plugins.ts';
import { extensionPointsOf } from './configuration/extension-points.ts';
import type { ExtensionPoint } from './configuration/schema.ts';
import type { ExternalCheck } from './framework/external-check.ts';
import type { Profile } from './framework/profile.ts';
import { builtInPlugins, type PluginHost } from './plugins/index.ts';

/** A plugin that a user has written, after its file was loaded. */
export interface LoadedPluginFile {
  readonly file: PluginFile;
  readonly points: ReadonlySet<ExtensionPoint>;
  /** The plugin for the extension point PreBind, if the file implements it. Filter and Score run through `check`. */
  readonly plugin: Plugin;
  /**
   * Creates the check that runs Filter and Score of the plugin. `weight` is undefined if the profile does not use its
   * scores.
   */
  check(options: { readonly filters: boolean; readonly weight: number | undefined }): ExternalCheck;
}

export function createProfile(
  { schedulerName, percentageOfNodesToScore, plugins: sets, options }: ProfileSettings,
  host: PluginHost,
  files: readonly LoadedPluginFile[] = [],
  extenders: readonly ExternalCheck[] = [],
): Profile {
  const plugins = new Map(builtInPlugins(host, options).map((plugin) => [plugin.name, plugin]));
  const available = new Map([...plugins.values()].map((plugin) => [plugin.name, extensionPointsOf(plugin)]));
  for (const { file, points, plugin } of files) {
    plugins.set(file.name, plugin);
    available.set(file.name, points);
  }
  const enabled = enabledPlugins(sets, available);
  const isFile = (name: string): boolean => files.some(({ file }) => file.name === name);
  const at = (point: ExtensionPoint): Plugin[] => enabled[point].flatMap(({ name }) => plugins.get(name) ?? []);
  const builtInAt = (point: ExtensionPoint): Plugin[] => at(point).filter(({ name }) => !isFile(name));
  const [queueSort] = at('queueSort');
  if (queueSort === undefined) throw new Error(`profile ${schedulerName} has no plugin that sorts the queue`);
  return {
    schedulerName,
    percentageOfNodesToScore,
    plugins,
    preEnqueue: at('preEnqueue'),
    queueSort,
    preFilter: at('preFilter'),
    filter: builtInAt('filter'),
    postFilter: at('postFilter'),
    preScore: new Set(at('preScore')),
    score: enabled.score.flatMap(({ name, weight }) => {
      const plugin = plugins.get(name);
      return plugin === undefined || isFile(name) ? [] : [{ plugin, weight }];
    }),
    reserve: at('reserve'),
    permit: at('permit'),
    preBind: at('preBind'),
    bind: at('bind'),
    postBind: at('postBind'),
    external: [
      ...files.map(({ file: { name }, check }) => {
        const weight = enabled.score.find((entry) => entry.name === name)?.weight;
        return check({ filters: enabled.filter.some((entry) => entry.name === name), weight });
      }),
      ...extenders,
    ],
  };
}
