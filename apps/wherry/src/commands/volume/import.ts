import { hash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { nodes, persistentVolumes, type Node } from '@wherry/api';
import { isDns1123Label, isDns1123Subdomain } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { bool, CliError, defineCommand, string, UsageError, type Invocation } from '@wherry/command-line';
import { missingDataProblem } from '../../checks/cluster/check-backups.ts';
import { withPlainErrors } from '../../checks/host-checks.ts';
import type { Host } from '../../config/host.ts';
import { findLockHolder, lockFile } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { findPackageManager, installHint, isOnPath } from '../../host/packages.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { cancelImport } from '../../life-cycle/volume-imports/cancel-import.ts';
import { importVolume } from '../../life-cycle/volume-imports/import-volume.ts';
import { resolveSource } from '../../life-cycle/volume-imports/source-folder.ts';
import { adminClient } from '../admin-client.ts';
import { homeFlag, requireArguments } from '../flags.ts';
import { claimKeysOf } from './move.ts';

export const volumeImportCommand = defineCommand({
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
  run: (invocation) =>
    withPlainErrors(async () => {
      const { session, args, flags, io, out } = invocation;
      const [folder] = requireArguments(invocation, flags.cancel ? ['claim'] : ['folder', 'claim']);
      if (folder === '') throw new UsageError('an argument is empty');
      if (process.getuid?.() !== 0) throw new CliError('an import needs root to keep the owners of files; try sudo');
      const [key = ''] = await claimKeysOf(session, args.slice(-1));
      const { namespace, name } = parseClaimKey(key);
      const paths = clusterPaths(flags.home || undefined);
      const host = requireHost(paths);
      const problem = missingDataProblem(paths);
      if (problem !== undefined) throw new CliError(problem);
      if (!isOnPath('rsync'))
        throw new CliError(`an import needs rsync; ${installHint('rsync', findPackageManager())}`);
      const source = flags.cancel ? undefined : resolveSource(paths, resolve(io.cwd, folder));

      using _lock = await lockClaim(paths, key);
      const { client, node } = await connect(invocation, host, flags.home);
      const { signal } = session;
      const { kubeconfig } = session.flags;
      const context = { paths, client, kubeconfig, node, namespace, name, signal, progress: new Progress(io.stderr) };
      const work = source === undefined ? cancelImport(context) : importVolume(context, source, flags['storage-class']);
      out(`persistentvolumeclaim/${name} ${await work.finally(() => client.close())}\n`);
    }),
});

/** The apiserver does not validate the names in a reservation. */
function parseClaimKey(key: string): { namespace: string; name: string } {
  const namespace = key.slice(0, key.lastIndexOf('/'));
  const name = key.slice(namespace.length + 1);
  const [problem] = [...isDns1123Label(namespace), ...isDns1123Subdomain(name)];
  if (problem !== undefined) throw new UsageError(`invalid claim ${JSON.stringify(key)}: ${problem}`);
  return { namespace, name };
}

function lockClaim({ run }: ClusterPaths, key: string): Promise<Disposable> {
  const path = join(run, `import-${hash('sha256', key)}.lock`);
  const holder = findLockHolder(path);
  if (holder !== undefined) throw new CliError(`the process ${holder.pid} is importing the claim ${key}`);
  return lockFile(path, `the claim ${key}`);
}

/** During a migration, the kubeconfig may still be that of the old cluster, which has a node of the same name. */
async function connect(invocation: Invocation, host: Host, home: string): Promise<{ client: RestClient; node: Node }> {
  const readNode = (client: RestClient): Promise<Node> => client.resource(nodes).get(host.nodeName);
  const node = await withHostClient(clusterPaths(home || undefined), readNode);
  const isGiven = host.role === 'worker' || Boolean(invocation.session.flags.kubeconfig);
  try {
    const client = await (isGiven ? invocation.session.client() : adminClient(invocation, home));
    if ((await readNode(client)).metadata.uid !== node.metadata.uid)
      throw new Error('the kubeconfig is that of another cluster');
    await client.resource(persistentVolumes).list({ limit: 1 });
    return { client, node };
  } catch (error) {
    throw new CliError(
      `an import needs the --kubeconfig of an administrator of this host's cluster: ${(error as Error).message}`,
    );
  }
}
