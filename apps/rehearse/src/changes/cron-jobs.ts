import { cronJobs, jobs, pods, type CronJob, type Pod } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf, type ObjectRef } from '@wherry/diagnosis';
import type { Cluster } from '@wherry/standalone/for-rehearse';
import { withKind } from './pod-history.ts';
import { quietMs } from './stage.ts';

export interface TrialRun {
  readonly object: ObjectRef;
  /** The pod of the run, if it could be created. */
  readonly pod: Pod | undefined;
}

/** Starts one pod of each CronJob, because its next run may be days away. The keys are those of the CronJobs. */
export async function tryCronJobs(cluster: Cluster): Promise<Map<string, TrialRun>> {
  const { client, clock } = cluster;
  const active = (await client.resource(cronJobs).list()).items.filter(({ spec }) => !spec.suspend);
  const runs = new Map<string, TrialRun>();
  if (active.length === 0) return runs;
  const jobUids = new Map<CronJob, string | undefined>();
  for (const cronJob of active) jobUids.set(cronJob, await createJob(cluster, cronJob));
  await clock.advance(quietMs);
  const { items } = await client.resource(pods).list({ labelSelector: 'batch.kubernetes.io/controller-uid' });
  const podsByJob = new Map(items.map((pod) => [controllerOf(pod)?.uid, withKind(pod)]));
  for (const [{ metadata }, uid] of jobUids) {
    const object = { kind: 'CronJob', name: metadata.name, namespace: metadata.namespace };
    runs.set(keyOf(object), { object, pod: uid === undefined ? undefined : podsByJob.get(uid) });
  }
  return runs;
}

export function hasRun(run: TrialRun | undefined): boolean {
  return run?.pod?.status?.phase === 'Succeeded';
}

/** @returns the uid of the Job, or undefined if a quota or a policy refuses it */
async function createJob({ client }: Cluster, { metadata, spec }: CronJob): Promise<string | undefined> {
  const { name, namespace, uid = '' } = metadata;
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'CronJob', name, uid, controller: true }];
  try {
    const created = await client.resource(jobs).create({
      metadata: { ...spec.jobTemplate.metadata, name: `${name}-next`, namespace, ownerReferences },
      spec: { template: spec.jobTemplate.spec.template },
    });
    return created.metadata.uid;
  } catch (error) {
    if (error instanceof StatusError && error.code < 500) return undefined;
    throw error;
  }
}
