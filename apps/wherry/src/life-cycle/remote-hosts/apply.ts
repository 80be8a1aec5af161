import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Node } from '@wherry/api';
import { readTextFile, shellWord, writeFileAtomically } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { parseDocument } from 'yaml';
import { caCertHashes } from '../../certs/bootstrap/ca-cert-hash.ts';
import { Progress } from '../../host/progress.ts';
import { addHosts } from './add-hosts.ts';
import { readObjects } from './cluster-api.ts';
import { type HostMessage, mergeMessages } from './host-messages.ts';
import { configureHosts } from './host-settings.ts';
import { type FoundHost, readHostState } from './host-state.ts';
import type { HostsFile } from './hosts-file.ts';
import { type ApplyOptions, type Plan, planHosts, taintAdvice } from './plan.ts';
import { onEachHost, runOnHost, type SshAccess } from './ssh.ts';
import { readTarball } from './tarball.ts';
import { upgradeHosts } from './upgrade-hosts.ts';

/** Reads the state of all hosts, and changes nothing. No state is kept on this machine between two runs. */
export async function preparePlan(file: HostsFile, access: SshAccess, options: ApplyOptions): Promise<Plan> {
  const tarballs = await Promise.all(file.tarballs.map(readTarball));
  const targets = file.hosts.map((host) => ({ ...host, ...access }));
  const found = await onEachHost(targets, async (host) => ({ ...host, ...(await readHostState(host)) }));
  const plan = planHosts(found, tarballs, file.cluster, options);
  await checkKubeconfig(file.kubeconfig, plan.first);
  return { ...plan, warnings: [...plan.warnings, ...(await compareNodes(plan))] };
}

/** Returns a message for the user. */
export async function applyPlan({ cluster, kubeconfig }: HostsFile, plan: Plan): Promise<string> {
  const progress = new Progress();
  const warnings: HostMessage[] = [];
  try {
    // A new host must not be newer than a control plane.
    await upgradeHosts(plan, progress, warnings);
    await configureHosts(
      plan.hosts.filter(({ record }) => record?.complete),
      progress,
      warnings,
    );
    await addHosts(plan, cluster, progress, warnings);
    await fetchKubeconfig(kubeconfig, plan.first);
  } finally {
    for (const warning of mergeMessages(warnings)) progress.warn(warning);
  }
  const usage = `To use the cluster, run:\n\n  export KUBECONFIG=${shellWord(kubeconfig)}\n`;
  return `\nAll hosts are up to date. ${usage}${taintAdvice(plan)}`;
}

/** Writes the administrator's kubeconfig to a path that has passed `checkKubeconfig`. */
export async function fetchKubeconfig(path: string, plane: FoundHost): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFileAtomically(path, await runOnHost(plane, ['cat /etc/wherry/admin.kubeconfig']));
}

/** The kubeconfig of an earlier run ties the file to its cluster. No other file is ever replaced. */
export async function checkKubeconfig(path: string, first: FoundHost): Promise<void> {
  if (!existsSync(path)) return;
  const document = parseDocument(await readTextFile(path));
  const authority = document.getIn(['clusters', 0, 'cluster', 'certificate-authority-data']);
  const hashes = typeof authority === 'string' ? caCertHashes(Buffer.from(authority, 'base64').toString()) : [];
  const hasOthers = ['clusters', 'users', 'contexts'].some((list) => document.hasIn([list, 1]));
  if (!hasOthers && hashes.some((hash) => first.authorities.includes(hash))) return;
  const problem = hasOthers ? 'has entries that would be lost' : `does not belong to a cluster on ${first.ssh}`;
  throw new CliError(`${path} ${problem}. If the hosts are the right ones, move that file away`);
}

async function compareNodes({ first, hosts }: Plan): Promise<string[]> {
  if (first.action === 'init') return [];
  try {
    const names = (await readObjects<Node>(first, 'nodes')).map(({ metadata }) => metadata.name);
    const unlisted = names.filter((name) => !hosts.some(({ nodeName }) => nodeName === name));
    const deleted = hosts.filter(({ action, nodeName }) => action !== 'join' && !names.includes(nodeName));
    return [
      ...unlisted.map((name) => `the node ${name} is not in the file, and stays as it is`),
      ...deleted.map(({ ssh }) => `${ssh} has joined, but the cluster has no node for it`),
    ];
  } catch (error) {
    // An interrupted upgrade may have stopped the only apiserver, and the plan starts it again.
    if (first.action !== 'upgrade') throw error;
    return [`the nodes of the cluster are unknown: ${(error as Error).message}`];
  }
}
