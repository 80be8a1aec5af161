import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import type { VolumeRecord } from '@wherry/api';
import { bool, CliError, string, UsageError } from '@wherry/command-line';
import { leavingFreeSpace } from '@wherry/host';
import { goneDirectoryProblem } from '@wherry/store/backup-directory';
import { describeVolume } from '../../host/files/local-volumes.ts';
import { readHost, requireHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { bytesReservedForPods, chooseVolumes } from '../../life-cycle/backups/choose-volumes.ts';
import { describeFailures, omittingFailedVolumes } from '../../life-cycle/backups/omit-volumes.ts';
import { reportBackup } from '../../life-cycle/backups/report-backup.ts';
import { runScheduledBackup } from '../../life-cycle/backups/scheduled-backup.ts';
import { warnOfUncoveredVolumes } from '../../life-cycle/backups/uncovered-volumes.ts';
import { VolumeHooks } from '../../life-cycle/backups/volume-hooks.ts';
import { makeBackup, makeVolumeBackup, type VolumeSelection } from '../../store/backups/make-backup.ts';
import { scheduleOf } from '../../store/backups/schedule.ts';
import { writePrivateFile, readStore } from '../../store/read-store.ts';
import { etcdConnectionFlags, requireArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { requireOutputFile } from '../output-file.ts';
import { formatBytes } from '../output.ts';

export const backupCommand = defineClusterCommand({
  name: 'backup',
  summary: 'Save the store, the keys and the settings of the cluster to one private file',
  usage: '(FILE | --scheduled) [flags]',
  description: `Save the store, the keys and the settings of the cluster to one file that only its owner can read. Run the command on a
control plane. It also works if the apiserver is stopped, or the store has no majority.

The file contains the key of the cluster's certificate authority, all Secrets and the keys of encryption at rest. Whoever
can read it controls the cluster. "wherry restore" reads the file.

With --volumes, the file also contains the data of the local-path and exported volumes of this host. On a worker, and
with --claim, it contains only volumes. Files are read while pods write them, so a running database needs a dump.
The annotations pre.hook.backup.wherry.io/command and post.hook.backup.wherry.io/command of a pod name commands
that run in the pod before and after its volumes are saved.`,
  examples: `# Make a backup, and verify it
wherry backup ~/wherry.backup
wherry etcd snapshot status ~/wherry.backup

# Save the data of one claim, on the host of its volume
wherry backup --volumes --claim=default/data-db-0 ~/db.backup`,
  flags: {
    volumes: bool('Include the data of the local-path and exported volumes of this host'),
    claim: string('Save only the volume of this claim, as NAMESPACE/NAME; implies --volumes'),
    'skip-hooks': bool('Save volumes as they are, without running the backup hooks of their pods'),
    scheduled: bool('Make the scheduled backup of this host now, and run its backup.command'),
    ...etcdConnectionFlags,
  },
  needs: ({ flags, changed }) => {
    // The data of volumes can outlast its cluster.
    if (flags.volumes || changed('claim')) return ['host-files'];
    return [flags.scheduled ? 'host' : 'control-plane', 'host-files'];
  },
  checkArguments: (invocation) => {
    const { flags, args, changed } = invocation;
    if (!flags.scheduled) requireOutputFile(invocation, 'backup file');
    else if (flags.volumes || changed('claim') || flags['skip-hooks'] || args.length > 0)
      throw new UsageError('with --scheduled, the settings of this host choose the file and its content');
  },
  run: async (invocation) => {
    const { flags, io, out, changed } = invocation;
    const paths = clusterPaths(flags.home || undefined);
    const claim = changed('claim') ? flags.claim : undefined;
    const hasVolumes = flags.volumes || claim !== undefined;
    if (flags.scheduled) return out(`Backup saved at ${await backUpAsScheduled(paths)}\n`);

    const [file] = requireArguments(invocation, ['backup file']);
    const path = resolve(io.cwd, file);
    const folder = dirname(path);
    const hasStore = claim === undefined && readHost(paths)?.role !== 'worker' && existsSync(join(paths.pki, 'ca.crt'));
    if (!hasStore && !hasVolumes)
      throw new CliError(`${paths.config} has no control plane; run the command on one, with its --home if it has one`);
    const gone = goneDirectoryProblem({ directory: folder, dataDirectory: paths.kubeletRoot });
    if (gone !== undefined) throw new CliError(gone);
    if (!existsSync(folder)) throw new CliError(`the directory ${folder} does not exist`);
    if (hasVolumes && claim === undefined) await warnOfUncoveredVolumes(paths, new Progress(io.stderr));
    const volumes = hasVolumes ? chooseVolumes(paths, folder, claim) : [];
    if (!hasStore && volumes.length === 0) throw new CliError('this host has no local-path volumes');

    const save = async (selection: Required<VolumeSelection>) => {
      const warnings: string[] = [];
      const source = { ...selection, near: path, now: io.now(), warn: (message: string) => warnings.push(message) };
      const content = hasStore
        ? makeBackup(paths, { ...source, store: readStore(flags) })
        : makeVolumeBackup(paths, source);
      const reservedBytes = selection.volumes.length > 0 ? bytesReservedForPods(paths, folder) : 0;
      const chunks = Readable.from(leavingFreeSpace(folder, content, reservedBytes), { signal: io.signal });
      // The earlier file may have the last copy of an omitted volume.
      const suffix = selection.omitted.length > 0 && existsSync(path) ? '.partial' : '';
      const bytes = await writePrivateFile(path + suffix, chunks);
      for (const warning of warnings) io.stderr.write(`Warning: ${warning}\n`);
      out(`Backup saved at ${file}${suffix} (${formatBytes(bytes)})\n${describeContent(hasStore, selection.volumes)}`);
      await reportBackup(paths, selection.volumes, { time: source.now.toISOString(), file: path + suffix });
      return selection;
    };
    const hooks = new VolumeHooks(paths, { isSkipped: flags['skip-hooks'], signal: io.signal });
    const { omitted } = await omittingFailedVolumes(paths, { volumes, hasStore, hooks }, save);
    const failures = describeFailures(omitted, hooks.postFailures);
    if (failures !== '') throw new CliError(failures);
  },
});

function describeContent(hasStore: boolean, volumes: readonly VolumeRecord[]): string {
  const keys = "the key of the cluster's certificate authority and all Secrets";
  if (volumes.length === 0) return `It contains ${keys}, but no data of volumes.\n`;
  const lines = volumes.map((volume) => `  ${describeVolume(volume)}\n`);
  return `It contains ${hasStore ? `${keys}, and` : 'only'} these volumes:\n${lines.join('')}`;
}

function backUpAsScheduled(paths: ClusterPaths): Promise<string> {
  const host = requireHost(paths);
  const schedule = scheduleOf(paths, host);
  if (schedule === undefined) throw new CliError('this host has no scheduled backups');
  return runScheduledBackup(paths, host, schedule);
}
