import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Pod, Scene, conditionOf, must, rest, sh, stays } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests upstream's conformance requirements for all controllers except those of Deployments, on a real node. */
const scene = new Scene('conformance-controllers');
const priorityClasses = '/apis/scheduling.k8s.io/v1/priorityclasses';
/** The folder for volumes of the default StorageClass. */
const nodePath = '/var/lib/wherry/local-path';
beforeAll(async () => {
  await must('POST', priorityClasses, { metadata: { name: scene.namespace }, value: 1000 });
  await scene.open();
});
afterAll(async () => {
  await scene.close();
  await must('DELETE', `${priorityClasses}/${scene.namespace}`);
});

const [apps, batch] = ['apis/apps/v1', 'apis/batch/v1'];
const once = (script: string) => ({ spec: { restartPolicy: 'Never', containers: [sh('c', script)] } });
const podsOf = async (label: string, value: string): Promise<Pod[]> => {
  const selector = encodeURIComponent(`${label}=${value}`);
  return (await must<{ items: Pod[] }>('GET', `${scene.path('pods')}?labelSelector=${selector}`)).items;
};
function workload(name: string, containers: unknown[], more: Record<string, unknown> = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers } };
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template, ...more } };
}

interface JobStatus {
  succeeded?: number;
  failed?: number;
  completedIndexes?: string;
  conditions?: { type: string; status: string; reason?: string }[];
}

describe('jobs', () => {
  const job = (name: string, script: string, more: Record<string, unknown>) =>
    scene.add('jobs', { metadata: { name }, spec: { template: once(script), ...more } }, batch);
  job('indexed', 'echo "I am $JOB_COMPLETION_INDEX of $(hostname)"', {
    completionMode: 'Indexed',
    completions: 3,
    parallelism: 2,
  });
  job('hopeless', 'exit 3', { backoffLimit: 0 });
  const ended = async (name: string): Promise<JobStatus> =>
    eventually(`job ${name} has ended`, async () => {
      const { status } = await must<{ status: JobStatus }>('GET', scene.path('jobs', name, batch));
      return status.conditions?.some(({ type }) => ['Complete', 'Failed'].includes(type)) === true && status;
    });

  test('run until all indexes have succeeded, and each pod knows its index', async () => {
    expect(await ended('indexed')).toMatchObject({ succeeded: 3, completedIndexes: '0-2' });
    const pods = await podsOf('batch.kubernetes.io/job-name', 'indexed');
    const said = await Promise.all(pods.map(({ metadata }) => scene.log(metadata.name)));
    expect(said.toSorted()).toEqual([0, 1, 2].map((index) => `I am ${index} of indexed-${index}`));
  });

  test('fail when more pods have failed than allowed', async () => {
    const { failed, conditions } = await ended('hopeless');
    expect(failed).toBe(1);
    expect(conditions).toContainEqual(expect.objectContaining({ type: 'Failed', reason: 'BackoffLimitExceeded' }));
  });

  scene.add(
    'cronjobs',
    { metadata: { name: 'tick' }, spec: { schedule: '@every 1s', jobTemplate: { spec: { template: once('true') } } } },
    batch,
  );
  test('are created by a CronJob at the scheduled time', async () => {
    const path = scene.path('cronjobs', 'tick', batch);
    await eventually('one has succeeded', async () => {
      const { status } = await must<{ status: { lastSuccessfulTime?: string } }>('GET', path);
      return status.lastSuccessfulTime !== undefined;
    });
    await must('DELETE', path);
  });
});

