// Changes Wherry's entries in the lists of daemon.json, and keeps those of the host's owner.
import { isDeepStrictEqual } from 'node:util';
import { CliError } from '@wherry/command-line';
import { defaultDockerEndpoint, dockerConfigurationPath } from '../host/paths.ts';
import {
  changeDockerConfiguration,
  findDockerd,
  readDockerSettings,
  writeDockerSettings,
} from './docker-configuration.ts';
import { dockerClient, isEngineRunning } from './docker-engine.ts';
import type { DockerLists } from './registries/for-docker.ts';

type ListName = keyof DockerLists;

interface RegistryConfig {
  readonly Mirrors?: string[] | null;
  readonly IndexConfigs?: Record<string, { readonly Secure: boolean }> | null;
}

export const emptyLists: DockerLists = { 'registry-mirrors': [], 'insecure-registries': [] };
const listNames = Object.keys(emptyLists) as ListName[];
const flags = { 'registry-mirrors': '--registry-mirror', 'insecure-registries': '--insecure-registry' };

export function listsOf(entries: (name: ListName) => readonly string[]): DockerLists {
  return { 'registry-mirrors': entries('registry-mirrors'), 'insecure-registries': entries('insecure-registries') };
}

/** Returns the entries that are in force or in daemon.json, except Wherry's own. */
export async function readOtherEntries(endpoint: string, own: DockerLists): Promise<DockerLists> {
  const inForce = await readListsInForce(endpoint);
  return listsOf((name) => {
    const written = endpoint === defaultDockerEndpoint ? readList(name).map(withoutSlash) : [];
    return [...new Set([...inForce[name], ...written])].filter((entry) => !own[name].includes(entry));
  });
}

/** @throws {CliError} if these entries cannot be added. dockerd does not start with a list in both a flag and its file. */
export function checkDockerLists(endpoint: string, wanted: DockerLists): void {
  for (const name of listNames.filter((one) => wanted[one].length > 0))
    if (findDockerd(endpoint, name).args.some((arg) => arg.split('=')[0] === flags[name]))
      throw new CliError(
        `dockerd runs with ${flags[name]}, so Wherry cannot add to that list; move the values to "${name}" in ${dockerConfigurationPath}, and restart Docker`,
      );
}

/** Replaces Wherry's entries. A stopped engine reads the change at its next start. */
export async function changeDockerLists(endpoint: string, before: DockerLists, after: DockerLists): Promise<void> {
  const names = listNames.filter((name) => before[name].length + after[name].length > 0);
  if (names.length === 0) return;
  const isOwn = (name: ListName, entry: string): boolean =>
    [...before[name], ...after[name]].includes(withoutSlash(entry));
  const isInForce = async (): Promise<boolean> => {
    const inForce = await readListsInForce(endpoint);
    return names.every((name) => {
      const own = inForce[name].filter((entry) => isOwn(name, entry));
      // Only mirrors have an order.
      if (name === 'registry-mirrors') return isDeepStrictEqual(own, after[name]);
      return isDeepStrictEqual(new Set(own), new Set(after[name]));
    });
  };
  const lists = listsOf((name) => [...after[name], ...readList(name).filter((entry) => !isOwn(name, entry))]);
  const settings = readDockerSettings();
  for (const name of names) settings[name] = lists[name];
  if ((await isEngineRunning(endpoint)) && !(await isInForce()))
    await changeDockerConfiguration(endpoint, { name: names.join(' and '), change: () => settings, isInForce });
  // Docker keeps a list that is missing at a reload, so an empty one is removed only afterwards.
  for (const name of names) if (lists[name].length === 0) delete settings[name];
  if (!isDeepStrictEqual(settings, readDockerSettings())) writeDockerSettings(settings);
}

async function readListsInForce(endpoint: string): Promise<DockerLists> {
  const { RegistryConfig: config } = (await dockerClient(endpoint).info()) as { RegistryConfig?: RegistryConfig };
  const insecure = Object.entries(config?.IndexConfigs ?? {}).filter(([, { Secure }]) => !Secure);
  return {
    'registry-mirrors': (config?.Mirrors ?? []).map(withoutSlash),
    'insecure-registries': insecure.map(([host]) => host),
  };
}

function readList(name: ListName): string[] {
  const list = readDockerSettings()[name] ?? [];
  if (Array.isArray(list) && list.every((entry) => typeof entry === 'string')) return list;
  throw new CliError(`"${name}" in ${dockerConfigurationPath} must be a list of strings`);
}

function withoutSlash(url: string): string {
  return url.replace(/\/$/, '');
}
