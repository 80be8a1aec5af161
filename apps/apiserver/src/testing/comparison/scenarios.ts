import { Binding, Eviction, pods, resources, Scale, TokenRequest, type Resource } from '@wherry/api';
import type { ObjectSchema } from '@wherry/apimachinery';
import { maximalObject, variantsOf } from '../maximal-objects.ts';
import { maximal, type Json } from '../maximal.ts';
import { valueAt, withChanges, type Change } from './changes.ts';
import { debuggedPodSpec, otherObjects, otherPodSpecs, resizablePodSpecs } from './other-objects.ts';
import { typeOf, type Scenario } from './session.ts';

export interface GeneratedScenario extends Scenario {
  /** The schema of the body. */
  readonly schema: ObjectSchema;
  /** Whether the changes are also sent if an earlier scenario had them, because rules depend on other fields. */
  readonly isSpecial: boolean;
}

const ownKinds: Readonly<Record<string, readonly [ObjectSchema, Json]>> = {
  scale: [Scale, { spec: { replicas: 1 } }],
  binding: [Binding, { target: { kind: 'Node', name: 'n1' } }],
  eviction: [Eviction, { deleteOptions: { gracePeriodSeconds: 1, propagationPolicy: 'Orphan' } }],
  token: [TokenRequest, { spec: { audiences: ['a'], expirationSeconds: 3600 } }],
};
const container = { name: 'c', image: 'image' };
/** The apiserver of 1.34 has no stable version of these kinds. */
const newerKinds = new Set([
  'ClusterTrustBundle',
  'DeviceTaintRule',
  'PodCertificateRequest',
  'StorageVersionMigration',
]);

/** Returns valid requests for all kinds and their subresources, which together use every field. */
export function* scenarios(): Iterable<GeneratedScenario> {
  for (const resource of resources as readonly Resource[]) {
    // Bindings are compared as a subresource of pods.
    if (resource.verbs?.includes('create') === false || resource.kind === 'Binding') continue;
    if (newerKinds.has(resource.kind)) continue;
    const about = { type: typeOf(resource), schema: resource.schema };
    for (const [index, [object, isSpecial]] of objectsOf(resource).entries()) {
      const { status, ...withoutStatus } = object;
      const stored = resource.kind === 'Node' ? object : withoutStatus;
      yield { ...about, isSpecial, verb: 'create', object: stored };
      // An update of a PodTemplate has no rules of its own.
      if (resource.stored === false || (resource.kind === 'PodTemplate' && index > 0)) continue;
      yield { ...about, isSpecial, verb: 'update', object: isSpecial ? object : stored };
      for (const verb of ['status', 'approval', 'finalize']) {
        if (status === undefined || !resource.subresources.includes(verb)) continue;
        yield { ...about, isSpecial, verb, object };
        if (verb !== 'finalize') yield { ...about, isSpecial, verb, object, withheld: ['status'] };
      }
      for (const [verb, [schema, body]] of Object.entries(ownKinds)) {
        if (index > 0 || !resource.subresources.includes(verb)) continue;
        const { name, namespace } = object['metadata'] as Json;
        yield { ...about, schema, isSpecial, verb, object: stored, body: { metadata: { name, namespace }, ...body } };
      }
    }
  }
  const ofPod = { type: 'v1 Pod', schema: pods.schema, isSpecial: true };
  for (const spec of resizablePodSpecs) yield { ...ofPod, verb: 'resize', object: named(pods, { spec }) };
  const withheld = ['spec', 'ephemeralContainers'];
  yield { ...ofPod, verb: 'ephemeralcontainers', object: named(pods, { spec: debuggedPodSpec }), withheld };
}

