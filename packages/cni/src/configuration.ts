import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readTextFile } from '@wherry/basics';

/** The folder that add-ons use, and those of the packages of Debian, Arch and Fedora. */
export const usualPluginFolders: readonly string[] = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni'];
export const usualConfigurationFolder = '/etc/cni/net.d';
/** The configuration of Wherry's own network for a CRI runtime. Its name sorts before those of other networks. */
export const builtInConfigurationFile = '00-wherry.conflist';
const supportedVersions = ['0.3.0', '0.3.1', '0.4.0', '1.0.0', '1.1.0'];

export interface PluginConfiguration {
  readonly type: string;
  readonly capabilities?: Readonly<Record<string, boolean>>;
}

/** A network: plugins that are called one after another. */
export interface Network {
  readonly name: string;
  readonly cniVersion: string;
  readonly disableCheck: boolean;
  readonly disableGC: boolean;
  readonly plugins: readonly PluginConfiguration[];
}

/**
 * Reads the first configuration file of a folder, in the order of the names. As in containerd, a mistake in that file
 * does not select the next one, which would give pods another network.
 * @throws {Error} if there is no file, if it is invalid, or if a plugin is missing
 */
export async function readNetwork(folder: string, pluginFolders: readonly string[]): Promise<Network> {
  const names = existsSync(folder) ? await readdir(folder) : [];
  const [first] = names.filter((name) => /\.(conflist|conf|json)$/.test(name)).sort();
  if (first === undefined) throw new Error(`no network configuration found in ${folder}`);
  const path = join(folder, first);
  try {
    const network = parseNetwork(await readTextFile(path));
    for (const { type } of network.plugins) findPlugin(type, pluginFolders);
    return network;
  } catch (error) {
    throw new Error(`invalid network configuration ${path}: ${(error as Error).message}`, { cause: error });
  }
}

/** Parses a configuration list, or the configuration of a single plugin. */
export function parseNetwork(text: string): Network {
  const found: unknown = JSON.parse(text);
  if (!isObject(found)) throw new Error('it is no JSON object');
  const { name, cniVersion, cniVersions, disableCheck, disableGC, plugins = [found] } = found;
  if (typeof name !== 'string' || !/^[a-z\d][\w.-]*$/i.test(name)) throw new Error('"name" is missing or invalid');
  const offered: unknown[] = [cniVersion, cniVersions].flat();
  const version = supportedVersions.findLast((one) => offered.includes(one));
  if (version === undefined) throw new Error(`"cniVersion" must be one of ${supportedVersions.join(', ')}`);
  if (!Array.isArray(plugins) || plugins.length === 0) throw new Error('"plugins" must be a list of plugins');
  if (!plugins.every(isPlugin)) throw new Error('each plugin needs a "type", which is the name of its program');
  return { name, cniVersion: version, disableCheck: isTrue(disableCheck), disableGC: isTrue(disableGC), plugins };
}

/** Returns the path of a plugin's program. */
export function findPlugin(type: string, folders: readonly string[]): string {
  const path = folders.map((folder) => join(folder, type)).find((candidate) => existsSync(candidate));
  if (path === undefined) throw new Error(`failed to find plugin "${type}" in path [${folders.join(' ')}]`);
  return path;
}

function isPlugin(value: unknown): value is PluginConfiguration {
  return isObject(value) && typeof value['type'] === 'string' && /^\w[\w.-]*$/.test(value['type']);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Version 0.4.0 of the specification has strings for its switches. */
function isTrue(value: unknown): boolean {
  return value === true || value === 'true';
}
