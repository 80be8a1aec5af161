import { fieldDuplicate, fieldForbidden, fieldInvalid, type FieldError } from '@wherry/apimachinery';
import type { Plugin } from '@wherry/scheduling';
import { enabledPlugins, type AvailablePlugins } from './enabled-plugins.ts';
import { extensionPoints, type ExtensionPoint, type PluginsConfiguration, type PluginSet } from './schema.ts';

/** Plugins of upstream's scheduler that Wherry does not have. A configuration may disable them, but not enable them. */
export const unsupportedPlugins: ReadonlySet<string> = new Set(['DynamicResources', 'GangScheduling']);

/** Returns the name of an extension point in upstream's error messages, such as ScorePlugin. */
const pluginType = (point: ExtensionPoint): string => `${point.slice(0, 1).toUpperCase()}${point.slice(1)}Plugin`;

/** Checks the names and the combination of the plugins of one profile. */
export function validatePlugins(
  path: string,
  schedulerName: string,
  plugins: PluginsConfiguration,
  available: AvailablePlugins,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const point of ['placementGenerate', 'placementScore'] as const) {
    if (plugins[point] !== undefined)
      errors.push(fieldForbidden(`${path}.${point}`, 'this scheduler does not schedule pod groups'));
  }
  for (const point of ['multiPoint', ...extensionPoints] as const)
    errors.push(...validateSet(`${path}.${point}`, plugins[point] ?? {}, point, available));
  if (errors.length > 0) return errors;

  const enabled = enabledPlugins(plugins, available);
  const profile = `profile with scheduler name "${schedulerName}"`;
  if (enabled.queueSort.length !== 1) {
    const detail = `only one queue sort plugin required for ${profile}, but got ${enabled.queueSort.length}`;
    errors.push(fieldInvalid(`${path}.queueSort`, enabled.queueSort, detail));
  }
  if (enabled.bind.length === 0)
    errors.push(fieldInvalid(`${path}.bind`, [], `at least one bind plugin is needed for ${profile}`));
  return errors;
}

/**
 * Checks that plugins that need their own PreFilter for Filter, or their own PreScore for Score, run at both extension
 * points.
 */
export function validatePluginDependencies(
  path: string,
  configured: PluginsConfiguration,
  available: AvailablePlugins,
  builtIn: readonly Plugin[],
): FieldError[] {
  const enabled = enabledPlugins(configured, available);
  const runs = (name: string, point: ExtensionPoint): boolean => enabled[point].some((entry) => entry.name === name);
  return builtIn.flatMap(({ name, needsPreFilter, needsPreScore }) => {
    const errors: FieldError[] = [];
    const check = (point: ExtensionPoint, needed: ExtensionPoint): void => {
      if (!runs(name, point) || runs(name, needed)) return;
      const detail = `plugin "${name}" is enabled for ${point} and needs ${needed}: enable or disable both`;
      errors.push(fieldForbidden(`${path}.${needed}`, detail));
    };
    if (needsPreFilter === true) check('filter', 'preFilter');
    if (needsPreScore === true) check('score', 'preScore');
    return errors;
  });
}

function validateSet(
  path: string,
  { enabled = [], disabled = [] }: PluginSet,
  point: ExtensionPoint | 'multiPoint',
  available: AvailablePlugins,
): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, { name, weight = 0 }] of enabled.entries()) {
    const field = `${path}.enabled[${i}]`;
    const problem = problemOf(name, point, available);
    if (problem !== undefined) errors.push(fieldInvalid(`${field}.name`, name, problem));
    else if (seen.has(name)) errors.push(fieldDuplicate(`${field}.name`, name));
    seen.add(name);
    // The sum of all scores stays an exact integer.
    if (weight < 0 || weight > 1_000_000)
      errors.push(fieldInvalid(`${field}.weight`, weight, 'not in valid range [0, 1000000]'));
  }
  for (const [i, { name }] of disabled.entries()) {
    if (name !== '*' && !available.has(name) && !unsupportedPlugins.has(name))
      errors.push(fieldInvalid(`${path}.disabled[${i}].name`, name, `plugin "${name}" does not exist`));
  }
  return errors;
}

function problemOf(
  name: string,
  point: ExtensionPoint | 'multiPoint',
  available: AvailablePlugins,
): string | undefined {
  const points = available.get(name);
  if (unsupportedPlugins.has(name) && points === undefined)
    return `this scheduler does not have upstream's plugin "${name}"`;
  if (point === 'multiPoint') return points === undefined ? `plugin "${name}" does not exist` : undefined;
  if (points === undefined) return `${pluginType(point)} "${name}" does not exist`;
  return points.has(point) ? undefined : `plugin "${name}" does not extend ${pluginType(point)} plugin`;
}
