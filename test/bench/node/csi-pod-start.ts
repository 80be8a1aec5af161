import { setTimeout as sleep } from 'node:timers/promises';
import { persistentVolumeClaims, storageClasses, volumeAttachments } from '@wherry/api';
import { startCluster } from '../../harness/node/cluster.ts';
import type { Target } from '../../harness/node/node.ts';
import { podSpec } from '../../harness/node/pods.ts';
import { driverName, startDriver } from '../../harness/node/csi-driver.ts';
import { eventually } from '../../harness/wait.ts';
import { compareTurns, type Table } from '../report.ts';
import { timePod } from './pod-start.ts';

const sampleCount = Number(process.env['BENCH_PODS'] ?? 10);
/** Upstream's kubelet reports the volumes of its node at this interval, and mounts a volume only after that. */
const statusPeriodMs = 10_000;
const namespace = 'default';

/** Runs Wherry's daemons and then upstream's, with the same driver and containerd 2.1. */
export async function csiPodStart(): Promise<Table> {
  const ours = await measure('containerd');
  const theirs = process.env['WHERRY_UPSTREAM'] === undefined ? undefined : await measure('upstream');
  return {
    header: ['A pod with a bound CSI volume, on containerd 2.1', 'Wherry', 'upstream 1.34', 'ratio'],
    rows: [['From creating the pod until it runs', ...compareTurns('ms', [ours, theirs])]],
  };
}

/** Returns the times of pods for which the volume must be attached, staged and published, in ms. */
async function measure(target: Target): Promise<number[]> {
  await using cluster = await startCluster(target);
  const { client } = cluster;
  await startDriver(cluster);
  await client.resource(storageClasses).create({ metadata: { name: 'immediate' }, provisioner: driverName });
  const claims = client.resource(persistentVolumeClaims);
  await claims.create({
    metadata: { name: 'data', namespace },
    spec: {
      storageClassName: 'immediate',
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '300Mi' } },
    },
  });
  await eventually('the claim is bound', async () => {
    if ((await claims.get('data', { namespace })).status?.phase !== 'Bound') throw new Error('it is pending');
  });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const spec = podSpec({ volumes }, { volumeMounts: [{ name: 'data', mountPath: '/data' }] });
  const samples: number[] = [];
  for (let index = 0; index <= sampleCount; index++) {
    // A detach ends just after a report. Without these pauses, each pod would wait for a whole interval.
    await sleep((statusPeriodMs * index) / (sampleCount + 1));
    samples.push(await timePod(client, { metadata: { name: `start-${index}`, namespace }, spec }));
    await eventually('the volume is detached', async () => {
      if ((await client.resource(volumeAttachments).list()).items.length > 0) throw new Error('it is attached');
    });
  }
  // The first start also unpacks the images.
  return samples.slice(1);
}
