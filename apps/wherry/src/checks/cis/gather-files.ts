import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { daemonNames, type DaemonName } from '../../config/extra-args.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { unitName } from '../../daemons/managers/systemd-manager.ts';
import { serviceFilePath } from '../../daemons/service-files.ts';
import { hostRecordPath } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { upSettingsPath } from '../../host/single-host.ts';
import type { DaemonFacts, FileFacts, FileGroups } from './facts.ts';

const unitFolder = '/etc/systemd/system';
const kubeconfigs = ['admin', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'];

export function gatherCisFiles(paths: ClusterPaths, daemons: readonly DaemonFacts[]): FileGroups {
  const named = (daemon: DaemonName, flag: string): FileFacts[] =>
    filesAt(daemons.filter(({ name }) => name === daemon).flatMap(({ flags }) => flags.get(flag) ?? []));
  // `up` keeps the flags of all daemons in one file; `init` and `join` have a file or a unit for each daemon.
  const shared = [hostRecordPath(paths), upSettingsPath(paths)];
  const definitionOf = (name: DaemonName): FileFacts[] =>
    filesAt([...shared, serviceFilePath(paths, name), join(unitFolder, unitName(paths, name))]);
  return {
    definitions: new Map(daemonNames.map((name) => [name, definitionOf(name)])),
    storeData: named('apiserver', 'data-dir'),
    kubeconfigs: Object.fromEntries(kubeconfigs.map((name) => [name, filesAt([kubeconfigPath(paths, name)])])),
    pki: filesBelow(paths.pki),
    clientCa: named('kubelet', 'client-ca-file'),
    kubeletConfig: named('kubelet', 'config'),
  };
}

/** Returns the files that exist. */
function filesAt(paths: readonly string[]): FileFacts[] {
  return paths.flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false });
    return found === undefined ? [] : { path, mode: found.mode & 0o7777, uid: found.uid, gid: found.gid };
  });
}

function filesBelow(folder: string): FileFacts[] {
  if (filesAt([folder]).length === 0) return [];
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return filesAt([folder, ...names.toSorted().map((name) => join(folder, name))]);
}
