import { resolve } from 'node:path';
import {
  decode,
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  formatFieldErrors,
  isMap,
  type FieldError,
  type JsonMap,
} from '@wherry/apimachinery';
import { mustParseDuration } from '@wherry/basics';
import { defaultSchedulerName } from '../framework/profile.ts';
import { defaultQueueTiming } from '../framework/scheduling-queue.ts';
import { builtInPlugins, emptyVolumeStorage } from '../plugins/index.ts';
import type { PluginFile, ProfileSettings, SchedulerConfiguration } from './configuration.ts';
import type { AvailablePlugins } from './enabled-plugins.ts';
import { extensionPointsOf } from './extension-points.ts';
import { createPluginOptions, validatePluginArgs } from './plugin-options.ts';
import {
  configurationApiVersion,
  KubeSchedulerConfiguration,
  extensionPoints,
  configurationKind,
  pluginArgsSchemas,
  type ExtensionPoint,
  type PluginArgs,
  type ProfileConfiguration,
} from './schema.ts';
import { readExtenders } from './read-extenders.ts';
import { readLeaderElection, type LeaderElectionFlags } from './read-leader-election.ts';
import { unsupportedPlugins, validatePluginDependencies, validatePlugins } from './validate-plugins.ts';

export interface ConfigurationFile {
  readonly configuration: SchedulerConfiguration;
  /** Settings for leader election and the kubeconfig. They are used if the flags of the daemon are not set. */
  readonly flags: LeaderElectionFlags & { readonly kubeconfig?: string };
}

/** The extension points that a plugin file can implement. */
export const pluginFileExtensionPoints: ReadonlySet<ExtensionPoint> = new Set<ExtensionPoint>([
  'filter',
  'score',
  'preBind',
]);

const plugins = builtInPlugins({ bind: async () => undefined, ...emptyVolumeStorage }, createPluginOptions({}));
const builtIn: AvailablePlugins = new Map(plugins.map((plugin) => [plugin.name, extensionPointsOf(plugin)]));

/**
 * Reads a KubeSchedulerConfiguration. Relative paths of plugin files start at `directory`.
 * @throws {Error} with upstream's messages for all problems at once
 */
export function readConfiguration(document: unknown, directory: string): ConfigurationFile {
  const object = decodeConfiguration(document);
  const errors: FieldError[] = [];
  const flags = readLeaderElection(object.leaderElection ?? {}, errors);
  const extenders = readExtenders(object.extenders ?? [], errors);
  const ignoredResources = extenders.flatMap(({ managedResources = [] }) =>
    managedResources.filter((resource) => resource.ignoredByScheduler).map(({ name }) => name),
  );
  const configuration = {
    parallelism: object.parallelism ?? 16,
    queueTiming: readQueueTiming(object, errors),
    delayCacheUntilActive: object.delayCacheUntilActive ?? false,
    requestLimit: readRequestLimit(object, errors),
    profiles: readProfiles(object, { directory, ignoredResources }, errors),
    extenders,
  };
  validateGlobals(object, errors);
  if (errors.length > 0) throw new Error(formatFieldErrors(errors));
  const kubeconfig = object.clientConnection?.kubeconfig;
  return { configuration, flags: { ...flags, ...(kubeconfig ? { kubeconfig } : {}) } };
}

/** The settings of a scheduler without a configuration file. */
export const defaultConfiguration: SchedulerConfiguration = readConfiguration(
  { apiVersion: configurationApiVersion, kind: configurationKind },
  '.',
).configuration;

function decodeConfiguration(document: unknown): KubeSchedulerConfiguration {
  const map: JsonMap = isMap(document) ? document : {};
  for (const field of ['kind', 'apiVersion'])
    if (!map[field]) throw new Error(`Object '${field === 'kind' ? 'Kind' : field}' is missing in the configuration`);
  if (map['kind'] !== configurationKind || map['apiVersion'] !== configurationApiVersion) {
    const found = `no kind ${JSON.stringify(map['kind'])} is registered for version ${JSON.stringify(map['apiVersion'])}`;
    throw new Error(
      `${found}, expected ${JSON.stringify(configurationKind)} of version ${JSON.stringify(configurationApiVersion)}`,
    );
  }
  const { object, errors, strict } = decode(KubeSchedulerConfiguration, document);
  const all = [...errors, ...strict.map((problem) => `strict decoding error: ${problem}`)];
  for (const [i, profile] of (object.profiles ?? []).entries()) {
    for (const [j, entry] of (profile.pluginConfig ?? []).entries()) {
      const problems = decodeArgs(entry);
      if (problems.length === 0) continue;
      all.push(
        `decoding .profiles[${i}].pluginConfig[${j}]: decoding args for plugin ${entry.name}: ${problems.join(', ')}`,
      );
    }
  }
  if (all.length > 0) throw new Error(all.join(', '));
  return object;
}

