import {
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  nodes,
  persistentVolumeClaims,
  pods,
  replicaSets,
  replicationControllers,
  statefulSets,
  type Pod,
  type PodSpec,
  type Resource,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { storeUnvalidated } from '@wherry/harness/control-plane/stored-objects';
import { eventually } from '@wherry/harness/wait';
import { cronJobController } from '../cron-job/controller.ts';
import { daemonSetController } from '../daemon-set/controller.ts';
import { deploymentController } from '../deployment/controller.ts';
import { ephemeralVolumeController } from '../ephemeral-volume/controller.ts';
import { jobController } from '../job/controller.ts';
import { replicaSetController } from '../replica-set/controller.ts';
import { replicationControllerController } from '../replication-controller/controller.ts';
import { statefulSetController } from '../stateful-set/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const templateOf = (app: string, restartPolicy = 'Always') => ({
  metadata: { labels: { app } },
  spec: { restartPolicy, containers: [{ name: 'c', image: 'one' }] },
});
const selecting = (app: string) => ({ selector: { matchLabels: { app } }, template: templateOf(app) });
const workloads: readonly (readonly [name: string, Resource, spec: object])[] = [
  ['deployment', deployments, selecting('deployment')],
  ['replicaset', replicaSets, selecting('replicaset')],
  ['daemonset', daemonSets, selecting('daemonset')],
  ['controller', replicationControllers, { template: templateOf('controller') }],
  ['job', jobs, { template: templateOf('job', 'Never') }],
  ['cronjob', cronJobs, { schedule: '* * * * *', jobTemplate: { spec: { template: templateOf('cronjob', 'Never') } } }],
  [
    'statefulset',
    statefulSets,
    { ...selecting('statefulset'), volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] },
  ],
];

/** Adds fields that both released versions accepted and that are invalid now. */
function addOldMistakes(spec: PodSpec): void {
  const volumeClaimTemplate = { metadata: { name: 'ignored' }, spec: { ...claim, volumeMode: 'Filesystem' } };
  spec.volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate } }];
  Object.assign(spec.containers[0]!, {
    securityContext: { procMount: 'Unmasked' },
    env: [{ name: 'NAME', valueFrom: { fieldRef: { apiVersion: 'apps/v1', fieldPath: 'metadata.name' } } }],
    volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
  });
}

type Workload = KubeObject & { spec: { template: { spec: PodSpec }; jobTemplate?: Workload } };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
  await cluster.client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  for (const [name, resource, spec] of workloads) {
    await storeUnvalidated(cluster, resource, { metadata: { name, namespace }, spec }, (object) => {
      addOldMistakes(((object as Workload).spec.jobTemplate ?? (object as Workload)).spec.template.spec);
      // A run of the CronJob is due.
      object.metadata.creationTimestamp = `${new Date(Date.now() - 120_000).toISOString().slice(0, 19)}Z`;
    });
  }
  const workers = 1;
  await cluster.start([
    cronJobController(workers),
    daemonSetController(workers),
    deploymentController(workers),
    ephemeralVolumeController(workers),
    jobController(workers),
    replicaSetController(workers),
    replicationControllerController(workers),
    statefulSetController(workers),
  ]);
});
afterAll(() => cluster.close());

const podsOf = async (app: string): Promise<Pod[]> =>
  (await listItems(cluster, pods, namespace)).filter(({ metadata }) => metadata.labels?.['app'] === app);
const firstPodOf = (app: string): Promise<Pod> => eventually(async () => (await podsOf(app))[0] ?? false);
const claimNamed = (name: string) =>
  eventually(() => cluster.client.resource(persistentVolumeClaims).get(name, { namespace }));

test.each(workloads)('a stored %s that is invalid now still gets its pods and their claims', async (name) => {
  const pod = await firstPodOf(name);
  expect(pod.spec.containers[0]?.securityContext).toEqual({ procMount: 'Unmasked' });
  expect((await claimNamed(`${pod.metadata.name}-scratch`)).spec).toMatchObject(claim);
});

test('a stored Deployment that is invalid now can roll out a new image', async () => {
  const patch = { spec: { template: { spec: { containers: [{ name: 'c', image: 'two' }] } } } };
  await cluster.client.resource(deployments).patch('deployment', patch, { namespace, type: 'strategic' });
  await eventually(async () => (await podsOf('deployment')).some(({ spec }) => spec.containers[0]?.image === 'two'));
});

test('a StatefulSet with a corrected template replaces pods below its partition from the old revision', async () => {
  const before = await firstPodOf('statefulset');
  const sets = cluster.client.resource(statefulSets);
  await eventually(async () => (await sets.get('statefulset', { namespace })).status?.currentRevision ?? false);
  const spec = {
    template: { spec: { ...templateOf('').spec, volumes: null } },
    updateStrategy: { rollingUpdate: { partition: 1 } },
  };
  await sets.patch('statefulset', { spec }, { namespace, type: 'merge' });
  await eventually(async () => (await sets.get('statefulset', { namespace })).status?.observedGeneration === 2);
  await cluster.client.resource(pods).delete(before.metadata.name, { namespace });
  const after = await eventually(
    async () => (await podsOf('statefulset')).find(({ metadata }) => metadata.uid !== before.metadata.uid) ?? false,
  );
  expect(after.spec.containers[0]?.securityContext).toEqual({ procMount: 'Unmasked' });
  expect((await claimNamed('data-statefulset-0')).spec).toMatchObject(claim);
});

test('a pod from an invalid template is accepted only from a controller and with its owner', async () => {
  const { metadata, spec } = await firstPodOf('replicaset');
  const copy = { metadata: { name: 'copy', namespace, ownerReferences: metadata.ownerReferences }, spec };
  await expect(cluster.client.resource(pods).create(copy)).rejects.toThrow('`hostUsers` must be false');
  await using controller = new RestClient(await cluster.configFor('system:kube-controller-manager'));
  const orphan = { metadata: { name: 'copy', namespace }, spec };
  await expect(controller.resource(pods).create(orphan)).rejects.toThrow('`hostUsers` must be false');
});
