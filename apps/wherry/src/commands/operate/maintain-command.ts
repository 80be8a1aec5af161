import { rmSync } from 'node:fs';
import { bool, type CommandSpec } from '@wherry/command-line';
import { demoImage, recordImage } from '../../add-ons/images/image-record.ts';
import { updateAdminKubeconfig } from '../../certs/users/admin-user.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost, updateHost } from '../../host/host.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { idleRecordPath } from '../../life-cycle/maintenance/idle-record.ts';
import { lookForSplit } from '../../life-cycle/maintenance/look-for-split.ts';
import { type ClusterWork, findClusterWork, hasPendingWork } from '../../life-cycle/maintenance/pending-work.ts';
import { recordIdleHost } from '../../life-cycle/maintenance/record-idle-host.ts';
import { hasUnreportedBackups } from '../../store/backups/schedule.ts';
import { homeFlag, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const maintainCommand: CommandSpec = defineClusterCommand({
  name: 'maintain',
  summary: 'Renew the certificates of this host that are due, restore its images, and follow a new address',
  usage: '[flags]',
  description: `Renew the certificates of this host that have less than four months left, and restart the daemons that use them. If the
address of this host is gone and no flag gave it, move to the new one. Build the images of add-ons again if they were
removed or damaged, and restore the link /var/lib/kubelet. Make a scheduled backup if one is due. Pods keep running.

Missing and damaged files of this host are rebuilt. For those that cannot be, the command prints the remedy.
While "wherry certs rotate" runs, the command does the part of this host.

Each host runs this command by itself, at its start and regularly afterwards. It prints nothing if there is nothing to do.`,
  flags: {
    ...homeFlag,
    'demo-image': bool(`Build the image ${demoImage} on this host too, and restore it from now on`),
    'remove-damaged-images': bool(
      'Remove all images whose files have lost their content, and their containers in this cluster',
    ),
  },
  needs: ['host', 'root'],
  checkArguments: noArguments,
  run: async ({ flags, out, io }) => {
    const paths = clusterPaths(flags.home || undefined);
    if (flags['demo-image']) await recordDemoImage(paths);
    if (flags['remove-damaged-images']) {
      const { removeDamagedImages } = await import('../../life-cycle/maintenance/remove-damaged-images.ts');
      await removeDamagedImages(paths, out);
    }
    let isIdle = false;
    try {
      isIdle = !(await hasPendingWork(paths, io.now()));
      if (!isIdle) await doHostWork(paths, out, io.now);
    } finally {
      const work = await doClusterWork(paths, out);
      isIdle &&= work === 'none';
      await lookForSplit(paths, out, io.now());
    }
    if (isIdle) await recordIdleHost(paths, io.now());
  },
});

export async function recordDemoImage(paths: ClusterPaths): Promise<void> {
  requireHost(paths);
  using _lock = await lockHost(paths);
  // The oldest hosts of `up` have no record yet. Beside a list of images, a missing record would count as lost.
  updateHost(paths, requireHost(paths));
  recordImage(paths, demoImage);
}

async function doHostWork(paths: ClusterPaths, out: (text: string) => void, now: () => Date): Promise<void> {
  using lock = new DisposableStack();
  lock.use(await lockHost(paths));
  rmSync(idleRecordPath(paths), { force: true });
  // The command rarely needs the code that does the work.
  const { maintainHost } = await import('../../life-cycle/maintenance/maintain.ts');
  await maintainHost(paths, out, now(), () => lock.dispose());
}

async function doClusterWork(paths: ClusterPaths, out: (text: string) => void): Promise<ClusterWork> {
  if (hasUnreportedBackups(paths)) {
    const { repeatBackupReports } = await import('../../life-cycle/backups/report-backup.ts');
    await repeatBackupReports(paths);
  }
  const work = await findClusterWork(paths);
  if (work === 'keys') {
    const { keepFollowingPlan } = await import('../../life-cycle/rotation/follow-plan.ts');
    await keepFollowingPlan(paths, out);
  }
  if (work !== 'admin') return work;
  using _lock = await lockHost(paths);
  const isReplaced = await withHostClient(paths, (client) => updateAdminKubeconfig(paths, client));
  if (isReplaced) out('admin.kubeconfig issued again\n');
  return work;
}
