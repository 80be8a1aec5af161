import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CliError, defineCommand } from '@wherry/command-line';
import { readHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { makeBackup } from '../../store/backups/make-backup.ts';
import { writePrivateFile, readStore } from '../../store/read-store.ts';
import { etcdConnectionFlags, requireArguments } from '../flags.ts';
import { formatBytes } from '../output.ts';

export const backupCommand = defineCommand({
  name: 'backup',
  summary: 'Save the store, the keys and the settings of the cluster to one private file',
  usage: 'FILE [flags]',
  description: `Save the store, the keys and the settings of the cluster to one file that only its owner can read. Run the command on a
control plane. It also works if the apiserver is stopped, or the store has no majority.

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
    const warn = (message: string): void => void io.stderr.write(`Warning: ${message}\n`);
    const source = { store: readStore(flags), near: path, now: io.now(), warn };
    const bytes = await writePrivateFile(path, makeBackup(paths, source));
    invocation.out(`Backup saved at ${file} (${formatBytes(bytes)})\n`);
    invocation.out(
      "It contains the key of the cluster's certificate authority and all Secrets, but no data of volumes.\n",
    );
  },
});
