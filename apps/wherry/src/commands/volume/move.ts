import { hasBackupHooks, volumeMoveOf, type PersistentVolume } from '@wherry/api';
import { humanDuration, shellWord } from '@wherry/basics';
import { bool, CliError, string, UsageError, type Session } from '@wherry/command-line';
import { Progress } from '../../host/progress.ts';
import { openArchives } from '../../life-cycle/volume-moves/backup-archives.ts';
import { cancelMoves } from '../../life-cycle/volume-moves/end-move.ts';
import {
  claimKeyOf,
  nodeNameOf,
  readClusterObjects,
  usersOf,
  volumeOfClaim,
  type ClusterObjects,
} from '../../life-cycle/volume-moves/cluster-objects.ts';
import { dataProblem, type Destination } from '../../life-cycle/volume-moves/existing-data.ts';
import { checkPlan, moveVolumes } from '../../life-cycle/volume-moves/move-volumes.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const volumeMoveCommand = defineClusterCommand({
  name: 'move',
  summary: 'Move local-path volumes and their pods to another node',
  usage: 'CLAIM... (--to NODE | --cancel) [flags]',
  description: `Move local-path volumes and their pods to another node.

The data is copied and the images are pulled while the pods run. Then the pods are evicted, the rest is copied and
verified, and their controller starts them on the new node. The old folder stays until "wherry volume prune" deletes it.
If "wherry volume list" shows a folder of the target as Newest, the volume gets that folder, and nothing is copied.

After a failure, run the same command again. Both nodes need rsync, and you need the rights of an administrator.`,
  examples: `# Move the volume of the pod db-0 to host3
wherry volume move data-db-0 --to host3

# Cancel a move that has not switched yet
wherry volume move data-db-0 --cancel`,
  flags: {
    to: string('The node that receives the volumes'),
    cancel: bool('Cancel an unfinished move or restore, and leave the volumes where they are'),
    force: bool('Also evict pods that no controller creates again, or whose Job then fails'),
    'use-existing': bool('Copy nothing, and use the latest folder of the volume that the target has, even an old one'),
    'skip-pod-checks': bool(
      'Pull no images, and do not check host paths, ConfigMaps, Secrets and workloads without a pod',
    ),
  },
  needs: ['api'],
  checkArguments: ({ flags }) => {
    if (flags.cancel === (flags.to !== '')) throw new UsageError('use either --to NODE or --cancel');
  },
  run: async ({ session, args, flags, out, io }) => {
    const { cluster, named } = await findVolumes(session, args);
    const options = { client: await session.client(), progress: new Progress(io.stderr), signal: session.signal };
    if (flags.cancel) {
      const cancelled = await cancelMoves(options, cluster, named);
      for (const {
        metadata: { name },
        spec,
      } of cluster.nodes)
        if (spec.unschedulable && cancelled.map(nodeNameOf).includes(name))
          options.progress.note(`no pod starts on ${name} until you run: kubectl uncordon ${name}`);
      return out(resultLines(cancelled, 'move cancelled'));
    }
    const plan = {
      to: flags.to,
      isRestore: false,
      force: flags.force,
      useExisting: flags['use-existing'],
      skipPodChecks: flags['skip-pod-checks'],
    };
    const volumes = checkPlan(cluster, { ...plan, volumes: named });
    for (const volume of named.filter((one) => !volumes.includes(one))) requireDataInPlace(cluster, volume, plan);
    out(
      resultLines(
        named.filter((one) => !volumes.includes(one)),
        `is already on ${flags.to}`,
      ),
    );
    if (volumes.length > 0) await moveVolumes(cluster, { ...options, ...plan, volumes });
    out(resultLines(volumes, `moved to ${flags.to}`));
  },
});

