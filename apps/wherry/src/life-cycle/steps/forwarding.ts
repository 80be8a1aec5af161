import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { readJsonOrWarn } from '../../host/files/record-file.ts';
import { namedClustersRunFolder } from '../../host/paths.ts';
import { listLinks } from '../virtual-hosts/commands.ts';

/** The beginning of the names of the machine's interfaces to named clusters. */
export const linkPrefix = 'wherry_';
export const forwardingSetting = 'net/ipv4/ip_forward';
const settingPath = `/proc/sys/${forwardingSetting}`;
/**
 * All clusters of the machine share one setting, so the last one restores it. This file exists while forwarding is on
 * only for the sake of Wherry, and lists the bridges of the machine at that time. A reboot resets both.
 */
const markPath = join(namedClustersRunFolder, 'forwarding.json');

export function isForwarding(): boolean {
  return readFileSync(settingPath, 'utf8').trim() === '1';
}

export async function requireForwarding(): Promise<void> {
  if (isForwarding()) return;
  await writeMark();
  writeFileSync(settingPath, '1');
}

/** Returns whether forwarding would be off without the named clusters. */
export function isForwardingBorrowed(): boolean {
  return existsSync(markPath);
}

/** Leaves it to the named clusters to turn forwarding off. Returns false if none is running. */
export async function handOverForwarding(): Promise<boolean> {
  if (!existsSync(namedClustersRunFolder) || !(await hasRunningClusters())) return false;
  await writeMark();
  return true;
}

/** Turns forwarding off after the last named cluster, unless it was on before. */
export async function releaseForwarding(): Promise<void> {
  if (!isForwardingBorrowed() || (await hasRunningClusters())) return;
  const bridges = readJsonOrWarn<{ bridges: string[] }>(markPath, 'IP forwarding stays on')?.bridges;
  // A new bridge belongs to Docker, libvirt or a kubelet that has found forwarding on, and depends on it.
  if (bridges && (await listBridges()).every((name) => bridges.includes(name))) writeFileSync(settingPath, '0');
  rmSync(markPath);
}

async function writeMark(): Promise<void> {
  mkdirSync(namedClustersRunFolder, { recursive: true });
  writeFileAtomicallySync(markPath, JSON.stringify({ version: 1, bridges: await listBridges() }));
}

async function hasRunningClusters(): Promise<boolean> {
  return [...(await listLinks()).keys()].some((name) => name.startsWith(linkPrefix));
}

async function listBridges(): Promise<string[]> {
  const links = [...(await listLinks()).values()];
  return links.filter(({ linkinfo }) => linkinfo?.info_kind === 'bridge').map(({ ifname }) => ifname);
}
