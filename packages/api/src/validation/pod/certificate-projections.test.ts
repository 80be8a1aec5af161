import { expect, test } from 'vitest';
import { pods, replicaSets, statefulSets, type Resource } from '../../index.ts';
import { container, createErrors, decodeWithDefaults, metadata, updateErrors } from '../../testing/validation.ts';
import { validateCreate, warningsAbout } from '../index.ts';

const signerName = 'example.com/a';
const bundle = (fields: object) => ({ clusterTrustBundle: { path: 'ca', ...fields } });
const certificate = (fields: object) => ({
  podCertificate: { signerName, keyType: 'ED25519', keyPath: 'key', ...fields },
});
const podWith = (...sources: object[]) => ({
  metadata,
  spec: {
    containers: [{ ...container, volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
    volumes: [{ name: 'v', projected: { sources } }],
  },
});

const invalidSources: [string, object][] = [
  ['either name or signerName must be specified', bundle({})],
  ['only one of name and signerName', bundle({ name: 'a', signerName })],
  ['not a valid clustertrustbundlename', bundle({ name: 'example.com:a:B' })],
  ['labelSelector must be unset', bundle({ name: 'a', labelSelector: {} })],
  ['labelSelector.matchLabels: Invalid value', bundle({ signerName, labelSelector: { matchLabels: { a: '?' } } })],
  ['must be a valid signer name', bundle({ signerName: '' })],
  ['path: Required value', bundle({ name: 'a', path: '' })],
  ["must not contain '..'", bundle({ name: 'a', path: '../a' })],
  ['signerName: Required value', certificate({ signerName: undefined })],
  ['keyType: Unsupported value', certificate({ keyType: 'RSA2048' })],
  ['must be <= 86400', certificate({ signerName: 'a.kubernetes.io/a', maxExpirationSeconds: 86_401 })],
  ['must be a domain-prefixed key', certificate({ userAnnotations: { a: 'b' } })],
  ['specify at least one of', certificate({ keyPath: undefined })],
  ['must be a relative path', certificate({ credentialBundlePath: '/a' })],
  ["must not start with '..'", certificate({ certificateChainPath: '..data' })],
  ['conflicting duplicate paths', certificate({ certificateChainPath: 'key' })],
];

test('valid sources are accepted', () => {
  const pod = podWith(
    bundle({ name: 'example.com:a:b' }),
    bundle({ signerName, labelSelector: {}, path: 'all' }),
    certificate({ userAnnotations: { 'Example.com/a': 'b' } }),
  );
  expect(createErrors(pods, pod)).toEqual([]);
});

test.each(invalidSources)('a new pod is rejected: %s', (message, source) => {
  expect(createErrors(pods, podWith(source))[0]).toContain(message);
});

test.each(invalidSources)('stored pods and templates stay usable in spite of: %s', (_, source) => {
  const pod = podWith(source);
  const labels = { app: 'a' };
  expect(updateErrors(pods, pod, { ...pod, metadata: { ...metadata, labels } })).toEqual([]);
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod.spec } };
  for (const resource of [replicaSets, statefulSets] as Resource[]) {
    expect(updateErrors(resource, { metadata, spec }, { metadata, spec: { ...spec, replicas: 2 } })).toEqual([]);
    const object = decodeWithDefaults(resource, { metadata, spec });
    expect(validateCreate(pods, decodeWithDefaults(pods, pod), () => [{ resource, object }])).toEqual([]);
  }
});

test('a file below another file gives a warning', () => {
  const pod = decodeWithDefaults(pods, podWith(bundle({ name: 'a' }), certificate({ keyPath: 'ca/key' })));
  expect([...warningsAbout(pods, pod)]).toContain(
    'volume "v" (Projected): overlapping paths: "ca/key" (PodCertificate key) with "ca" (ClusterTrustBundle "a")',
  );
});
