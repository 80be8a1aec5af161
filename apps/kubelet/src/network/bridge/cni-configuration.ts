import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseIp, writeFileAtomically } from '@wherry/basics';
import { builtInConfigurationFile } from '@wherry/cni';
import { ignoreMissing } from '../../files.ts';
import type { Logger } from '../../logger.ts';
import type { ExistingSandbox } from '../existing-sandboxes.ts';
import { podNetworkNames } from './pod-network-names.ts';

/**
 * Makes a CRI runtime connect sandboxes to the kubelet's bridge, with CNI's reference plugins bridge and host-local. The
 * kubelet still writes all routes and rules, also those of host ports.
 * @param settings.dir the directory for the state of the pod network
 */
export async function writeCniConfiguration(
  folder: string,
  { podCidrs, mtu, dir }: { readonly podCidrs: readonly string[]; readonly mtu: number; readonly dir: string },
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
  const text = `${JSON.stringify({ cniVersion: '0.4.0', name: 'wherry', plugins: [bridge] }, undefined, 2)}\n`;
  const path = join(folder, builtInConfigurationFile);
  if ((await readFile(path, 'utf8').catch(ignoreMissing)) === text) return;
  await mkdir(folder, { recursive: true });
  await writeFileAtomically(path, text, { mode: 0o644 });
}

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