/** Replaces the arguments of a built-in plugin with their decoded form. Returns the problems. */
function decodeArgs(entry: NonNullable<ProfileConfiguration['pluginConfig']>[number]): string[] {
  const { name, args = {} } = entry;
  if (!isBuiltInWithArgs(name)) return [];
  const expected = `${name}Args`;
  const found = isMap(args) ? (args['kind'] ?? expected) : expected;
  if (found !== expected) return [`args for plugin ${name} were not of type ${expected}, got ${JSON.stringify(found)}`];
  const { object, errors, strict } = decode(pluginArgsSchemas[name], args);
  entry.args = object;
  return [...errors, ...strict];
}

function isBuiltInWithArgs(name: string): name is keyof PluginArgs {
  return Object.hasOwn(pluginArgsSchemas, name);
}

function readQueueTiming(object: KubeSchedulerConfiguration, errors: FieldError[]) {
  const { podInitialBackoffSeconds: initial = 1, podMaxBackoffSeconds: max = 10 } = object;
  if (initial <= 0) errors.push(fieldInvalid('podInitialBackoffSeconds', initial, 'must be greater than 0'));
  if (max < initial)
    errors.push(fieldInvalid('podMaxBackoffSeconds', max, 'must be greater than or equal to PodInitialBackoffSeconds'));
  return { ...defaultQueueTiming, initialBackoffMs: initial * 1_000, maxBackoffMs: max * 1_000 };
}

function readRequestLimit({ clientConnection = {} }: KubeSchedulerConfiguration, errors: FieldError[]) {
  const { qps = 0, burst = 0, contentType, acceptContentTypes } = clientConnection;
  for (const [name, value] of Object.entries({ contentType, acceptContentTypes })) {
    if (value && value !== 'application/json')
      errors.push(fieldInvalid(`clientConnection.${name}`, value, 'this scheduler only uses application/json'));
  }
  if (burst < 0) errors.push(fieldInvalid('clientConnection.burst', burst, 'must be non-negative'));
  // Upstream's burst without a value is 100. A negative qps disables the limit.
  return qps > 0 ? { perSecond: qps, burst: burst || 100 } : undefined;
}

function validateGlobals(object: KubeSchedulerConfiguration, errors: FieldError[]): void {
  const { parallelism = 16, percentageOfNodesToScore = 0 } = object;
  if (parallelism <= 0)
    errors.push(fieldInvalid('parallelism', parallelism, 'should be an integer value greater than zero'));
  errors.push(...validatePercentage('percentageOfNodesToScore', percentageOfNodesToScore));
  for (const field of ['enableProfiling', 'enableContentionProfiling'] as const)
    if (object[field] === true) errors.push(fieldForbidden(field, 'this scheduler has no endpoints for profiling'));
}

function validatePercentage(path: string, value: number): FieldError[] {
  return value < 0 || value > 100 ? [fieldInvalid(path, value, 'not in valid range [0-100]')] : [];
}

interface ProfileContext {
  readonly directory: string;
  /** Extended resources that only extenders check, and not NodeResourcesFit. */
  readonly ignoredResources: readonly string[];
}

