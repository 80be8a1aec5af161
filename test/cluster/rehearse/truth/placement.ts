import { endpointSlices, findResourceByKind, jobs, nodes, podDisruptionBudgets, pods } from '@wherry/api';
import { isAlreadyExists, type KubeObject, quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { namespace, objectsOf } from './manifests.ts';
import { isServing } from './observer.ts';
import type { Workload } from './workloads.ts';

const timeoutMs = 600_000;

/** Creates the workloads, or restores them after a scenario, and waits until all pods serve on their nodes. */
export async function placeWorkloads(client: RestClient, image: string, workloads: readonly Workload[]): Promise<void> {
  const { cpu, memory } = await eventually(async () => {
    const { items } = await client.resource(nodes).list();
    expect(items.flatMap((node) => node.spec?.taints ?? [])).toEqual([]);
    return items[0]!.status!.allocatable!;
  }, timeoutMs);
  const overHalfOfNode = {
    cpu: `${Math.round(quantityMilliValue(cpu!) * 0.51)}m`,
    memory: String(Math.round(quantityValue(memory!) * 0.51)),
  };
  await createIfMissing(client, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  // The back-off of a Job would grow with each scenario.
  await client.resource(jobs).deleteCollection({ namespace, propagationPolicy: 'Background' });
  for (const workload of workloads) await eventually(() => deleteStrayPods(client, workload));
  // The second pass waits for each workload, because a later one may follow it, or need its room.
  for (const workload of workloads) {
    await eventually(async () => {
      for (const object of objectsOf(workload, { image, overHalfOfNode })) await createIfMissing(client, object);
      expect(await deleteStrayPods(client, workload), `nodes without ${workload.name}`).toEqual([]);
    }, timeoutMs);
  }
  for (const workload of workloads) await eventually(() => expectServing(client, workload), timeoutMs);
}

async function createIfMissing(client: RestClient, object: KubeObject): Promise<void> {
  const [version = '', group = ''] = object.apiVersion!.split('/').toReversed();
  try {
    await client.resource(findResourceByKind(group, version, object.kind!)!).create(object);
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
  }
}

/** Deletes the pods on wrong nodes, and returns the nodes that lack a pod. */
async function deleteStrayPods(client: RestClient, { name, homes }: Workload): Promise<string[]> {
  const { items } = await client.resource(pods).list({ namespace, labelSelector: `app=${name}` });
  const free = [...homes];
  for (const { metadata, spec, status } of items) {
    if (metadata.deletionTimestamp || !spec.nodeName) continue;
    if (free.includes(spec.nodeName) && status?.phase !== 'Failed') free.splice(free.indexOf(spec.nodeName), 1);
    else await client.resource(pods).delete(metadata.name!, { namespace });
  }
  return free;
}

async function expectServing(client: RestClient, workload: Workload): Promise<void> {
  const { name, homes, budget } = workload;
  expect(await deleteStrayPods(client, workload), `nodes without ${workload.name}`).toEqual([]);
  const selection = { namespace, labelSelector: `app=${name}` };
  const allTrue = homes.map(() => true);
  expect((await client.resource(pods).list(selection)).items.map(isServing), `pods of ${name}`).toEqual(allTrue);
  const endpoints = (await client.resource(endpointSlices).list(selection)).items.flatMap(
    (slice) => slice.endpoints ?? [],
  );
  expect(
    endpoints.map(({ conditions }) => conditions?.ready),
    `endpoints of ${name}`,
  ).toEqual(allTrue);
  if (budget === undefined) return;
  const { status } = await client.resource(podDisruptionBudgets).get(name, { namespace });
  expect(status?.currentHealthy, `budget of ${name}`).toBe(homes.length);
}
