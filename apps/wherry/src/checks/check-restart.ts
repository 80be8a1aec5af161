import { loadKubeconfig, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import type { Component } from '../config/host.ts';
import type { DaemonManager } from '../daemons/managers/daemon-manager.ts';
import { mastersKubeconfig } from '../host/kubeconfigs/admin-files.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findStartProblems } from './check-flags.ts';

/**
 * Checks that those of the given daemons that run would start again with their flags. A daemon that does not run has
 * nothing to lose, and must not prevent a repair.
 * @throws {CliError} with the problems of all daemons
 */
export async function checkRestart(
  paths: ClusterPaths,
  manager: Pick<DaemonManager, 'list'>,
  daemons: readonly { name: string }[],
): Promise<void> {
  const components = (await manager.list(daemons.map(({ name }) => name)))
    .filter(({ state }) => state === 'running')
    .map(({ name, command, health }) => ({ name, app: name.replace(/-\d+$/, ''), args: command.slice(2), health }));
  await checkReplacements(paths, manager, components);
}

/** Checks that daemons would start with the given flags. @throws {CliError} with the problems of all daemons */
export async function checkReplacements(
  paths: ClusterPaths,
  manager: Pick<DaemonManager, 'list'>,
  components: readonly Component[],
): Promise<void> {
  const problems = new Set<string>();
  // One at a time, because each check needs as much memory as an idle daemon.
  for (const component of components)
    for (const problem of await findReplacementProblems(paths, manager, component)) problems.add(problem);
  if (problems.size > 0)
    throw new CliError(['restart refused because of an invalid configuration:', ...problems].join('\n  - '));
}

/** Returns the reasons why a daemon would not start with the given flags, or could not decrypt the store. */
export async function findReplacementProblems(
  paths: ClusterPaths,
  manager: Pick<DaemonManager, 'list'>,
  component: Component,
): Promise<string[]> {
  const [old] = await manager.list([component.name]);
  const stored =
    old?.state === 'running' ? await valuesToDecrypt(paths, [...old.command, ...component.args]) : undefined;
  return await findStartProblems(component, stored);
}

/** Returns samples of the store if an apiserver uses encryption, given its old flags followed by the new ones. */
async function valuesToDecrypt(
  paths: ClusterPaths,
  flags: readonly string[],
): Promise<Record<string, string> | undefined> {
  const valueOf = (prefix: string) => flags.find((flag) => flag.startsWith(prefix))?.slice(prefix.length);
  const endpoint = valueOf('--etcd-listen-client-urls=');
  // The file of --config can turn encryption on too.
  if (!endpoint || !(valueOf('--encryption-provider-config=') ?? valueOf('--config='))) return undefined;
  const { EtcdClient } = await import('../store/etcd-client.ts');
  const { sampleStoredValues } = await import('../store/sample-values.ts');
  try {
    using etcd = new EtcdClient({ pki: paths.pki, endpoints: [endpoint] });
    await using client = new RestClient(loadKubeconfig({ path: mastersKubeconfig(paths) }).config);
    return await sampleStoredValues(etcd, client);
  } catch (error) {
    // The restart may be the repair of an apiserver that does not answer.
    process.stderr.write(`  warn the encryption keys were not compared with the store: ${(error as Error).message}\n`);
    return undefined;
  }
}
