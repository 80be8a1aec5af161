import { configMaps, isAlreadyExists, jobs, type ConfigMap, type Job } from 'wherry/api';
import { Informer, keyOf, runWorkers, systemClock, WorkQueue, type RestClient } from 'wherry/client';

const dayMs = 86_400_000;
export const label = 'example.com/backup';

/** Creates the backup of one day. */
export type Create = (client: RestClient, plan: ConfigMap, day: number, signal: AbortSignal) => Promise<void>;

/** Creates a daily Job for each ConfigMap with the label, and records the day in the ConfigMap. */
export async function runOperator(
  client: RestClient,
  create: Create,
  signal: AbortSignal,
  clock = systemClock,
): Promise<void> {
  const plans = new Informer(client, configMaps, { labelSelector: label });
  const queue = new WorkQueue({ clock });
  const wake = (plan: ConfigMap): void => queue.add(keyOf(plan));
  plans.addHandler({ onAdd: wake, onUpdate: (_, plan) => wake(plan) });

  const reconcile = async (key: string) => {
    const plan = plans.store.get(key);
    if (plan === undefined) return;
    const day = Math.floor(clock.epochMs() / dayMs);
    if (plan.data?.['day'] !== String(day)) {
      await create(client, plan, day, signal);
      const { name, namespace } = plan.metadata;
      await client
        .resource(configMaps)
        .patch(name, { data: { day: String(day) } }, { type: 'merge', namespace, signal });
    }
    return { requeueAfterMs: (day + 1) * dayMs - clock.epochMs() };
  };
  await Promise.all([
    plans.run(signal),
    runWorkers(queue, 1, reconcile, signal, (key, error) => console.warn(`${key}: ${String(error)}`)),
  ]);
}

/** Has a bug: if the answer is lost, the next attempt creates another Job. */
export const createBackup: Create = async (client, plan, _day, signal) => {
  await client.resource(jobs).create(backupOf(plan, { generateName: `${plan.metadata.name}-` }), { signal });
};

/** The name contains the day, so a second attempt cannot create a second Job. */
export const createBackupOnce: Create = async (client, plan, day, signal) => {
  try {
    await client.resource(jobs).create(backupOf(plan, { name: `${plan.metadata.name}-${day}` }), { signal });
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
  }
};

function backupOf({ metadata }: ConfigMap, name: { name: string } | { generateName: string }): Job {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'backup', image: 'backup:1' }] };
  return {
    metadata: { name: '', ...name, namespace: metadata.namespace, labels: { [label]: metadata.name } },
    spec: { template: { metadata: { name: '' }, spec } },
  };
}
