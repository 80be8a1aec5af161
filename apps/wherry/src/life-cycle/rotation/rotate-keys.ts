import { join } from 'node:path';
import { nodes, pods } from '@wherry/api';
import { poll, removeFileDurablySync } from '@wherry/basics';
import { formatTime, type RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { leavingFreeSpace } from '@wherry/host';
import { newAuthorityOf, type Plan, readPlan } from '../../certs/rotation/plan.ts';
import { stages } from '../../certs/rotation/stages.ts';
import { ensureAdminBinding } from '../../certs/users/admin-user.ts';
import { hasOldAuthority, listUsers } from '../../certs/users/user-records.ts';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { writeRecordText } from '../../host/files/record-file.ts';
import { requireHost } from '../../host/host.ts';
import { apiRemedy, findApiProblem, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { mergeIntoUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import { Progress } from '../../host/progress.ts';
import { makeBackup } from '../../store/backups/make-backup.ts';
import { readStore, writePrivateFile } from '../../store/read-store.ts';
import { openDirectoryForKeys } from '../backups/backup-directory.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { areAddOnsRestarted, replaceTokens, restartAddOns, updateJoinObjects } from './cluster-objects.ts';
import { describeCutOff, hostsWithOldKeys, section } from './cut-off.ts';
import { askCluster } from './follow-plan.ts';
import { requireStandardFiles } from './own-files.ts';
import { Rotation, type WaitOptions } from './rotation.ts';

/** The steps that the owner sees, each with its last stage. */
const steps = { trust: stages.trust, sign: stages.nodes, drop: stages.drop } as const;

interface RotateOptions extends WaitOptions {
  readonly until: keyof typeof steps;
  print(text: string): void;
}

/** Replaces the authorities and the key of service accounts, or goes on where an earlier call has ended. */
export async function rotateKeys(paths: ClusterPaths, options: RotateOptions): Promise<string> {
  const host = requireHost(paths);
  await lockAndRepair(paths);
  requireStandardFiles(paths, host);
  const problem = await withHostClient(paths, findApiProblem);
  if (problem !== undefined) options.print(`Waiting for the API (${problem}); if this lasts, ${apiRemedy}.\n`);
  const found = await askCluster(paths, (client) => readPlan(client, readCaCertificate(paths)));
  const message = found?.state === 'finished' ? readFileIfExists(messagePath(paths)) : undefined;
  if (message !== undefined) return await finishWithBackup(paths, host, message);

  const rotation = await Rotation.open(paths, host, found);
  if (setupOf(host).hasOtherHosts) options.print('The other hosts notice the change within two minutes.\n');
  try {
    await runStages(paths, host, rotation, options);
  } finally {
    await rotation.update({ state: 'paused' });
  }
  if (options.until !== 'drop')
    return `\nThe old keys still count. Run "${commandFor(paths, 'certs rotate')}" to go on.\n`;
  const result = await askCluster(paths, (client) => endOldTokens(client, paths, rotation.plan));
  writeRecordText(messagePath(paths), result, 0o600);
  await rotation.update({ state: 'finished', sealed: {} });
  return await finishWithBackup(paths, host, result);
}

async function runStages(paths: ClusterPaths, host: Host, rotation: Rotation, options: RotateOptions): Promise<void> {
  for (let { stage } = rotation.plan; stage <= steps[options.until]; stage++) {
    if (stage === stages.sign) await askCluster(paths, ensureAdminBinding);
    if (stage === stages.serve && rotation.plan.stage < stage) await waitForLateClients(paths, rotation, options);
    await rotation.runStage(stage, options);
    if (setupOf(host).command === 'up') mergeIntoUserKubeconfig(paths);
    else await askCluster(paths, (client) => updateJoinObjects(client, readCaCertificate(paths)));
    if (stage !== stages.nodes) continue;
    await new Progress().step('add-ons', async () => {
      await askCluster(paths, (client) => restartAddOns(client, rotation.plan));
      const limits = { timeoutMs: Math.min(options.timeoutMs, 180_000), intervalMs: 1_000 };
      return (await poll(() => askCluster(paths, areAddOnsRestarted), limits)) ? 'restarted' : 'still restarting';
    });
  }
}

/** Names the hosts and pods that the last step would cut off, and waits until there are none. */
async function waitForLateClients(
  paths: ClusterPaths,
  rotation: Rotation,
  { force, timeoutMs, print }: RotateOptions,
): Promise<void> {
  const describe = (): Promise<string> =>
    askCluster(paths, async (client) =>
      describeCutOff(
        rotation.plan,
        (await client.resource(nodes).list()).items,
        (await client.resource(pods).list()).items,
      ),
    );
  let late = await describe();
  if (late === '') return;
  print(`\n${late}${force ? '' : 'Waiting for them. You can interrupt this command, and run it again later.\n'}\n`);
  if (force) return;
  await rotation.update({ state: 'paused' });
  const areAllUpdated = async (): Promise<boolean> => {
    late = await describe();
    return late === '';
  };
  if (await poll(areAllUpdated, { timeoutMs, intervalMs: 3_000 })) return;
  throw new CliError(
    `the old keys still count.\n${late}Run this command again when that is done, or with --force. Pods that never call the API lose nothing.`,
  );
}

/** Returns the message with everything that the owner must now give out again. */
async function endOldTokens(client: RestClient, paths: ClusterPaths, plan: Plan): Promise<string> {
  const users = (await listUsers(client)).filter((user) => hasOldAuthority(user, newAuthorityOf(plan)));
  const hosts = hostsWithOldKeys(plan, (await client.resource(nodes).list()).items);
  const replacedSecrets = await replaceTokens(client);
  return [
    '\nThe cluster has new keys. All earlier kubeconfigs and tokens are refused.\n',
    `Copy ${paths.adminKubeconfig} again to the places that use it.\n`,
    section(
      'These users need a new kubeconfig, from "wherry user remove" and "wherry user add":',
      users.map(({ name }) => name),
    ),
    section('The tokens in these Secrets are new:', replacedSecrets),
    section('On these hosts, run the command that "wherry token create --print-join-command" prints:', hosts),
  ].join('');
}

async function finishWithBackup(paths: ClusterPaths, host: Host, message: string): Promise<string> {
  const now = new Date();
  const progress = new Progress();
  const folder = await openDirectoryForKeys(paths, host).catch((error: Error) => {
    throw new CliError(
      `the keys are replaced, but ${error.message}\nThen run this command again, which only makes the backup.`,
    );
  });
  const path = join(folder, `new-keys-${formatTime(now.getTime()).replaceAll(/[-:]/g, '')}.backup`);
  await progress.step('backup', async () => {
    const store = readStore({ pki: paths.pki, endpoints: [controlPlanesOf(host)[0]!.clientUrl] });
    const content = makeBackup(paths, { store, near: path, now, warn: (text) => progress.warn(text) });
    await writePrivateFile(path, leavingFreeSpace(folder, content));
  });
  removeFileDurablySync(messagePath(paths));
  return `${message}Earlier backups have the old keys. Copy this one to a safe place: ${path}\n`;
}

/** This file exists from the end of the last stage until the backup is made, so that a new call does not begin again. */
function messagePath({ state }: ClusterPaths): string {
  return join(state, 'rotation', 'result.txt');
}
