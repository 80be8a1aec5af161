import { expect, test } from 'vitest';
import { isCritical, isStaticPod } from '../pod/state/pod-properties.ts';
import { parseManifest } from './parse-manifest.ts';

const manifest = (more = '', metadata = 'name: web'): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {${metadata}}\nspec:\n  containers: [{name: app, image: 'web:1'}]\n  ${more}\n`;
const uidOf = (text: string, node = 'n1') => parseManifest(text, node).metadata.uid;

test('a static pod gets the name of its node, defaults, and a toleration of all NoExecute taints', () => {
  const pod = parseManifest(manifest(), 'n1');
  expect(pod.metadata).toMatchObject({ name: 'web-n1', namespace: 'default' });
  expect(pod.spec).toMatchObject({
    nodeName: 'n1',
    restartPolicy: 'Always',
    tolerations: [{ operator: 'Exists', effect: 'NoExecute' }],
  });
});

test('the resources of a static pod are completed like those of its mirror pod', () => {
  expect(parseManifest(manifest('resources: {limits: {cpu: 1}}'), 'n1').spec.resources?.requests).toEqual({ cpu: '1' });
});

test('the uid changes with the data and the node, but not with a comment', () => {
  expect(uidOf(manifest('# note'))).toBe(uidOf(manifest()));
  expect(uidOf(manifest('hostNetwork: true'))).not.toBe(uidOf(manifest()));
  expect(uidOf(manifest(), 'n2')).not.toBe(uidOf(manifest()));
});

test('a manifest that was saved from the API is a static pod, but a pod of the API never is one', () => {
  const pod = parseManifest(manifest('', 'name: web, uid: ../x, resourceVersion: "7"'), 'n1');
  expect(pod.metadata.uid).toMatch(/^[0-9a-f]{32}$/);
  expect([isStaticPod(pod), isCritical(pod)]).toEqual([true, true]);
  const stored = { ...pod, metadata: { ...pod.metadata, resourceVersion: '8' } };
  expect([isStaticPod(stored), isCritical(stored)]).toEqual([false, false]);
});

test.each([
  ['line 6', manifest('containers: []')],
  ['found 0 documents', ''],
  ['found 2 documents', `${manifest()}---\n${manifest()}`],
  ['kind "Pod"', manifest().replace('Pod', 'Deployment')],
  ['metadata.name: Required value', manifest('', '')],
  ['metadata.name: Invalid value', manifest('', 'name: ../x')],
  ['unknown field "spec.hostNetwrok"', manifest('hostNetwrok: true')],
  ['would lose fields: spec.volumes[*].emptyDir.mode', manifest('volumes: [{name: v, emptyDir: {mode: 448}}]')],
  ['cannot unmarshal string', manifest('hostNetwork: maybe')],
  ['spec.restartPolicy: Unsupported value', manifest('restartPolicy: Sometimes')],
  ['but has a service account', manifest('serviceAccount: a')],
  ['but has imagePullSecrets', manifest('imagePullSecrets: [{name: a}]')],
  ['but has the volume "v"', manifest('volumes: [{name: v, secret: {secretName: a}}]')],
  ['but has the volume "p"', manifest('volumes: [{name: p, projected: {sources: [{configMap: {name: a}}]}}]')],
  ['in the container "i"', manifest('initContainers: [{name: i, image: a, envFrom: [{secretRef: {name: a}}]}]')],
])('a mistake is named: %s', (message, text) => {
  expect(() => parseManifest(text, 'n1')).toThrow(message);
});
