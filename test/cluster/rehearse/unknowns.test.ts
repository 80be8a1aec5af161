import { controllerRevisions, deployments, statefulSets, type StatefulSet } from '@wherry/api';
import { expect, test } from 'vitest';
import { claim, deployment, object, service, webhook, withClaim, withCpu, workload } from './parts.ts';
import { applying, listed, loss, startSource } from './source-cluster.ts';

test('a verdict that depends on a program outside of the copy is unknown, with its name', async () => {
  const volume = {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    csi: { driver: 'disks.example.com', volumeHandle: 'a' },
  };
  const owned = workload('Pod', { name: 'db-1' });
  owned.metadata.ownerReferences = [
    { apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: 'a', controller: true },
  ];
  const { play, cluster } = await startSource(
    [
      owned,
      object('v1', 'PersistentVolume', { spec: volume }, 'disk'),
      claim('disk', { volumeName: 'disk', storageClassName: '' }),
      deployment('disk', withClaim('disk')),
      service('disk'),
      deployment('batch', { pod: { schedulerName: 'volcano' } }),
      deployment('large', withCpu('3')),
      deployment('meshed'),
      service('meshed'),
      deployment('plain'),
      object('v1', 'ConfigMap', {}, 'cluster-autoscaler-status'),
    ],
    { scheduler: { profiles: [{ schedulerName: 'default-scheduler' }, { schedulerName: 'volcano' }] } },
  );
  const clientConfig = { service: { namespace: 'default', name: 'meshed' } };
  await cluster.apply([
    deployment('filler', withCpu('3')),
    webhook({ clientConfig, objectSelector: { matchLabels: { app: 'meshed' } } }),
  ]);
  await cluster.clock.advance('10s');
  const { of, gaps } = await play(loss);
  const unknown = (name: string) => ({ verdict: 'unknown', dependsOn: [name] });
  expect(of).toMatchObject({
    'database.example.com/db': unknown('the operator of Database.example.com db'),
    'deployment/disk': { ...unknown('the CSI driver disks.example.com'), inCopy: 'away' },
    'service/disk': unknown('the CSI driver disks.example.com'),
    'deployment/batch': { verdict: 'unknown', dependsOn: expect.arrayContaining(['the scheduler volcano']) },
    'deployment/large': unknown('the node autoscaler cluster-autoscaler'),
    'deployment/meshed': unknown('the webhook inject.example.com, which refuses requests while its Service is away'),
    'deployment/plain': { verdict: 'away' },
    'deployment/filler': { verdict: 'unaffected' },
  });
  expect(gaps).toEqual([expect.stringMatching(/^The copy runs without .*inject\.example\.com/)]);
});

test('a new claim depends on its provisioner', async () => {
  const { play } = await startSource([
    object('storage.k8s.io/v1', 'StorageClass', { provisioner: 'disks.example.com' }, 'fast'),
  ]);
  const { of } = await play(applying(claim('data', { storageClassName: 'fast' }), deployment('db', withClaim('data'))));
  expect(of['deployment/db']).toMatchObject({ verdict: 'unknown', dependsOn: ['the provisioner disks.example.com'] });
});

test('objects that the copy rejects are named, and only their verdicts are unknown', async () => {
  const { play } = await startSource([
    ...['mistyped', 'gated', 'plain'].map((name) => deployment(name)),
    workload('StatefulSet', { name: 'newer' }),
  ]);
  const { of, gaps } = await play(loss, (source) => {
    Object.assign(listed(source, deployments, 'mistyped').spec, { replicas: 'some' });
    Object.assign(listed(source, deployments, 'gated').spec, { strategy: { type: 'InPlace' } });
    for (const set of [listed(source, statefulSets, 'newer'), listed(source, controllerRevisions, 'newer').data])
      Object.assign((set as StatefulSet).spec.template.spec, { future: true });
  });
  expect(gaps.toSorted()).toEqual([
    expect.stringMatching(/^Deployment default\/gated may act differently.*InPlace/),
    expect.stringMatching(/^Deployment default\/mistyped was not copied.*replicas/),
    'StatefulSet default/newer was copied without the unknown field "spec.template.spec.future".',
  ]);
  expect(Object.values(of).map((one) => `${one.object.name} ${one.verdict}`)).toEqual([
    'plain away',
    'gated unknown',
    'mistyped unknown',
    'newer unknown',
  ]);
});
