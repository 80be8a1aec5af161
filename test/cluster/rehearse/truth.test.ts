// Rehearses each loss and drain of a cluster with simulated nodes and shared claims, and then does it.
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodes, sharedVolumes } from '@wherry/api';
import type { RehearsalReport } from '@wherry/rehearsal/report';
import { type Cluster, startCluster } from '@wherry/standalone';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { runCommand } from '../../../apps/wherry/src/testing/run-command.ts';
import { compare, type Comparison, summarize } from './truth/comparison.ts';
import type { Fate } from './truth/fate.ts';
import { namespace } from './truth/manifests.ts';
import { keyOf, type Truth } from './truth/observer.ts';
import { placeWorkloads } from './truth/placement.ts';
import { nodeNames, observeDrain, observeLoss, scenarios } from './truth/simulated.ts';
import { type Workload, workloadsOn } from './truth/workloads.ts';

const [exporter, second, third] = nodeNames;
const usersOfExport: Workload[] = [
  { name: 'shared-on-exporter', homes: [exporter], ...mounting('exported') },
  { name: 'shared-client', homes: [second], ...mounting('exported') },
  { name: 'shared-stateful', kind: 'StatefulSet', homes: [third], ...mounting('exported') },
  { name: 'shared-daemon', kind: 'DaemonSet', homes: nodeNames, ...mounting('exported') },
  { name: 'shared-cron', kind: 'CronJob', homes: [], ...mounting('exported') },
];
const userOfNas: Workload = { name: 'nas-client', homes: [exporter], ...mounting('nas') };
const workloads = [...workloadsOn(nodeNames), ...usersOfExport, userOfNas];
const comparisons: Comparison[] = [];
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ nodes: nodeNames.length, realistic: true });
  await createSharedClaims();
});
beforeEach(() => placeWorkloads(cluster.client, 'busybox', workloads));
afterAll(() => cluster.stop());
afterAll(() => console.log(summarize(comparisons)));

test.for(scenarios)('the forecast for "$action $node" comes true', async ({ action, node }) => {
  const { client, clock } = cluster;
  const kubeconfig = await cluster.writeKubeconfig();
  const folder = dirname(kubeconfig);
  const env = { KUBECONFIG: kubeconfig, KUBECACHEDIR: join(folder, 'cache') };

  const { out, err } = await runCommand(['rehearse', action, node, '-o', 'json'], {
    folder,
    env,
    now: () => clock.now(),
  });
  expect(out, err).not.toBe('');
  const report = JSON.parse(out) as RehearsalReport;
  expect.soft(report).toMatchObject({ gaps: [], brokenBefore: [] });
  const scenario = report.scenarios[0]!;

  const target = { client, env, nodes: cluster.nodes, now: () => clock.epochMs() };
  // kubectl repeats evictions in real time.
  const truth = await (action === 'drain' ? observeDrain(target, node) : inFastTime(observeLoss(target, node)));
  const isExportLost = action === 'lose' && node === exporter;
  const comparison = compare(scenario, isExportLost ? withHangingUsers(truth) : truth);
  comparisons.push(comparison);
  expect.soft(comparison.disagreements).toEqual([]);
  const claimsByNode = { [exporter]: ['exported'], [second]: [], [third]: ['local-claim'] };
  expect.soft(scenario.volumes.map(({ object }) => object.name)).toEqual(claimsByNode[node]);
});

/**
 * Simulated pods mount nothing, so they stay ready without their NFS server. Real pods wait until it returns. The fates
 * of the export's users and their Services are therefore assumed.
 */
function withHangingUsers(truth: Truth): Truth {
  const assumed = new Map<string, Fate>();
  for (const { name, kind = 'Deployment' } of usersOfExport) {
    for (const hanging of kind === 'CronJob' ? [kind] : [kind, 'Service'])
      assumed.set(keyOf(hanging, { namespace, name }), { verdict: 'away-for-good', recovers: false });
  }
  const fates = new Map([...truth.fates].filter(([key]) => !assumed.has(key)));
  return { ...truth, fates, assumed };
}

function mounting(claimName: string): Pick<Workload, 'pod' | 'container'> {
  return {
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] },
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  };
}

/** Creates one claim on the export of a node, and one on a NAS. */
async function createSharedClaims(): Promise<void> {
  const { status } = await cluster.client.resource(nodes).get(exporter);
  const classes = {
    exported: { server: status!.addresses![0]!.address, path: '/var/lib/wherry-shared/volumes', node: exporter },
    nas: { server: '192.0.2.5', path: '/cluster' },
  };
  const { provisioner } = sharedVolumes;
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  for (const [name, parameters] of Object.entries(classes)) {
    const spec = {
      storageClassName: name,
      accessModes: ['ReadWriteMany'],
      resources: { requests: { storage: '1Gi' } },
    };
    await cluster.apply([
      { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name }, provisioner, parameters },
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, namespace }, spec },
    ]);
  }
}

/** Advances the clock until the work ends. */
async function inFastTime<T>(work: Promise<T>): Promise<T> {
  const ended = Promise.allSettled([work]).then(() => true);
  while (!(await Promise.race([ended, sleep(10, false)]))) await cluster.clock.advance('1s');
  return work;
}