describe('stateful sets', () => {
  scene.add('services', { metadata: { name: 'db' }, spec: { clusterIP: 'None', selector: { app: 'db' } } });
  const keep = 'echo "$(hostname) began" >> /data/log; trap "exit 0" TERM; while :; do sleep 1 & wait $!; done';
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  const more = { replicas: 2, serviceName: 'db', volumeClaimTemplates: [claim] };
  scene.add('statefulsets', workload('db', [sh('c', keep, { volumeMounts })], more), apps);

  const logs = (): string[] => readdirSync(nodePath).map((dir) => readFileSync(join(nodePath, dir, 'log'), 'utf8'));
  /**
   * A pod without a probe is ready as soon as its process runs, which may be before the process has written its output.
   */
  const haveWritten = (...expected: string[]): Promise<boolean> =>
    eventually(`the volumes hold ${JSON.stringify(expected)}`, async () => {
      const found = logs().toSorted();
      if (isDeepStrictEqual(found, expected)) return true;
      throw new Error(JSON.stringify(found));
    });

  test('give a replaced pod its name and its volume again', async () => {
    const { metadata } = await scene.ready('db-1');
    await haveWritten('db-0 began\n', 'db-1 began\n');
    await must('DELETE', scene.path('pods', 'db-1'));
    await scene.until(
      'db-1',
      'is another one',
      (pod) => pod.metadata.uid !== metadata.uid && conditionOf(pod, 'Ready')?.status === 'True',
    );
    await haveWritten('db-0 began\n', 'db-1 began\ndb-1 began\n');
  });

  test('wait with FailedMount while the folder of a used volume is missing', async () => {
    const { spec } = await must<{ spec: { volumeName: string } }>(
      'GET',
      scene.path('persistentvolumeclaims', 'data-db-1'),
    );
    const folder = join(nodePath, spec.volumeName);
    renameSync(folder, `${folder}.away`);
    const { metadata } = await must<Pod>('DELETE', scene.path('pods', 'db-1'));
    await eventually('the new pod reports the missing folder', async () => {
      const { items } = await must<{ items: { reason: string; message: string; involvedObject: { uid: string } }[] }>(
        'GET',
        scene.path('events'),
      );
      return items.some(
        ({ reason, message, involvedObject }) =>
          involvedObject.uid !== metadata.uid && reason === 'FailedMount' && message.includes(folder),
      );
    });
    expect(readdirSync(nodePath)).not.toContain(spec.volumeName);
    renameSync(`${folder}.away`, folder);
    await haveWritten('db-0 began\n', 'db-1 began\n'.repeat(3));
  });

  test('keep their volumes until the claims are deleted, which also removes the folders', async () => {
    await must('DELETE', scene.path('statefulsets', 'db', apps));
    await eventually('its pods are gone', async () => (await podsOf('app', 'db')).length === 0);
    expect(logs()).toHaveLength(2);
    for (const name of ['data-db-0', 'data-db-1']) await must('DELETE', scene.path('persistentvolumeclaims', name));
    await eventually('the directories are gone', async () => readdirSync(nodePath).length === 0);
  });
});

describe('daemon sets', () => {
  scene.add('daemonsets', workload('agent', [stays('c')]), apps);

  test('replace a failed pod', async () => {
    const running = (): Promise<Pod> =>
      eventually('a pod of it is ready', async () => {
        const pods = await podsOf('app', 'agent');
        return pods.find((pod) => conditionOf(pod, 'Ready')?.status === 'True') ?? false;
      });
    const { metadata } = await running();
    const path = `${scene.path('pods', metadata.name)}/status`;
    await must('PATCH', path, { status: { phase: 'Failed' } }, { 'content-type': 'application/merge-patch+json' });
    await eventually('it is gone', async () => (await rest('GET', scene.path('pods', metadata.name))).status === 404);
    expect((await running()).metadata.uid).not.toBe(metadata.uid);
  });
});

describe('the scheduler', () => {
  const hostPort = 31_999;
  const taking = (name: string, more: Record<string, unknown> = {}) =>
    scene.podObject(name, { containers: [stays('c', { ports: [{ containerPort: 80, hostPort }] })], ...more });

  test('removes a pod with a lower priority to make room', async () => {
    await must('POST', scene.path('pods'), taking('lesser'));
    await scene.ready('lesser');
    await must('POST', scene.path('pods'), taking('greater', { priorityClassName: scene.namespace }));
    await scene.ready('greater');
    expect((await rest('GET', scene.path('pods', 'lesser'))).status).toBe(404);
    expect(await scene.event('lesser', 'Preempted')).toMatchObject({ type: 'Normal' });
  });
});
