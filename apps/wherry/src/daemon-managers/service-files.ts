import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { Component } from '../daemons/components.ts';
import type { ClusterPaths } from '../host/paths.ts';

/** Desired state of a daemon, stored in `<state>/services/<name>.json`. */
export interface ServiceFile {
  name: string;
  /** Folder of the program in apps/. */
  app: string;
  command: string[];
  health: Component['health'];
  /** Whether the daemon should run. It is false after `wherry stop`. */
  wanted: boolean;
  /** Number that increases with every change and every requested restart. */
  generation: number;
}

/** Start order of the daemons. They are stopped in reverse order. */
const order = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'];

/** Returns the services with the given names, or all, in start order. */
export function readServiceFiles(paths: ClusterPaths, names?: readonly string[]): ServiceFile[] {
  return (names ?? namesIn(serviceFolder(paths)))
    .flatMap((name) => readServiceFile(paths, name) ?? [])
    .sort((a, b) => startRank(a.name) - startRank(b.name) || (a.name < b.name ? -1 : 1));
}

export function readServiceFile(paths: ClusterPaths, name: string): ServiceFile | undefined {
  try {
    return JSON.parse(readFileSync(serviceFilePath(paths, name), 'utf8')) as ServiceFile;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Returns a new generation number, based on the time. So a removed and recreated service never gets an old number. */
export function newGeneration(before: ServiceFile | undefined): number {
  return Math.max(Date.now(), (before?.generation ?? 0) + 1);
}

export function writeServiceFile(paths: ClusterPaths, service: ServiceFile): void {
  mkdirSync(serviceFolder(paths), { recursive: true, mode: 0o700 });
  writeFileAtomicallySync(serviceFilePath(paths, service.name), `${JSON.stringify(service, null, 2)}\n`);
}

export function removeServiceFile(paths: ClusterPaths, name: string): void {
  rmSync(serviceFilePath(paths, name), { force: true });
}

function startRank(name: string): number {
  const index = order.findIndex((app) => name === app || name.startsWith(`${app}-`));
  return index === -1 ? order.length : index;
}

function namesIn(path: string): string[] {
  try {
    return readdirSync(path).flatMap((entry) => (entry.endsWith('.json') ? [entry.slice(0, -'.json'.length)] : []));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

function serviceFolder(paths: ClusterPaths): string {
  return join(paths.state, 'services');
}

export function serviceFilePath(paths: ClusterPaths, name: string): string {
  return join(serviceFolder(paths), `${name}.json`);
}
