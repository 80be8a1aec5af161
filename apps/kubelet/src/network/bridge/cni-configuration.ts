import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ignoreMissing, parseIp, writeFileAtomically } from '@wherry/basics';
import { builtInConfigurationFile, parseNetwork, type PluginConfiguration } from '@wherry/cni';
import type { Logger } from '../../logger.ts';
import type { ExistingSandbox } from '../existing-sandboxes.ts';
import { podNetworkNames } from './pod-network-names.ts';

/** CRI-O would check each new pod, and the plugin bridge would fail, because udev changes the address of the host's veth. */
export const builtInNetwork = { cniVersion: '0.4.0', name: 'wherry', disableCheck: true } as const;

/**
 * Makes a CRI runtime connect sandboxes to the kubelet's bridge, with CNI's reference plugins bridge and host-local. The
 * kubelet still writes all routes and rules, also those of host ports. Plugins that add-ons have appended stay.
 * @param settings.dir the directory for the state of the pod network
 */
export async function writeCniConfiguration(
  folder: string,
  { podCidrs, mtu, dir }: { readonly podCidrs: readonly string[]; readonly mtu: number; readonly dir: string },
  log: Logger,
): Promise<void> {
  const ranges = podCidrs.map((subnet) => [{ subnet }]);
  const ipam = { type: 'host-local', ranges, dataDir: resolve(dir, 'host-local') };
  const bridge = {
    type: 'bridge',
    bridge: podNetworkNames.bridge,
    isDefaultGateway: true,
    hairpinMode: true,
    mtu,
    ipam,
  };
  const path = join(folder, builtInConfigurationFile);
  const plugins = await readPlugins(path).catch((err: unknown) => {
    log.warn({ path, err }, 'damaged network configuration replaced');
    return [];
  });
  // Add-ons write the file in their own layout, and again after each change.
  if (isDeepStrictEqual(plugins[0], bridge)) return;
  const text = JSON.stringify({ ...builtInNetwork, plugins: [bridge, ...plugins.filter(isChained)] }, undefined, 2);
  await mkdir(folder, { recursive: true });
  await writeFileAtomically(path, `${text}\n`, { mode: 0o644 });
}

export async function readChainedPlugins(folder: string): Promise<PluginConfiguration[]> {
  return (await readPlugins(join(folder, builtInConfigurationFile))).filter(isChained);
}

async function readPlugins(path: string): Promise<readonly PluginConfiguration[]> {
  const text = await readFile(path, 'utf8').catch(ignoreMissing);
  try {
    return text ? parseNetwork(text).plugins : [];
  } catch (cause) {
    throw new Error(`invalid network configuration ${path}: ${(cause as Error).message}`, { cause });
  }
}

const isChained = ({ type }: PluginConfiguration): boolean => type !== 'bridge';

/**
 * Repairs the records of the plugin host-local: a file for each address, with the id of its sandbox and the interface.
 * The plugin would assign an address without a file again, and would never release one with a damaged file.
 */
export async function restoreHostLocal(dir: string, sandboxes: readonly ExistingSandbox[], log: Logger): Promise<void> {
  const folder = resolve(dir, 'host-local', 'wherry');
  await mkdir(folder, { recursive: true });
  const owners = new Map(sandboxes.flatMap(({ id, ips = [] }) => ips.map((address) => [address, id] as const)));
  for (const address of new Set([...owners.keys(), ...(await readdir(folder))])) {
    if (parseIp(address) === undefined) continue;
    const path = join(folder, address);
    if ((await readFile(path, 'utf8').catch(ignoreMissing))?.endsWith('\r\neth0')) continue;
    const id = owners.get(address);
    await (id === undefined ? rm(path, { force: true }) : writeFileAtomically(path, `${id}\r\neth0`));
    log.warn({ path }, id === undefined ? 'damaged address record removed' : 'address record rebuilt');
  }
}
