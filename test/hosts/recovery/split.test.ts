// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { knownApiservers } from '../../../apps/wherry/src/host/kubeconfigs/known-apiservers.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { holderOf } from '../../harness/hosts/api-address.ts';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, databaseContainers, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinHost } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

/** Restores beside a running cluster of three control planes. The pod of its worker is newer than the backups. */
const slow = { timeout: 1_200_000 };
const patienceMs = 240_000;
let hosts: Hosts;
let first: Host, second: Host, third: Host, worker: Host, spare: Host;
let containers: string[];

const backup = (name: string): string => join(hosts.folder, `${name}.backup`);

/** Waits until `status` names the split, and returns the steps that keep the store of a host. */
function stepsToKeep(kept: Host, asked: Host): Promise<string> {
  const read = async (): Promise<string> => {
    const status = await asked.wherryFails(['status']);
    expect(status).toMatch(/WHAT TO DO\n +the cluster is split/);
    return status.split('To keep the store of ').find((part) => part.startsWith(kept.address)) ?? expect.fail(status);
  };
  return eventually(`${asked.name} names the split`, read, patienceMs);
}

async function follow(steps: string): Promise<void> {
  for (const [, addresses = '', command = ''] of steps.matchAll(/on ([\d., ]+): +wherry (.*)/g)) {
    const args = command === 'reset' ? ['reset', '--yes'] : command.split(' ');
    for (const host of hosts.all) if (addresses.split(', ').includes(host.address)) await host.wherryOk(args);
  }
}

async function whileCutOff(host: Host, args: string[]): Promise<string> {
  await host.cutOff();
  const { code, stdout, stderr } = await host.wherry(args);
  expect(code, stdout + stderr).toBe(0);
  // The worker writes to its store while the other one runs.
  const renewals = new Set<string>();
  const lease = ['get', 'lease', '-n', 'kube-node-lease', worker.name, '-o', 'jsonpath={.spec.renewTime}'];
  await eventually('the worker reports', async () => renewals.add(await second.kubectl(lease)).size > 1, patienceMs);
  await host.restore();
  return stdout + stderr;
}

async function expectOneCluster(): Promise<void> {
  await allIsWell([first, second, worker]);
  await holderOf(hosts.fabric.address(50), hosts.all);
  expect(await readDatabase(first)).toBe('precious\n');
  expect(await databaseContainers(worker)).toEqual(containers);
}

beforeAll(async () => {
  hosts = await startHosts(5);
  [first, second, third, worker, spare] = hosts.all as [Host, Host, Host, Host, Host];
  const announce = [`--control-plane-endpoint=${hosts.fabric.address(50)}`, '--announce-endpoint'];
  await first.wherryOk(['init', ...first.flags, ...announce]);
  await first.wherryOk(['backup', backup('early')]);
  for (const host of [second, third]) await joinHost(first, host, 'control-plane');
  await joinHost(first, worker, 'worker');
  await first.wherryOk(['backup', backup('late')]);
  await loadPeerImage([worker]);
  await createDatabase(first, worker);
  containers = await databaseContainers(worker);
  const hasLearned = () => knownApiservers(clusterPaths(first.home)).some((url) => url.includes(third.address));
  await eventually('the first host knows the others', hasLearned, patienceMs);
}, slow.timeout);
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

describe('with a backup from before the others joined', slow, () => {
  test('a control plane without its store is offered no restore, and refuses one', async () => {
    await first.wherryOk(['stop', 'apiserver']);
    await first.ok(['rm', '-r', join(first.home, 'state/apiserver')]);
    const hasAdvice = async () => expect(await first.wherryFails(['status'])).toMatch(/recover --from=\d.*\n +give up/);
    await eventually('status names a control plane that works', hasAdvice, patienceMs);
    const refusal = `other control planes still run: ${second.address}, ${third.address}.`;
    expect(await first.wherryFails(['restore', '--in-place', backup('early')])).toContain(refusal);
    expect(await spare.wherryFails(['restore', backup('early'), ...spare.flags.slice(1)])).toContain(refusal);
  });

  test('a restore without a network splits the cluster, all hosts name the way out, and the pod stays', async () => {
    const printed = await whileCutOff(first, ['restore', '--in-place', backup('early')]);
    expect(printed).toContain('the cluster will be split');
    await worker.wherryOk(['restart']);
    expect(await worker.logOf('kubelet')).toContain('the cluster is split');
    const steps = await stepsToKeep(second, first);
    for (const host of [second, worker]) expect(await stepsToKeep(second, host)).toBe(steps);
    expect(await second.wherryFails(['status'])).toMatch(/host1 .* its host runs another store/);
    await follow(steps);
    await expectOneCluster();
  });
});

describe('with a backup that knows all members', slow, () => {
  test('a restored store stops the old one, but the worker keeps its pod until that is back', async () => {
    await whileCutOff(first, ['restore', '--in-place', backup('late')]);
    const isWaiting = async () => expect(await worker.wherryFails(['status'])).toContain('keeps its pods and waits');
    await eventually('the kubelet refuses the restored store', isWaiting, patienceMs);
    await stepsToKeep(second, first);
    await follow(await stepsToKeep(second, second));
    await expectOneCluster();
  });

  test('a restore on a new host makes itself known to the old cluster', async () => {
    const printed = await whileCutOff(spare, ['restore', backup('late'), ...spare.flags.slice(1)]);
    const words = /kubectl (delete node .*)/.exec(printed)![1]!.split(' ');
    expect(await spare.kubectl([`--server=https://${spare.address}:6443`, ...words])).toMatch(/host2.*\n.*host3/);
    await eventually(async () => expect(await spare.wherryOk(['maintain'])).toContain('the cluster is split'));
    await follow(await stepsToKeep(first, second));
    await expectOneCluster();
  });
});

test('the worker follows by itself if the owner keeps the store that was recovered', slow, async () => {
  await whileCutOff(first, ['recover', '--yes']);
  await follow(await stepsToKeep(first, worker));
  await expectOneCluster();
});

test('no error keeps repeating in the journals', () => expectQuietJournals([first, second, third, worker]));
