import { mkdirSync, readdirSync, existsSync } from 'node:fs';
import { join, basename } from 'node:path';
import type { Component } from '../config/host.ts';
import { unlessFailing } from '../host/expected-errors.ts';
import { copiesFolder, readRecord, type RecordFile, removeRecord, writeRecord } from '../host/files/record-file.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { daemonCommandLine } from '../host/processes/processes.ts';

/** Desired state of a daemon, stored in `<state>/services/<name>.json`, or in `<state>/up-services`. */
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
  return (names ?? [...new Set([serviceFolder(paths), copyFolder(paths)].flatMap(namesIn))])
    .flatMap((name) => readServiceFile(paths, name) ?? [])
    .sort((a, b) => startRank(a.name) - startRank(b.name) || (a.name < b.name ? -1 : 1));
}

/** Returns undefined if both the file and its copy are missing or damaged. The maintenance then writes them again. */
export function readServiceFile(paths: ClusterPaths, name: string): ServiceFile | undefined {
  return readRecord<ServiceFile>(serviceRecord(paths, name)).value;
}

export function serviceFileFor(component: Component, before: ServiceFile | undefined): ServiceFile {
  const { name, health } = component;
  const generation = newGeneration(before);
  return { name, app: component.app ?? name, command: daemonCommandLine(component), health, wanted: true, generation };
}

/** Returns a new generation number, based on the time. So a removed and recreated service never gets an old number. */
export function newGeneration(before: ServiceFile | undefined): number {
  return Math.max(Date.now(), (before?.generation ?? 0) + 1);
}

export function writeServiceFile(paths: ClusterPaths, service: ServiceFile): void {
  mkdirSync(serviceFolder(paths), { recursive: true, mode: 0o700 });
  writeRecord(serviceRecord(paths, service.name), service);
}

export function removeServiceFile(paths: ClusterPaths, name: string): void {
  removeRecord(serviceRecord(paths, name));
}

function startRank(name: string): number {
  const index = order.findIndex((app) => name === app || name.startsWith(`${app}-`));
  return index === -1 ? order.length : index;
}

function namesIn(path: string): string[] {
  const entries = unlessFailing(['ENOENT'], () => readdirSync(path)) ?? [];
  return entries.filter((entry) => entry.endsWith('.json')).map((entry) => basename(entry, '.json'));
}

/** `wherry up` has a folder of its own, because all versions take `services` as the sign of `init` or `join`. */
export function upServiceFolder(paths: ClusterPaths): string {
  return join(paths.state, 'up-services');
}

export function hasUpServices(paths: ClusterPaths): boolean {
  return existsSync(upServiceFolder(paths)) && !existsSync(join(paths.state, 'services'));
}

export function serviceFolder(paths: ClusterPaths): string {
  return hasUpServices(paths) ? upServiceFolder(paths) : join(paths.state, 'services');
}

export function serviceFilePath(paths: ClusterPaths, name: string): string {
  return join(serviceFolder(paths), `${name}.json`);
}

export function serviceRecord(paths: ClusterPaths, name: string): RecordFile {
  return { path: serviceFilePath(paths, name), copyPath: join(copyFolder(paths), `${name}.json`) };
}

function copyFolder(paths: ClusterPaths): string {
  return join(copiesFolder(paths), basename(serviceFolder(paths)));
}
