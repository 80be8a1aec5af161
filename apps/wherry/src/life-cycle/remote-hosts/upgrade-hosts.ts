import { isNodeReady, type Node } from '@wherry/api';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import type { Progress } from '../../host/progress.ts';
import { drainNode, readNode, readObjects, undoCordon, whyNoDrain } from './cluster-api.ts';
import type { HostMessage } from './host-messages.ts';
import { readHostState, upgradeMark } from './host-state.ts';
import type { Plan, PlannedHost } from './plan.ts';
import { changeHost, runOnHost } from './ssh.ts';
import { installTarball } from './tarball.ts';

const readyLimits = { timeoutMs: 180_000, intervalMs: 1_000 };

/** Takes a backup, and upgrades one host after another. The first failure ends the upgrade. */
export async function upgradeHosts(
  { hosts, first, options }: Plan,
  progress: Progress,
  warnings: HostMessage[],
): Promise<void> {
  const { drainTimeoutMs } = options;
  const outdated = hosts.filter(({ action }) => action === 'upgrade');
  for (const host of outdated) {
    // An interrupted run may have drained the node. Its mark stays until the node is uncordoned.
    const finish = async (): Promise<void> => {
      if (drainTimeoutMs !== undefined || host.isUpgrading) await undoCordon(first, host.nodeName);
      await runOnHost(host, [`rm -f ${upgradeMark}`]);
    };
    try {
      await progress.step(`install on ${host.ssh}`, async () => {
        await runOnHost(host, [`echo "$1" > ${upgradeMark}`, `sync ${upgradeMark} $lib`], { args: [host.previous] });
        await installTarball(host);
      });
      // Early versions have no `wherry backup`, so the new one makes the backup before any daemon changes.
      if (host === outdated[0]) await progress.step(`backup on ${first.ssh}`, () => backUp(first));
      if (drainTimeoutMs !== undefined)
        await progress.step(`drain ${host.nodeName}`, () => drain(first, host, drainTimeoutMs));
      await progress.step(`upgrade ${host.ssh}`, async () => {
        warnings.push(...(await changeHost(host, ['upgrade'])));
        await retry(() => requireReadyNode(first, host), readyLimits);
      });
    } catch (error) {
      const outcome = await rollBack(host, progress, finish).catch(
        ({ message }: Error) => `could not be taken back: ${message}`,
      );
      throw new CliError(`${(error as Error).message}\nThe upgrade has stopped at ${host.ssh}, which ${outcome}`);
    }
    await finish();
  }
}

/** Returns a remark if the node is not drained. */
async function drain(plane: PlannedHost, host: PlannedHost, timeoutMs: number): Promise<string | void> {
  // The rest of an interrupted upgrade may have to start the only apiserver.
  if (host.running.includes(host.tarball.version)) return 'skipped, because its upgrade has begun';
  const remark = whyNoDrain(await readObjects<Node>(plane, 'nodes'), host.nodeName);
  if (remark !== undefined) return remark;
  await drainNode(plane, host.nodeName, { timeoutMs, force: false });
}

async function backUp(controlPlane: PlannedHost): Promise<string> {
  const path = `/var/lib/wherry/backups/before-upgrade-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}.backup`;
  const commands = ['mkdir -p -m 700 "${1%/*}"', 'wherry backup "$1"', 'wherry etcd snapshot status "$1"'];
  await runOnHost(controlPlane, commands, { args: [path] });
  return path;
}

async function requireReadyNode(controlPlane: PlannedHost, { nodeName }: PlannedHost): Promise<void> {
  const node = await readNode(controlPlane, nodeName);
  if (!isNodeReady(node)) throw new CliError(`the node ${nodeName} is not ready`);
}

/** Returns the end of a sentence about the host. */
async function rollBack(host: PlannedHost, progress: Progress, finish: () => Promise<void>): Promise<string> {
  const { previous, formats, tarball } = host;
  const { running, installed } = await readHostState(host);
  const hasChanged = running.some((version) => version !== previous);
  if (hasChanged && formats !== tarball.formats)
    return `keeps the new version, because ${previous} cannot read its data. Remove the cause, and run the command again`;
  await progress.step(`take ${host.ssh} back`, async () => {
    if (installed !== previous)
      await runOnHost(host, ['sh "$lib/$1/install.sh" --prefix $prefix'], { args: [previous] });
    if (hasChanged) await changeHost(host, ['upgrade']);
    await finish();
  });
  return `runs ${previous} as before`;
}
