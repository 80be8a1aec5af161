import { preferenceWeights } from '@wherry/scheduling';
import { extensionPoints, type ExtensionPoint, type PluginsConfiguration, type PluginSet } from './schema.ts';

/** A plugin at one extension point. The weight matters only for Score. */
export interface EnabledPlugin {
  readonly name: string;
  readonly weight: number;
}
export type EnabledPlugins = Readonly<Record<ExtensionPoint, readonly EnabledPlugin[]>>;

/** The available plugins by name, with the extension points that each implements. */
export type AvailablePlugins = ReadonlyMap<string, ReadonlySet<ExtensionPoint>>;

/** The default plugins, in the order in which upstream runs them. */
const defaultPlugins: readonly { readonly name: string; readonly weight?: number }[] = [
  { name: 'SchedulingGates' },
  { name: 'PrioritySort' },
  { name: 'NodeUnschedulable' },
  { name: 'NodeName' },
  { name: 'TaintToleration', weight: preferenceWeights.TaintToleration },
  { name: 'NodeAffinity', weight: preferenceWeights.NodeAffinity },
  { name: 'NodePorts' },
  { name: 'NodeResourcesFit', weight: 1 },
  { name: 'VolumeRestrictions' },
  { name: 'NodeVolumeLimits' },
  { name: 'VolumeBinding' },
  { name: 'VolumeZone' },
  { name: 'PodTopologySpread', weight: preferenceWeights.PodTopologySpread },
  { name: 'InterPodAffinity', weight: preferenceWeights.InterPodAffinity },
  { name: 'DefaultPreemption' },
  { name: 'NodeResourcesBalancedAllocation', weight: 1 },
  { name: 'ImageLocality', weight: 1 },
  { name: 'DefaultBinder' },
  { name: 'NodeDeclaredFeatures' },
];

/**
 * Returns the plugins of a profile at each extension point, according to upstream's rules:
 *
 * 1. Plugins of `multiPoint` run at all extension points that they implement. The default plugins are the first of
 *    them, unless `multiPoint` disables them. A default plugin that is enabled again keeps its place and gets the new
 *    weight.
 * 2. The settings of a single extension point take precedence over `multiPoint`. Plugins in both settings come first,
 *    then the others of `multiPoint`, and then those that only the extension point enables.
 *
 * The configuration must be valid according to `validatePlugins`.
 */
export function enabledPlugins(plugins: PluginsConfiguration, available: AvailablePlugins): EnabledPlugins {
  const multiPoint = mergeWithDefaults(plugins.multiPoint ?? {}, available);
  const entries = extensionPoints.map((point) => [point, expand(plugins[point] ?? {}, multiPoint, point, available)]);
  return Object.fromEntries(entries) as EnabledPlugins;
}

type Entries = NonNullable<PluginSet['enabled']>;

function mergeWithDefaults({ enabled = [], disabled = [] }: PluginSet, available: AvailablePlugins): Entries {
  const isDisabled = ({ name }: { name: string }): boolean =>
    disabled.some((entry) => entry.name === '*' || entry.name === name);
  const defaults = defaultPlugins.filter((entry) => available.has(entry.name) && !isDisabled(entry));
  const replaced = new Set<Entries[number]>();
  const merged = defaults.map((entry) => {
    const replacement = enabled.findLast(({ name }) => name === entry.name);
    if (replacement !== undefined) replaced.add(replacement);
    return replacement ?? entry;
  });
  return [...merged, ...enabled.filter((entry) => !replaced.has(entry))];
}

function expand(
  { enabled = [], disabled = [] }: PluginSet,
  multiPoint: Entries,
  point: ExtensionPoint,
  available: AvailablePlugins,
): EnabledPlugin[] {
  const weigh = ({ name, weight }: Entries[number]): EnabledPlugin => ({ name, weight: weight || 1 });
  const disabledNames = new Set(disabled.map(({ name }) => name));
  if (disabledNames.has('*')) return enabled.map(weigh);
  const specific = new Set(enabled.map(({ name }) => name));
  const overridden = new Set<string>();
  const fromMultiPoint = new Map<string, EnabledPlugin>();
  for (const entry of multiPoint) {
    const { name } = entry;
    if (available.get(name)?.has(point) !== true || disabledNames.has(name)) continue;
    if (specific.has(name)) overridden.add(name);
    else fromMultiPoint.set(name, weigh(entry));
  }
  return [
    ...enabled.filter(({ name }) => overridden.has(name)).map(weigh),
    ...fromMultiPoint.values(),
    ...enabled.filter(({ name }) => !overridden.has(name)).map(weigh),
  ];
}
