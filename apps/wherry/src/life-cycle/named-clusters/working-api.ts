import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { apiPort } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { httpsUrl } from '../../config/host.ts';
import { readServiceFile } from '../../daemons/service-files.ts';
import { mastersKubeconfig } from '../../host/kubeconfigs/admin-files.ts';
import { findApiProblem } from '../../host/kubeconfigs/api-problem.ts';
import type { NodeRecord } from './cluster-record.ts';
import type { LocalNode } from './local-node.ts';
import type { NamedCluster } from './named-cluster.ts';

/** Time for the store to elect a leader, also on a busy machine. */
export const electionMs = 20_000;

/**
 * Routes the address of the API to a control plane whose apiserver can read the store, and returns that node.
 * @param except a node that is about to leave
 */
export async function findWorkingPlane(
  cluster: NamedCluster,
  timeoutMs: number,
  except?: NodeRecord,
): Promise<LocalNode | undefined> {
  const planes = await listWorkingPlanes(cluster, timeoutMs, except);
  return planes.length === 0 ? undefined : await cluster.routeApiAmong(planes);
}

async function listWorkingPlanes(cluster: NamedCluster, timeoutMs: number, except?: NodeRecord): Promise<LocalNode[]> {
  const planes = (await cluster.runningPlanes(except)).filter(
    ({ paths }) => readServiceFile(paths, 'apiserver')?.wanted !== false,
  );
  if (planes.length === 0) return [];
  const deadline = performance.now() + timeoutMs;
  // Unlike `poll`, the loop begins no attempt after the deadline, because each can take seconds.
  do {
    const works = await Promise.all(planes.map((plane) => isWorking(cluster, plane)));
    if (works.includes(true)) return planes.filter((_, index) => works[index]);
    await sleep(200);
  } while (performance.now() < deadline);
  return [];
}

/** Like `findWorkingPlane`. @throws {CliError} if the API does not work */
export async function requireWorkingPlane(
  cluster: NamedCluster,
  timeoutMs: number,
  except?: NodeRecord,
): Promise<LocalNode> {
  return (await cluster.routeApiAmong(await checkWorkingPlanes(cluster, timeoutMs, except)))!;
}

/** Returns the control planes that work, and changes no route. @throws {CliError} if there are none */
export async function checkWorkingPlanes(
  cluster: NamedCluster,
  timeoutMs: number,
  except?: NodeRecord,
): Promise<LocalNode[]> {
  // After `wherry recover`, the API works although most control planes of the record are off.
  const planes = await listWorkingPlanes(cluster, (await hasQuorum(cluster)) ? timeoutMs : 0, except);
  if (planes.length === 0) throw new CliError(await explainApiDown(cluster, except));
  return planes;
}

/**
 * Returns whether most control planes are running and connected.
 * @param starting a node that counts as running
 */
export async function hasQuorum(cluster: NamedCluster, starting?: NodeRecord): Promise<boolean> {
  const planes = cluster.record.nodes.filter(({ role, hasJoined }) => role === 'control-plane' && hasJoined);
  const running = (await cluster.runningPlanes(starting)).length + planes.filter((one) => one === starting).length;
  return running > planes.length / 2;
}

export async function explainApiDown(cluster: NamedCluster, except?: NodeRecord): Promise<string> {
  const [plane] = await cluster.runningPlanes(except);
  const status = plane && `"wherry node exec ${plane.name} -- wherry status" names the cause and the repair`;
  if (status !== undefined && (await hasQuorum(cluster))) return `the API does not work; ${status}`;
  const start = `"wherry up --name ${cluster.record.name}" starts all nodes`;
  const message = `the API does not work until most control planes are running and connected; ${start}`;
  return status === undefined ? message : `${message}. If they are lost, ${status}`;
}

async function isWorking({ record, fabric }: NamedCluster, { paths, number }: LocalNode): Promise<boolean> {
  if (!existsSync(mastersKubeconfig(paths))) return false;
  const [family] = familiesOf(record.settings.cluster.networking);
  const servers = [httpsUrl(fabric.address(number, family), apiPort)];
  await using client = new RestClient({ ...loadKubeconfig({ path: mastersKubeconfig(paths) }).config, servers });
  return (await findApiProblem(client)) === undefined;
}
