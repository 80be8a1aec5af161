import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { nodes } from '@wherry/api';
import { retry } from '@wherry/basics';
import { formatTime, isTemporaryFailure, type RestClient } from '@wherry/client';
import { CliError, isStatusReason } from '@wherry/command-line';
import { readPair } from '../../certs/issue-again.ts';
import { changeFiles } from '../../certs/rotation/change-files.ts';
import { type HostReport, readProgress, reportAnnotation, writeProgress } from '../../certs/rotation/host-progress.ts';
import { ensureExchangeKey } from '../../certs/rotation/new-keys.ts';
import { isVouchedFor, type Plan, readPlan, signWith } from '../../certs/rotation/plan.ts';
import { stages } from '../../certs/rotation/stages.ts';
import { repairBeforeStart } from '../../checks/files/repair-files.ts';
import { type Component, type Host, hostControlPlane, knownStoreEndpoints } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { checkStore } from '../../store/check-store.ts';
import { quorumProblem } from '../../store/majority.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { checkPendingRestarts, runDaemon } from '../steps/start-daemons.ts';
import { requireStandardFiles } from './own-files.ts';

const intervalMs = 1_000;
/** A command that was killed leaves its plan running. */
const maxIdleMs = 180_000;

/** Runs requests while apiservers restart. Each attempt has the credentials that the host has by then. */
export function askCluster<T>(paths: ClusterPaths, ask: (client: RestClient) => Promise<T>): Promise<T> {
  const isTemporary = (error: unknown): boolean => isTemporaryFailure(error) || isStatusReason(error, 'Conflict');
  return retry(() => withHostClient(paths, ask), { timeoutMs: 180_000, intervalMs, isTemporary });
}

/** Does this host's part of each stage as soon as it is due, for as long as `wherry certs rotate` goes on. */
export async function keepFollowingPlan(paths: ClusterPaths, print: (text: string) => void): Promise<void> {
  let followed: Plan | undefined;
  for (let endMs = Infinity; performance.now() < endMs; await sleep(intervalMs)) {
    const plan = await askCluster(paths, (client) => readPlan(client, readCaCertificate(paths)));
    if (plan === undefined) return;
    if (isDeepStrictEqual(plan, followed)) continue;
    const restarted = await followPlan(paths, plan);
    if (restarted.length > 0) print(`${restarted.join(', ')} restarted for the new keys of the cluster\n`);
    if (plan.state !== 'running') return;
    if (followed === undefined) print('waiting for the next step of "wherry certs rotate"\n');
    followed = plan;
    endMs = performance.now() + maxIdleMs;
  }
}

/** Brings this host to the stage of a plan, and reports the result on its Node. Returns the restarted daemons. */
export async function followPlan(paths: ClusterPaths, plan: Plan): Promise<string[]> {
  const host = requireHost(paths);
  let problem: string | undefined;
  try {
    return await advance(paths, host, plan);
  } catch (error) {
    [problem] = (error as Error).message.split('\n');
    throw error;
  } finally {
    await askCluster(paths, (client) => {
      const annotations = { [reportAnnotation]: JSON.stringify({ ...makeReport(paths, host, plan), problem }) };
      return client.resource(nodes).patch(host.nodeName, { metadata: { annotations } }, { type: 'merge' });
    });
  }
}

function makeReport(paths: ClusterPaths, { role }: Host, plan: Plan): HostReport {
  const progress = readProgress(paths, plan);
  if (role === 'worker' || progress.stage !== stages.trust) return progress;
  const key = ensureExchangeKey(paths);
  return { ...progress, exchange: { key, signature: signWith(readPair(paths, 'ca').key, key) } };
}

async function advance(paths: ClusterPaths, host: Host, plan: Plan): Promise<string[]> {
  using _lock = await lockHost(paths);
  const before = readProgress(paths, plan);
  const stage = plan.later.includes(host.nodeName) ? plan.stage - 1 : plan.stage;
  // The next rotation may have begun during the wait for the lock.
  if (before.stage >= stage || !isVouchedFor(plan, readCaCertificate(paths))) return [];
  await repairBeforeStart(paths);
  requireStandardFiles(paths, host);
  writeProgress(paths, before);
  const programs: string[] = [];
  for (let next = before.stage + 1; next <= stage; next++) {
    const affected = await changeFiles(paths, host, plan, next);
    programs.push(...affected);
  }
  const restarted = await restartPrograms(paths, host, programs);
  const readySince = before.readySince ?? (stage >= stages.nodes ? formatTime(Date.now()) : undefined);
  writeProgress(paths, { ...before, stage, readySince });
  return restarted;
}

/** Daemons that the owner has stopped stay stopped. */
async function restartPrograms(paths: ClusterPaths, host: Host, programs: readonly string[]): Promise<string[]> {
  const daemons = chooseDaemonManager(paths, host);
  const stopped = (await daemons.list()).filter(({ state }) => state === 'stopped').map(({ name }) => name);
  const mustRestart = ({ name, app = name }: Component): boolean => programs.includes(app) && !stopped.includes(name);
  const context = { paths, host, daemons, mustRestart };
  await checkPendingRestarts(context);
  const chosen = hostDaemons(paths, host).filter(mustRestart);
  for (const component of chosen) {
    if (component.app === 'apiserver' && setupOf(host).hasOtherHosts) await waitForOtherMembers(paths, host);
    await runDaemon(context, component);
    await waitUntilHealthy(daemons, component);
  }
  return chosen.map(({ name }) => name);
}

function waitForOtherMembers({ pki }: ClusterPaths, host: Host): Promise<void> {
  const check = async (): Promise<void> => {
    const problem = quorumProblem(await checkStore(pki, knownStoreEndpoints(host)), hostControlPlane(host).clientUrl);
    if (problem !== undefined) throw new CliError(problem);
  };
  return retry(check, { timeoutMs: 60_000, intervalMs });
}
