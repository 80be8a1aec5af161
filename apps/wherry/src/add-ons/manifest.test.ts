import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Deployment, Probe } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { addOns, addOnManifestPath } from './add-on-list.ts';
import { wherryAppsOf, sortForCreation, renderManifest, readManifest, addOnResourceOf } from './manifest.ts';

const manifests = [...addOns, { name: 'ingress-certificates' }];
const byName = (name: string) => addOns.find((addOn) => addOn.name === name)!;
const find = (objects: readonly KubeObject[], kind: string): unknown => objects.find((object) => object.kind === kind);

test('every manifest belongs to an add-on, and has only objects that can be applied', () => {
  const files = readdirSync(dirname(addOnManifestPath('dns')));
  expect(files.toSorted()).toEqual(manifests.map(({ name }) => `${name}.yaml`).toSorted());
  for (const addOn of manifests)
    for (const object of readManifest(addOn)) {
      expect(addOnResourceOf(object).namespaced, addOn.name).toBe(object.metadata.namespace !== undefined);
      expect(object.metadata.labels ?? {}).not.toHaveProperty('wherry.io/add-on');
    }
});

test('objects follow those that they need, and otherwise keep their order', () => {
  const kinds = ['APIService', 'Deployment', 'Service', 'ServiceAccount', 'Namespace', 'ClusterRole'];
  const objects = kinds.map((kind) => ({ kind, metadata: { name: 'one' } }));
  expect(sortForCreation(objects).map(({ kind }) => kind)).toEqual([
    'Namespace',
    'ServiceAccount',
    'Deployment',
    'Service',
    'ClusterRole',
    'APIService',
  ]);
});

test('the DNS server gets a custom domain', () => {
  const objects = renderManifest(byName('dns'), readManifest(byName('dns')), { dnsDomain: 'lab.test' });
  expect(JSON.stringify(find(objects, 'Deployment'))).toContain('"--cluster-domain=lab.test"');
});

test('the DNS server gets the image and the address of the cluster, and its pods get no new label', () => {
  const manifest = readManifest(byName('dns'));
  expect(wherryAppsOf(manifest)).toEqual(['cluster-dns']);
  const values = { images: { 'cluster-dns': 'wherry/cluster-dns:abc' }, dnsAddress: '10.1.0.10' };
  const objects = renderManifest(byName('dns'), manifest, values);
  expect(find(objects, 'Service')).toMatchObject({ spec: { clusterIP: '10.1.0.10' } });
  expect(find(objects, 'Deployment')).toMatchObject({
    metadata: { labels: { 'wherry.io/add-on': 'dns', 'k8s-app': 'kube-dns' } },
    spec: {
      template: {
        metadata: { labels: { 'k8s-app': 'kube-dns' } },
        spec: { containers: [{ image: values.images['cluster-dns'] }] },
      },
    },
  });
  expect(JSON.stringify(find(objects, 'Deployment')).match(/wherry\.io\/add-on/g)).toHaveLength(1);
});

test('without values, those of the manifest apply', () => {
  const manifest = readManifest(byName('storage'));
  expect(find(renderManifest(byName('storage'), manifest, {}), 'StorageClass')).toMatchObject({
    parameters: { nodePath: '/var/lib/wherry/local-path' },
  });
  expect(
    find(renderManifest(byName('storage'), manifest, { volumeFolder: '/srv/volumes' }), 'StorageClass'),
  ).toMatchObject({
    parameters: { nodePath: '/srv/volumes' },
  });
});

test('an unknown kind is rejected', () => {
  expect(() => addOnResourceOf({ apiVersion: 'example.com/v1', kind: 'Boat' })).toThrow(
    'an add-on cannot have objects of kind Boat in version example.com/v1',
  );
});

test('every container has more than five minutes to start, and no probe has the default timeout of a second', () => {
  const workloads = manifests.flatMap(readManifest).filter(({ kind }) => kind === 'Deployment') as Deployment[];
  const containers = workloads.flatMap(({ spec }) => spec?.template.spec?.containers ?? []);
  expect(containers).not.toEqual([]);
  for (const { name, startupProbe, livenessProbe, readinessProbe } of containers) {
    expect((startupProbe?.periodSeconds ?? 0) * (startupProbe?.failureThreshold ?? 0), name).toBeGreaterThan(300);
    for (const probe of [startupProbe, livenessProbe, readinessProbe].filter((one) => one !== undefined))
      expect(probe.timeoutSeconds, name).toBeGreaterThanOrEqual(5);
  }
});

/** Returns the longest time from a hang until the probe has failed. A period begins when an attempt has ended. */
function detectionSeconds({ periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 }: Probe = {}): number {
  return failureThreshold * (periodSeconds + timeoutSeconds);
}

test.each([
  { name: 'dns', probes: 15, unreadySeconds: 21, restartSeconds: 75 },
  { name: 'metrics', probes: 6, unreadySeconds: 30, restartSeconds: 120 },
])('$name starts at once and detects a hang with $probes probes a minute', (limits) => {
  const { spec } = find(readManifest(limits), 'Deployment') as Deployment;
  const { startupProbe, readinessProbe, livenessProbe } = spec.template.spec.containers[0]!;
  const perMinute = ({ periodSeconds = 10 }: Probe = {}): number => 60 / periodSeconds;
  expect(startupProbe).toMatchObject({ httpGet: readinessProbe?.httpGet, periodSeconds: 1 });
  expect(perMinute(readinessProbe) + perMinute(livenessProbe)).toBeLessThanOrEqual(limits.probes);
  expect(detectionSeconds(readinessProbe)).toBeLessThanOrEqual(limits.unreadySeconds);
  expect(detectionSeconds(livenessProbe)).toBeLessThanOrEqual(limits.restartSeconds);
});

test.each(manifests)('the pods of $name leave a lost node within seconds', (addOn) => {
  for (const object of readManifest(addOn).filter(({ kind }) => kind === 'Deployment')) {
    const { tolerations = [] } = (object as Deployment).spec.template.spec;
    const keys = tolerations.filter(({ tolerationSeconds }) => tolerationSeconds === 10).map(({ key }) => key);
    expect(keys).toEqual(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);
  }
});

test('the same Traefik orders the certificates and serves them', () => {
  const images = JSON.stringify(manifests.map(readManifest)).match(/docker\.io\/traefik:[^"]+/g);
  expect(images).toEqual([images?.[0], images?.[0]]);
});

test('a deleted pod of Traefik keeps serving while kube-proxy removes it from the Service', () => {
  const { spec } = find(readManifest(byName('ingress')), 'Deployment') as Deployment;
  expect(spec.template.spec.containers[0]!.lifecycle?.preStop?.sleep?.seconds).toBeGreaterThan(0);
});

test('a new pod of Traefik gets no requests in the first seconds after /ping answers, while it loads the Ingresses', () => {
  const { spec } = find(readManifest(byName('ingress')), 'Deployment') as Deployment;
  const { periodSeconds = 10, successThreshold = 1 } = spec.template.spec.containers[0]!.readinessProbe!;
  expect((successThreshold - 1) * periodSeconds).toBeGreaterThanOrEqual(4);
});
