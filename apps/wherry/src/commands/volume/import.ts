import { hash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { nodes, persistentVolumes, type Node } from '@wherry/api';
import { isDns1123Label, isDns1123Subdomain } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { bool, CliError, string, UsageError, type Session } from '@wherry/command-line';
import { missingDataProblem } from '../../checks/cluster/check-backups.ts';
import type { Host } from '../../config/host.ts';
import { findLockHolder, lockFile } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { openHostClient, requireApi } from '../../host/kubeconfigs/api-problem.ts';
import { findPackageManager, installHint, isOnPath } from '../../host/packages.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { cancelImport } from '../../life-cycle/volume-imports/cancel-import.ts';
import { importVolume } from '../../life-cycle/volume-imports/import-volume.ts';
import { resolveSource } from '../../life-cycle/volume-imports/source-folder.ts';
import { ignoreNotFound } from '../../life-cycle/volume-moves/cluster-objects.ts';
import { homeFlag, requireArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { claimNameOf } from './move.ts';

export const volumeImportCommand = defineClusterCommand({
  name: 'import',
  summary: 'Copy a folder of this host into a local-path volume for a claim',
  usage: '(FOLDER CLAIM | --cancel CLAIM) [flags]',
  description: `Copy a folder of this host into a local-path volume for a claim. The folder can be a volume of k3s or Docker, or a
hostPath. It is only read, and no container may use it.

The claim and its namespace can be created later. The volume is reserved for the claim, whose pods wait until the copy
is complete and verified. After a failure, run the same command again.

Run the command as root. It needs rsync, and on a worker also the --kubeconfig of an administrator.`,
  examples: `# Import a volume of Docker for the pod db-0 of a StatefulSet that you install afterwards
wherry volume import /var/lib/docker/volumes/db/_data data-db-0 -n shop

# Give up an import, and end its reservation
wherry volume import --cancel data-db-0 -n shop`,
  flags: {
    'storage-class': string('The local-path class of the volume (default: that of the claim, or the default class)'),
    cancel: bool('Cancel an import that is unfinished, or whose claim does not exist yet'),
    ...homeFlag,
  },
  needs: ['host', 'root', 'host-files-or-context'],
  checkArguments: (invocation) =>
    void requireArguments(invocation, invocation.flags.cancel ? ['claim'] : ['folder', 'claim']),
  run: async (invocation) => {
    const { session, args, flags, io, out } = invocation;
    const [folder = ''] = args;
    if (folder === '') throw new UsageError('an argument is empty');
    const name = claimNameOf(args.at(-1) ?? '');
    const paths = clusterPaths(flags.home || undefined);
    const host = requireHostForImport(paths);
    const source = flags.cancel ? undefined : resolveSource(paths, resolve(io.cwd, folder));

    await using hostClient = openHostClient(paths);
    await requireApi(hostClient);
    const node = await hostClient.resource(nodes).get(host.nodeName);
    const { kubeconfig, context: kubeContext, server } = session.flags;
    const isGiven = [kubeconfig, kubeContext, server, io.env['KUBECONFIG']].some(Boolean);
    const client = isGiven || host.role === 'worker' ? await openGivenClient(session, node) : hostClient;
    const namespace = client === hostClient ? session.flags.namespace || 'default' : await session.namespace();
    requireValidNames(namespace, name);

    using _lock = await lockClaim(paths, `${namespace}/${name}`);
    const progress = new Progress(io.stderr);
    const context = { paths, client, kubeconfig, node, namespace, name, progress, signal: session.signal };
    const work = source === undefined ? cancelImport(context) : importVolume(context, source, flags['storage-class']);
    out(`persistentvolumeclaim/${name} ${await work}\n`);
  },
});

function requireHostForImport(paths: ClusterPaths): Host {
  const host = requireHost(paths);
  const problem = missingDataProblem(paths);
  if (problem !== undefined) throw new CliError(problem);
  if (!isOnPath('rsync')) throw new CliError(`an import needs rsync; ${installHint('rsync', findPackageManager())}`);
  return host;
}

/** The apiserver does not validate the names in a reservation. */
function requireValidNames(namespace: string, name: string): void {
  const [problem] = [...isDns1123Label(namespace), ...isDns1123Subdomain(name)];
  if (problem !== undefined)
    throw new UsageError(`invalid claim ${JSON.stringify(`${namespace}/${name}`)}: ${problem}`);
}

function lockClaim({ run }: ClusterPaths, key: string): Promise<Disposable> {
  const path = join(run, `import-${hash('sha256', key)}.lock`);
  const holder = findLockHolder(path);
  if (holder !== undefined) throw new CliError(`the process ${holder.pid} is importing the claim ${key}`);
  return lockFile(path, `the claim ${key}`);
}

/** During a migration, the kubeconfig may still be that of the old cluster, which has a node of the same name. */
async function openGivenClient(session: Session, { metadata: { name, uid } }: Node): Promise<RestClient> {
  try {
    const client = await session.client();
    const node = await client.resource(nodes).get(name).catch(ignoreNotFound);
    if (node?.metadata.uid !== uid) throw new Error('the kubeconfig is that of another cluster');
    await client.resource(persistentVolumes).list({ limit: 1 });
    return client;
  } catch (error) {
    throw new CliError(
      `an import needs the --kubeconfig of an administrator of this host's cluster: ${(error as Error).message}`,
    );
  }
}
