import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { copyRemedy } from '../../certs/lost-keys.ts';
import { type DaemonName, filesInFlags } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import { extraArgsOf } from '../../config/settings.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { serviceFileFor, serviceRecord, writeServiceFile, readServiceFiles } from '../../daemons/service-files.ts';
import {
  type Damage,
  readJsonFile,
  readRecord,
  type RecordFile,
  writeRecordText,
} from '../../host/files/record-file.ts';
import { isUpHost, hostRecords } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** Whether the state folder is the one that was set up. Nothing is rebuilt in a mount point without its disk. */
export function hasStateFolder(paths: ClusterPaths): boolean {
  const has = (name: string): boolean => existsSync(join(paths.state, name));
  if (has('sysctls-before.json') || has('services/kubelet.json')) return true;
  // `down --keep-data` leaves neither of these. The copy of host.json is no sign: `settings` writes it without the disk.
  return isUpHost(paths) && (has('apiserver/log') || has('runtime.json'));
}

/** Returns the damaged records that have an intact copy. */
export function findDamagedRecords(paths: ClusterPaths, host: Host): Damage[] {
  return recordsOf(paths, host).flatMap(({ path, copyPath }): Damage[] => {
    const { problem } = readJsonFile(path);
    if (problem === undefined || readJsonFile(copyPath).problem !== undefined) return [];
    return [{ files: [path], problem, rebuild: () => copyRecord(copyPath, path) }];
  });
}

/** Returns the records that differ from their copies, because the owner or an older version has written them. */
export function findOutdatedCopies(paths: ClusterPaths, host: Host): RecordFile[] {
  return (hasStateFolder(paths) ? recordsOf(paths, host) : []).filter(({ path, copyPath }) => {
    const { text } = readJsonFile(path);
    return text !== undefined && text !== readJsonFile(copyPath).text;
  });
}

export function copyRecord(from: string, to: string): void {
  const { text } = readJsonFile(from);
  if (text !== undefined) writeRecordText(to, text, statSync(from).mode & 0o777);
}

/** Returns the service files that have no copy either, and are made from the record of the host again. */
export function findLostServices(paths: ClusterPaths, host: Host): Damage[] {
  if (!setupOf(host).hasServices || !hasStateFolder(paths)) return [];
  return hostDaemons(paths, host).flatMap((component): Damage[] => {
    const record = serviceRecord(paths, component.name);
    const { problem } = readRecord(record);
    const rebuild = (): void => {
      // A host that its owner has stopped stays stopped.
      const others = readServiceFiles(paths);
      const wanted = others.length === 0 || others.some((other) => other.wanted);
      writeServiceFile(paths, { ...serviceFileFor(component, undefined), wanted });
    };
    return problem === undefined ? [] : [{ files: [record.path], problem, rebuild }];
  });
}

/** Returns the lost files of the owner that settings name, such as the keys of encryption. Daemons check their content. */
export function findLostSettingsFiles(paths: ClusterPaths, host: Host): Damage[] {
  return settingsFiles(paths, host).flatMap(({ name, path }) => {
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    // Other files, such as a list of tokens, may be empty.
    if (size !== undefined && (size > 0 || name !== 'encryption-provider-config')) return [];
    const problem = `${path}, the file of --${name}, is ${size === undefined ? 'missing' : 'empty'}`;
    const remedy = host.role === 'worker' ? 'write the file again' : copyRemedy(paths, [{ path: resolve(path) }]);
    return [{ files: [path], problem, remedy }];
  });
}

export function settingsFiles(paths: ClusterPaths, host: Host): ReturnType<typeof filesInFlags> {
  const extraArgs = extraArgsOf(host);
  const programs = new Set(hostDaemons(paths, host).map(({ app, name }) => (app ?? name) as DaemonName));
  return filesInFlags([...programs].flatMap((program) => extraArgs[program] ?? []));
}

function recordsOf(paths: ClusterPaths, host: Host): RecordFile[] {
  if (!setupOf(host).hasServices) return hostRecords(paths);
  const services = hostDaemons(paths, host).map(({ name }) => serviceRecord(paths, name));
  return [...hostRecords(paths), ...services];
}
