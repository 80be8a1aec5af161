import { resolve } from 'node:path';
import { CliError, type CommandSpec, list, string, bool, UsageError } from '@wherry/command-line';
import { clusterPaths } from '../../host/paths.ts';
import { restoreVolumes } from '../../life-cycle/backups/restore-volumes.ts';
import { restoreInPlace } from '../../life-cycle/restore/restore-in-place.ts';
import { restore } from '../../life-cycle/restore/restore.ts';
import { givenRuntime, liveRestoreFlag, runtimeFlags, requireArguments, exactArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { restoredStoreAdvice } from '../volume/volume-advice.ts';

export const restoreCommand: CommandSpec = defineClusterCommand({
  name: 'restore',
  summary: 'Restore a backup on this empty host, or in place on a control plane',
  usage: 'FILE [flags]',
  description: `Make this empty host the only control plane of the cluster in a file of "wherry backup". The host gets the node name of
the one that made the backup, and may have another address. Changes since the backup are lost. Volumes in the file are
restored too, unless their directories have data.

The file and the host are checked first. If a check fails, nothing is changed. If the command is interrupted, run
it again.

With --in-place, take the cluster of this control plane back to a backup or a snapshot. Keys, settings and volumes stay
as they are. The file is verified first. The old store is kept, and the command prints its path.

With --volumes, restore only the data of volumes, on any host. A volume that a container uses is refused.`,
  examples: `# Restore a cluster whose control plane is lost
wherry restore ~/wherry.backup

# Undo all changes since a backup
wherry restore --in-place ~/wherry.backup

# Take one claim back, after its pods have stopped
wherry restore --volumes --claim=default/data-db-0 --overwrite ~/wherry.backup`,
  flags: {
    'in-place': bool('Replace the store of this control plane, instead of setting up an empty host'),
    volumes: bool('Restore only the volumes in the file; --volumes=false restores everything else'),
    claim: string('Restore only the volume of this claim, as NAMESPACE/NAME; implies --volumes'),
    overwrite: bool('With --volumes, replace volumes that have data; the old directories are kept'),
    'node-ip': string(
      'IP address at which other hosts reach this one; with dual stack, one of each family may be given (default: the address of the interface with the default route)',
    ),
    ...runtimeFlags,
    ...liveRestoreFlag,
    'ignore-preflight-errors': list("Preflight checks whose errors to ignore; 'all' ignores the errors of all checks"),
    home: string('Directory for all files of this cluster, instead of /var/lib, /etc, /run and /var/log'),
  },
  needs: ({ flags }) => (flags['in-place'] ? ['control-plane', 'root'] : ['root']),
  checkArguments: exactArguments('backup file'),
  run: async (invocation) => {
    const [file] = requireArguments(invocation, ['backup file']);
    const { flags, io, out, changed, session } = invocation;
    const options = {
      file: resolve(io.cwd, file),
      home: flags.home || undefined,
      nodeIp: flags['node-ip'] || undefined,
      runtimeEndpoint: givenRuntime(flags),
      ignorePreflightErrors: flags['ignore-preflight-errors'],
      liveRestore: flags['docker-live-restore'],
      volumes: !changed('volumes'),
      onFailedVolumes: (problems: string[]) =>
        session.deferredErrors.push(...problems.map((text) => new CliError(text))),
    };
    const claim = changed('claim') ? flags.claim : undefined;
    const onlyVolumes = flags.volumes || claim !== undefined;
    if (flags.overwrite && !onlyVolumes) throw new UsageError('--overwrite needs --volumes');
    if (flags['in-place'] && onlyVolumes) throw new UsageError('run --volumes and --in-place one after the other');
    const restoreStore = async (work: () => Promise<string>): Promise<void> => {
      out(await work());
      out(await restoredStoreAdvice(clusterPaths(options.home)));
    };
    if (!flags['in-place'] && !onlyVolumes) return restoreStore(() => restore(options));
    if (options.nodeIp !== undefined || options.runtimeEndpoint !== undefined || options.liveRestore)
      throw new UsageError(
        `${onlyVolumes ? '--volumes' : '--in-place'} keeps the address and the container runtime of this host, so omit their flags`,
      );
    if (!onlyVolumes) return restoreStore(() => restoreInPlace(options.file, options.home));
    await restoreVolumes(clusterPaths(options.home), options.file, { claim, overwrite: flags.overwrite });
  },
});
