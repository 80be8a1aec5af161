import { existsSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { temporaryPath } from '@wherry/basics';
import { buildInfo, describeBuild } from '@wherry/build-info';
import { CliError, defineCommand } from '@wherry/command-line';
import { snapshotStatus } from '@wherry/store/backup';
import { verifiedSnapshot, writePrivateFile } from '../etcd/backup-file.ts';
import { EtcdClient, etcdConnectionFlags } from '../etcd/etcd-client.ts';
import { requireArguments } from '../etcd/members.ts';
import { formatBytes } from '../etcd/output.ts';
import { snapshotChunks } from '../etcd/snapshot.ts';
import { readHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { readUpSettings } from '../host/single-host.ts';
import { backupVersion, type BackupManifest, packBackup, snapshotEntry } from './archive.ts';
import { readHostFiles } from './host-files.ts';

export const backupCommand = defineCommand({
  name: 'backup',
  summary: 'Save the store, the keys and the settings of the cluster to one private file',
  usage: 'FILE [flags]',
  description: `Save the store, the keys and the settings of the cluster to one file that only its owner can read. Run the command on a
control plane, while the cluster runs.

The file contains the key of the cluster's certificate authority, all Secrets and the keys of encryption at rest. Whoever
can read it controls the cluster. It does not contain the data of volumes. "wherry restore" reads the file.`,
  examples: `# Make a backup, and verify it
wherry backup ~/wherry.backup
wherry etcd snapshot status ~/wherry.backup`,
  flags: etcdConnectionFlags,
  run: async (invocation) => {
    const [file] = requireArguments(invocation, ['backup file']);
    const { flags, io } = invocation;
    const path = resolve(io.cwd, file);
    const paths = clusterPaths(flags.home || undefined);
    const host = readHost(paths);
    if (host?.role === 'worker' || !existsSync(join(paths.pki, 'ca.crt')))
      throw new CliError(`${paths.config} has no control plane; run the command on one, with its --home if it has one`);
    if (!existsSync(dirname(path))) throw new CliError(`the directory ${dirname(path)} does not exist`);
    const { entries, skipped } = readHostFiles(paths, host ?? readUpSettings(paths));
    using etcd = new EtcdClient(flags);
    // A tar archive needs the size of an entry before its content.
    await using snapshot = await openUnnamedFile(path);
    for await (const chunk of verifiedSnapshot(snapshotChunks(etcd))) await snapshot.writeFile(chunk);
    const read = () => snapshot.createReadStream({ start: 0, autoClose: false });
    const manifest: BackupManifest = {
      version: backupVersion,
      createdAt: io.now().toISOString(),
      wherryVersion: describeBuild(await buildInfo()),
      setup: host === undefined ? 'up' : 'init',
      nodeName: host?.nodeName ?? hostname().toLowerCase(),
      folders: { config: paths.config, state: paths.state },
      revision: (await snapshotStatus(read())).revision,
    };
    const store = { name: snapshotEntry, size: (await snapshot.stat()).size, content: read() };
    const bytes = await writePrivateFile(path, packBackup(manifest, [...entries, store]));
    for (const reason of skipped) io.stderr.write(`Warning: the backup does not contain ${reason}\n`);
    invocation.out(`Backup saved at ${file} (${formatBytes(bytes)})\n`);
    invocation.out(
      "It contains the key of the cluster's certificate authority and all Secrets, but no data of volumes.\n",
    );
  },
});

/** Opens a new file on the disk of `path`. It has no name, so nothing remains if the command is interrupted. */
async function openUnnamedFile(path: string): Promise<FileHandle> {
  const temporary = temporaryPath(path);
  const file = await open(temporary, 'wx+', 0o600);
  await rm(temporary);
  return file;
}