function objectsOf(resource: Resource): (readonly [Json, isSpecial: boolean])[] {
  const variants = Array.from({ length: variantsOf(resource) }, (_, variant) => maximalObject(resource, variant));
  const ordinary = (objects: Json[]) => objects.map((object) => [named(resource, object), false] as const);
  const special = (objects: readonly Json[]) => objects.map((object) => [named(resource, object), true] as const);
  const others = special(otherObjects[typeOf(resource)] ?? []);
  if (resource.kind === 'Pod') {
    const withStatus = {
      spec: {
        containers: [{ ...container, resources: { limits: { 'example.com/gpu': '1' } } }],
        resourceClaims: [{ name: 'name', resourceClaimName: 'a' }],
      },
      status: variants[0]!['status'],
    };
    const specs = smallPodSpecs().map((spec) => ({ spec }));
    return [...ordinary([withStatus, ...specs]), ...special(otherPodSpecs.map((spec) => ({ spec }))), ...others];
  }
  if (resource.kind === 'PodTemplate')
    return [...ordinary(smallPodSpecs().map((spec) => ({ template: { spec } }))), ...others];
  if (resource.kind === 'ResourceSlice')
    return ordinary([...variants.slice(0, 4), variants.at(-1)!].map(withoutCounters));
  return [...ordinary(variants.map(withSmallTemplate)), ...others];
}

/** Counters must be defined in the slice of their devices in 1.34, and in another slice since 1.35. */
function withoutCounters(slice: Json): Json {
  return withChanges(
    slice,
    [0, 1, 2].map((index) => [['spec', 'devices', index, 'consumesCounters']]),
  );
}

/** The rules for metadata are equal in all kinds, so only ConfigMaps have all of it. */
function named(resource: Resource, object: Json): Json {
  const { name = 'compared', annotations, ...rest } = (object['metadata'] ?? {}) as Json;
  const namespace = resource.namespaced ? 'default' : undefined;
  if (resource.stored === false) return { ...object, metadata: { namespace } };
  const isMaximal = rest['finalizers'] !== undefined;
  const kept = isMaximal && resource.kind !== 'ConfigMap' ? {} : { annotations, ...rest };
  return JSON.parse(JSON.stringify({ ...object, metadata: { ...kept, name, namespace } })) as Json;
}

/** Pod specs are compared in Pods and PodTemplates, so workloads get a small one. */
function withSmallTemplate(object: Json): Json {
  const changes = [['spec'], ['spec', 'jobTemplate', 'spec']].flatMap((path): Change[] => {
    const restartPolicy = valueAt(object, [...path, 'template', 'spec', 'restartPolicy']);
    if (restartPolicy === undefined) return [];
    const template = { metadata: { labels: { app: 'a' } }, spec: { restartPolicy, containers: [container] } };
    return [[[...path, 'template'], template]];
  });
  return withChanges(object, changes);
}

/** Divides the pod spec with all fields into small ones, because each request then takes a fraction of the time. */
function smallPodSpecs(): Json[] {
  const schema = pods.schema.fields['spec']!.schema as ObjectSchema;
  const specs = [0, 1, 2, 3].flatMap((variant) => {
    const { containers, initContainers: _, volumes, ...rest } = maximal(schema, variant);
    const [first] = containers as Json[];
    const used = (volumes as Json[]).filter(({ name }) => name === 'emptydir' || name === 'persistentvolumeclaim');
    const needs: Readonly<Record<string, Json>> = {
      dnsPolicy: { dnsConfig: rest['dnsConfig'] },
      env: { volumes: used },
      resources: { resourceClaims: rest['resourceClaims'] },
      volumeDevices: { volumes: used },
      volumeMounts: { volumes: used },
    };
    return [
      ...Object.entries(rest).map(([name, value]) => ({ containers: [container], ...needs[name], [name]: value })),
      ...(volumes as Json[]).map((volume) => ({ containers: [container], serviceAccountName: 'a', volumes: [volume] })),
      ...Object.entries(first!).map(([name, value]) => ({
        ...needs[name],
        containers: [
          { ...container, ...(name === 'restartPolicyRules' ? { restartPolicy: 'Never' } : {}), [name]: value },
        ],
      })),
    ];
  });
  return [...new Map(specs.map((spec) => [JSON.stringify(spec), spec])).values()];
}
