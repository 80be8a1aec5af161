import { hostname } from 'node:os';
import { resolve, dirname } from 'node:path';
import { hostOfUrl } from '@wherry/basics';
import { type CommandSpec, list, string, UsageError } from '@wherry/command-line';
import { controlPlaneAt } from '../../config/control-plane.ts';
import { hostControlPlane } from '../../config/host.ts';
import { readJoinedHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { apiserverDataFolder } from '../../host/store-folders.ts';
import { openSnapshot } from '../../store/backups/archive.ts';
import { formatMemberId } from '../../store/etcd-client.ts';
import { writePrivateFile, readStore } from '../../store/read-store.ts';
import { etcdConnectionFlags, requireArguments, storeNeeds } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { requireOutputFile } from '../output-file.ts';
import { outputFlags, formatBytes, printTable } from '../output.ts';

const saveCommand = defineClusterCommand({
  name: 'save',
  summary: 'Save a backup of the store to a file',
  usage: 'FILE [flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  checkArguments: (invocation) => requireOutputFile(invocation, 'snapshot file'),
  run: async (invocation) => {
    const [file] = requireArguments(invocation, ['snapshot file']);
    const bytes = await writePrivateFile(resolve(invocation.io.cwd, file), readStore(invocation.flags));
    invocation.out(`Snapshot saved at ${file} (${formatBytes(bytes)})\n`);
  },
});

const statusCommand = defineClusterCommand({
  name: 'status',
  summary: 'Verify a backup file and show its revision, number of keys and size',
  usage: 'FILE [flags]',
  flags: outputFlags,
  needs: [],
  run: async (invocation) => {
    const [file] = requireArguments(invocation, ['snapshot file']);
    const { snapshotStatus } = await import('@wherry/store/backup');
    const read = await openSnapshot(resolve(invocation.io.cwd, file));
    const found = await snapshotStatus(read());
    const hash = found.hash.toString(16);
    printTable(invocation, {
      columns: ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE'],
      rows: [[hash, String(found.revision), String(found.totalKeys), formatBytes(found.totalSizeBytes)]],
      json: {
        ...found,
        hash,
        clusterId: formatMemberId(found.clusterId),
        members: found.members.map(({ name }) => name),
      },
    });
  },
});

const restoreCommand = defineClusterCommand({
  name: 'restore',
  summary: 'Restore a backup to the data directory of a new member',
  usage: 'FILE --data-dir=DIR [flags]',
  description: `Restore a backup to the data directory of a member of a new store. The file is from "wherry backup", from
"wherry etcd snapshot save", or a scheduled backup.

Stop all members of the old store first. If the new store has several members, run this command for each of them with the
same backup file and the same --initial-cluster, and start the apiservers with this --initial-cluster as well.`,
  flags: {
    'data-dir': string('Directory to create for the restored data; use it as --data-dir of the apiserver'),
    'initial-cluster': list('All members of the new store, as name=peerURL,... (default: this host alone)'),
    'initial-cluster-token': string(
      'Unique name of the new store, so that members of different clusters never mix',
      'wherry',
    ),
  },
  needs: [],
  run: async (invocation) => {
    const [file] = requireArguments(invocation, ['snapshot file']);
    const { flags, io } = invocation;
    if (flags['data-dir'] === '') throw new UsageError('--data-dir is required');
    const { restoreStore } = await import('@wherry/store/backup');
    const path = resolve(io.cwd, flags['data-dir']);
    const initialCluster =
      flags['initial-cluster'].length > 0 ? parseInitialCluster(flags['initial-cluster']) : thisHostAlone(path);
    const options = { path, initialCluster, initialClusterToken: flags['initial-cluster-token'] };
    const read = await openSnapshot(resolve(io.cwd, file));
    await requireOldStoreStopped(resolve(io.cwd, file), path, initialCluster);
    const { revision, totalKeys } = await restoreStore(read, options);
    invocation.out(`Restored ${totalKeys} keys at revision ${revision} into ${flags['data-dir']}\n`);
  },
});

/** @throws {CliError} if the data directory is that of this control plane, and its cluster still runs */
async function requireOldStoreStopped(
  file: string,
  dataDirectory: string,
  initialCluster: Record<string, string[]>,
): Promise<void> {
  const paths = pathsAround(dataDirectory);
  const host = dataDirectory === apiserverDataFolder(paths, { name: 'apiserver' }) ? readJoinedHost(paths) : undefined;
  if (host === undefined) return;
  const { snapshotStatus } = await import('@wherry/store/backup');
  const { findOtherControlPlanes, requireOthersStopped } = await import('../../life-cycle/restore/living-cluster.ts');
  const { clusterId, members } = await snapshotStatus((await openSnapshot(file))());
  const { running } = await findOtherControlPlanes(paths, host, members, file);
  // Other members of the new store may have started already.
  const planned = Object.values(initialCluster).flatMap((urls) => urls.map((url) => hostOfUrl(new URL(url))));
  const old = running.filter(({ id, address }) => id === formatMemberId(clusterId) || !planned.includes(address));
  requireOthersStopped(paths, old);
}

/** With --home, the data directory is HOME/state/apiserver. */
function pathsAround(dataDirectory: string): ClusterPaths {
  const custom = clusterPaths(resolve(dataDirectory, '../..'));
  return custom.state === dirname(dataDirectory) ? custom : clusterPaths();
}

/** Returns the member of this host. */
function thisHostAlone(dataDirectory: string): Record<string, string[]> {
  const host = readJoinedHost(pathsAround(dataDirectory));
  const { member, peerUrl } = host === undefined ? controlPlaneAt(0, hostname().toLowerCase()) : hostControlPlane(host);
  return { [member]: [peerUrl] };
}

/** @throws {UsageError} if an entry is not `name=URL` */
function parseInitialCluster(texts: readonly string[]): Record<string, string[]> {
  const members: Record<string, string[]> = {};
  for (const text of texts) {
    const [, name = '', url = ''] = /^([^=]+)=(.*)$/.exec(text) ?? [];
    if (!URL.canParse(url)) throw new UsageError(`--initial-cluster: ${text} is not name=URL`);
    (members[name] ??= []).push(new URL(url).origin);
  }
  return members;
}

export const snapshotCommand: CommandSpec = {
  name: 'snapshot',
  summary: 'Save, verify and restore backups of the store',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [saveCommand, restoreCommand, statusCommand],
};
