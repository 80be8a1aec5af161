import { expect, test } from 'vitest';
import { deployment, object, service, withCpu, withSecret, workload } from './parts.ts';
import { applying, startSource } from './source-cluster.ts';

const next = { container: { image: 'app:2' } };
const recreate = { spec: { strategy: { type: 'Recreate' } } };

test('each change of a manifest gets its verdict', async () => {
  const { play } = await startSource([
    ...['rolls', 'stuck', 'stops', 'same'].flatMap((name) => [deployment(name), service(name)]),
    deployment('recreated', recreate),
    deployment('shrinks', { spec: { replicas: 3 } }),
    service('shrinks'),
    workload('StatefulSet', { spec: { replicas: 3 } }),
  ]);
  const { of } = await play(
    applying(
      deployment('rolls', next),
      deployment('stuck', withCpu('100')),
      deployment('stops', { spec: { replicas: 0 } }),
      deployment('same'),
      service('same', { selector: { app: 'typo' } }),
      deployment('recreated', { ...recreate, ...next }),
      deployment('shrinks', { spec: { replicas: 1 } }),
      workload('StatefulSet', { spec: { replicas: 3 }, ...next }),
      object('v1', 'Secret', { type: 'kubernetes.io/basic-auth', stringData: { password: 'x' } }, 'login'),
      deployment('new', withSecret('login', 'password')),
      deployment('wrong-key', withSecret('login', 'pasword')),
    ),
  );
  expect(of).toMatchObject({
    'deployment/rolls': { verdict: 'unaffected' },
    'service/rolls': { verdict: 'unaffected' },
    'deployment/stuck': { verdict: 'degraded', recovers: false, reason: 'InsufficientResources' },
    'service/stuck': { verdict: 'unaffected' },
    'deployment/stops': { verdict: 'away-for-good' },
    'deployment/same': { verdict: 'unaffected' },
    'service/same': { verdict: 'away-for-good' },
    'deployment/recreated': { verdict: 'away', recovers: true },
    'deployment/shrinks': { verdict: 'unaffected', pods: { after: 1 } },
    'service/shrinks': { verdict: 'unaffected' },
    'statefulset/web': { verdict: 'degraded', recovers: true, pods: { lowest: 2 } },
    'deployment/new': { verdict: 'unaffected', pods: { after: 1 } },
    'deployment/wrong-key': { verdict: 'away-for-good', cause: expect.stringContaining('pasword') },
  });
});

test('a field that the manifest no longer has is removed, as by kubectl apply', async () => {
  const { play, wherry, file, cluster } = await startSource([]);
  await wherry('apply', '-f', file(deployment('web', { pod: { nodeSelector: { disk: 'none' } } })));
  await cluster.clock.advance('10s');
  expect((await play(applying(deployment('web')))).of['deployment/web']?.pods).toEqual({
    before: 0,
    lowest: 0,
    after: 1,
  });
});

test("a chart's tests are left out, and its Jobs may create Secrets", async () => {
  const { play } = await startSource([]);
  const testPod = workload('Pod', { name: 'test' });
  testPod.metadata.annotations = { 'helm.sh/hook': 'test' };
  const { of } = await play(
    applying(testPod, workload('Job', { name: 'keys' }), deployment('web', withSecret('keys', 'key'))),
  );
  expect(Object.keys(of)).toEqual(['deployment/web', 'job/keys']);
  expect(of['job/keys']?.verdict).toBe('unaffected');
  expect(of['deployment/web']).toMatchObject({ verdict: 'unknown', dependsOn: [expect.stringContaining('Job keys')] });
});

test('a custom resource is validated by the definition in the cluster, and its effect is unknown', async () => {
  const schema = { openAPIV3Schema: { type: 'object', properties: { size: { type: 'integer' } } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { kind: 'Shop', plural: 'shops' }, versions };
  const { play } = await startSource([
    object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { spec }, 'shops.example.com'),
  ]);
  const { forecasts } = await play(applying(object('example.com/v1', 'Shop', { size: 1 })));
  expect(forecasts).toMatchObject([{ verdict: 'unknown', dependsOn: ['the operator of Shop.example.com web'] }]);
  await expect(play(applying(object('example.com/v1', 'Shop', { size: 'big' })))).rejects.toThrow(/refuses.*size/);
});

test('an Ingress without its Service is a problem of the manifest', async () => {
  const { play } = await startSource([]);
  const spec = { defaultBackend: { service: { name: 'absent', port: { number: 80 } } } };
  const { newProblems } = await play(applying(object('networking.k8s.io/v1', 'Ingress', { spec })));
  expect(newProblems).toMatchObject([{ object: { kind: 'Ingress' }, cause: expect.stringContaining('absent') }]);
});

test('a DaemonSet whose new pods do not fit is stuck, although its old pods serve', async () => {
  const spec = { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
  const { play } = await startSource([workload('DaemonSet', { spec })]);
  const { of } = await play(applying(workload('DaemonSet', { spec, ...withCpu('100') })));
  expect(of['daemonset/web']).toMatchObject({ verdict: 'degraded', recovers: false });
});

test('a finished Job cannot change, unless it is a hook', async () => {
  const { play } = await startSource([workload('Job')]);
  const changed = workload('Job', next);
  await expect(play(applying(changed))).rejects.toThrow('field is immutable');
  changed.metadata.annotations = { 'helm.sh/hook': 'pre-upgrade' };
  const unnamed = { ...workload('Job', withCpu('100')), metadata: { name: '', generateName: 'large-' } };
  const { forecasts } = await play(applying(changed, unnamed));
  expect(forecasts.map(({ verdict }) => verdict)).toEqual(['away-for-good', 'unaffected']);
});

test('a chart may have a new namespace, a repeated variable, and a Service without replicas', async () => {
  const { play } = await startSource([]);
  const env = ['1', '2'].map((value) => ({ name: 'LEVEL', value }));
  const objects = [
    deployment('web', { container: { env } }),
    deployment('idle', { spec: { replicas: 0 } }),
    service('idle'),
  ];
  const { forecasts, notes } = await play({ action: 'apply', namespace: 'shop', objects });
  expect(forecasts.map(({ verdict }) => verdict)).toEqual(['unaffected', 'unaffected', 'unaffected']);
  expect(notes).toEqual([expect.stringContaining('namespace shop does not exist')]);
});

test('a manifest that adds a missing Secret repairs the pods that wait for it', async () => {
  const { play } = await startSource([deployment('web', withSecret('web', 'key'))]);
  const secret = object('v1', 'Secret', { stringData: { key: 'x' } });
  const { of } = await play(
    applying(secret, deployment('web', { ...withSecret('web', 'key'), spec: { replicas: 2 } })),
  );
  expect(of['deployment/web']?.pods.after).toBe(2);
});
