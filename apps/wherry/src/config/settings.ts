import { type ClusterConfiguration, clusterExtraArgs, configurationProblems } from './cluster-configuration.ts';
import { type ExtraArgs, extraArgsProblems } from './extra-args.ts';
import { hostSettings } from './setting-table.ts';
import { rowsOf, valueProblems, type ValuesOf } from './setting.ts';

/** The settings of a host, with those of its cluster. */
export interface Settings extends ValuesOf<typeof hostSettings> {
  cluster: ClusterConfiguration;
}

/**
 * Returns only the settings of a larger record, such as a host. Unset fields are present as undefined, so that
 * `{ ...host, ...settings }` replaces all of them.
 */
export function settingsOf(record: Settings): Settings {
  const fields = Object.keys(hostSettings) as (keyof typeof hostSettings)[];
  return { cluster: record.cluster, ...Object.fromEntries(fields.map((field) => [field, record[field]])) };
}

/** Returns the problems that show without a look at the host. */
export function settingsProblems(settings: Settings): string[] {
  const problems = [
    ...configurationProblems(settings.cluster),
    ...extraArgsProblems({ kubelet: settings.kubeletExtraArgs ?? [] }),
    ...valueProblems(settings, rowsOf(hostSettings)),
  ];
  return [...new Set(problems)];
}

/** Returns the additional flags of all daemons of a host. */
export function extraArgsOf({ cluster, kubeletExtraArgs = [] }: Settings): ExtraArgs {
  return { ...clusterExtraArgs(cluster), kubelet: kubeletExtraArgs };
}

/** Returns a copy of a configuration without undefined fields and empty sections. */
export function removeEmptyFields<T>(value: T): T {
  if (Array.isArray(value)) return value.map(removeEmptyFields) as T;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, removeEmptyFields(item) as unknown] as const);
  return Object.fromEntries(entries.filter(([, item]) => !isEmpty(item))) as T;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}