function readProfiles(
  { profiles = [], percentageOfNodesToScore = 0 }: KubeSchedulerConfiguration,
  context: ProfileContext,
  errors: FieldError[],
): ProfileSettings[] {
  const [first = {}, ...others] = profiles;
  const named =
    others.length === 0 ? [{ ...first, schedulerName: first.schedulerName ?? defaultSchedulerName }] : profiles;
  const seen = new Set<string>();
  return named.map((profile, i) => {
    const path = `profiles[${i}]`;
    const { schedulerName = '' } = profile;
    if (schedulerName === '') errors.push(fieldRequired(`${path}.schedulerName`, ''));
    else if (seen.has(schedulerName)) errors.push(fieldDuplicate(`${path}.schedulerName`, schedulerName));
    seen.add(schedulerName);
    errors.push(...validatePercentage(`${path}.percentageOfNodesToScore`, profile.percentageOfNodesToScore ?? 0));
    return {
      schedulerName,
      percentageOfNodesToScore: profile.percentageOfNodesToScore ?? percentageOfNodesToScore,
      plugins: profile.plugins ?? {},
      ...readPluginConfig(path, profile, context, errors),
    };
  });
}

function readPluginConfig(
  path: string,
  { schedulerName = '', plugins: sets = {}, pluginConfig = [] }: ProfileConfiguration,
  { directory, ignoredResources }: ProfileContext,
  errors: FieldError[],
): Pick<ProfileSettings, 'options' | 'pluginFiles'> {
  const args: Record<string, unknown> = {};
  const pluginFiles: PluginFile[] = [];
  const seen = new Set<string>();
  for (const [i, entry] of pluginConfig.entries()) {
    const field = `${path}.pluginConfig[${i}]`;
    const { name } = entry;
    if (seen.has(name)) errors.push(fieldDuplicate(field, name));
    seen.add(name);
    if (isBuiltInWithArgs(name)) {
      args[name] = entry.args;
      errors.push(...validatePluginArgs(name, `${field}.args`, entry.args as PluginArgs[typeof name]));
    } else {
      const file = readPluginFile(field, name, entry.args, directory, errors);
      if (file !== undefined) pluginFiles.push(file);
    }
  }
  const available = new Map([...builtIn, ...pluginFiles.map(({ name }) => [name, pluginFileExtensionPoints] as const)]);
  const problems = validatePlugins(`${path}.plugins`, schedulerName, sets, available);
  errors.push(...problems);
  if (problems.length === 0) errors.push(...validatePluginDependencies(`${path}.plugins`, sets, available, plugins));
  for (const { name } of pluginFiles) {
    const isEnabled = (['multiPoint', ...extensionPoints] as const).some((point) =>
      sets[point]?.enabled?.some((entry) => entry.name === name),
    );
    if (!isEnabled) errors.push(fieldInvalid(`${path}.pluginConfig`, name, 'the plugin is not enabled in plugins'));
  }
  const options = createPluginOptions(args as Partial<PluginArgs>);
  const fit = options.NodeResourcesFit;
  const ignored = new Set([...fit.ignoredResources, ...ignoredResources]);
  return { options: { ...options, NodeResourcesFit: { ...fit, ignoredResources: ignored } }, pluginFiles };
}

const defaultPluginTimeoutMs = 5_000;

function readPluginFile(
  path: string,
  name: string,
  args: unknown,
  directory: string,
  errors: FieldError[],
): PluginFile | undefined {
  const fail = (field: string, value: unknown, detail: string): undefined =>
    void errors.push(fieldInvalid(`${path}.${field}`, value, detail));
  if (builtIn.has(name)) return fail('name', name, `plugin "${name}" has no arguments`);
  if (unsupportedPlugins.has(name))
    return fail('name', name, `this scheduler does not have upstream's plugin "${name}"`);
  const { file, timeout, ...own } = isMap(args) ? args : {};
  if (typeof file !== 'string' || file === '')
    return fail(
      'args.file',
      file,
      `plugin "${name}" is not built in, so this must be the path of its TypeScript or JavaScript file`,
    );
  let timeoutMs = defaultPluginTimeoutMs;
  if (timeout !== undefined) {
    try {
      timeoutMs = mustParseDuration(typeof timeout === 'string' ? timeout : JSON.stringify(timeout));
    } catch (error) {
      return fail('args.timeout', timeout, (error as Error).message);
    }
    if (timeoutMs <= 0 || timeoutMs > 60_000)
      return fail('args.timeout', timeout, 'must be greater than 0 and at most 1m');
  }
  return { name, path: resolve(directory, file), timeoutMs, args: own };
}