export const volumeRestoreCommand = defineClusterCommand({
  name: 'restore',
  summary: 'Restore the volumes of a lost node from a backup onto another node',
  usage: 'CLAIM... --from FILE --to NODE [flags]',
  description: `Restore the volumes of a lost node from a backup onto another node, where their pods then start.

The lost Node must be deleted, or have the taint node.kubernetes.io/out-of-service. If it returns, it keeps its folder
under another name, and no pod mounts it. To restore a volume on its own node, use "wherry restore --volumes" there.`,
  examples: `# Start the pod db-0 on host3, with the data of the last backup of host2
wherry volume restore data-db-0 --from host2.backup --to host3`,
  flags: {
    from: string('A file of "wherry backup --volumes" on this machine'),
    to: string('The node that receives the volumes'),
  },
  needs: ['api'],
  checkArguments: ({ flags }) => {
    if (flags.from === '' || flags.to === '') throw new UsageError('--from FILE and --to NODE are required');
  },
  run: async ({ session, args, flags, out, io }) => {
    const { cluster, named } = await findVolumes(session, args);
    const plan = { to: flags.to, isRestore: true, force: false };
    const volumes = checkPlan(cluster, { ...plan, volumes: named });
    const unmoved = named.find((one) => !volumes.includes(one));
    // An interrupted run may have finished some of the claims.
    if (unmoved !== undefined && !volumes.some((one) => volumeMoveOf(one) !== undefined))
      throw new CliError(
        `the claim ${claimKeyOf(unmoved)} is already on ${flags.to}, so nothing was restored. To replace its data, stop its pods, and run on ${flags.to}: wherry restore --volumes --claim=${claimKeyOf(unmoved)} --overwrite ${shellWord(flags.from)}`,
      );
    out(
      resultLines(
        named.filter((one) => !volumes.includes(one)),
        `is already on ${flags.to}, and stays unchanged`,
      ),
    );
    const { createdAt, archives } = await openArchives(flags.from, volumes);
    const progress = new Progress(io.stderr);
    progress.note(`the backup is from ${createdAt}, ${humanDuration(Date.now() - Date.parse(createdAt))} ago`);
    if (usersOf(cluster.pods, volumes).some(hasBackupHooks))
      progress.warn('if the backup hook of the pod writes a dump, load that dump: the other files may be inconsistent');
    const options = { client: await session.client(), progress, signal: session.signal };
    await moveVolumes(cluster, { ...options, ...plan, volumes, archives });
    out(resultLines(volumes, `restored to ${flags.to}`));
  },
});

/** Returns `namespace/name` for each argument. */
export async function claimKeysOf(session: Session, args: readonly string[]): Promise<string[]> {
  if (args.length === 0) throw new UsageError('name at least one claim');
  const names = args.map(claimNameOf);
  const namespace = await session.namespace();
  return [...new Set(names)].map((name) => `${namespace}/${name}`);
}

/** Accepts a name, `pvc/NAME` or `persistentvolumeclaim/NAME`. */
export function claimNameOf(word: string): string {
  const name = word.replace(/^(pvc|persistentvolumeclaims?)\//, '');
  if (name.includes('/')) throw new UsageError('give the namespace of a claim with -n');
  return name;
}

export function resultLines(volumes: readonly PersistentVolume[], result: string): string {
  return volumes.map(({ spec }) => `persistentvolumeclaim/${spec.claimRef?.name} ${result}\n`).join('');
}

/** A move that has nothing to do must not report success while the data is elsewhere. */
function requireDataInPlace(cluster: ClusterObjects, volume: PersistentVolume, plan: Destination): void {
  const problem = plan.useExisting
    ? `the claim ${claimKeyOf(volume)} is already on ${plan.to}, and keeps its folder`
    : dataProblem(cluster, volume, plan);
  if (problem !== undefined) throw new CliError(problem);
}

async function findVolumes(
  session: Session,
  args: readonly string[],
): Promise<{ cluster: ClusterObjects; named: PersistentVolume[] }> {
  const keys = await claimKeysOf(session, args);
  const cluster = await readClusterObjects(await session.client());
  return { cluster, named: keys.map((key) => volumeOfClaim(cluster, key)) };
}
