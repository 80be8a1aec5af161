import { pods, type ConfigMap, type PodSpec } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import { podSpecOf } from '@wherry/api/pod-logic';
import { decode, type KubeObject } from '@wherry/apimachinery';
import { formatTime } from '@wherry/client';
import { keyOf, refOf, type ObjectRef } from '@wherry/diagnosis';
import type { Source } from '@wherry/rehearsal/request';
import { newNodeObject, nodeAddressesOf } from '@wherry/standalone/for-rehearse';
import { builtInResourceOf } from './decode-source.ts';
import { Objects } from './objects.ts';

/** An object that a pod needs, with the fields that a stand-in for it must have. */
interface Need extends ObjectRef {
  readonly keys?: readonly string[] | undefined;
  readonly fields?: object;
}

const standInCapacity = { cpu: '1000', memory: '100Ti', pods: '250' };

/**
 * Completes the objects of a cluster with those that pods need, but the user may not list. The keys of a Secret are
 * never read, so it gets all that pods ask for.
 */
export function withStandIns(real: Objects, source: Source, manifest: readonly KubeObject[]): Objects {
  const objects = new Map(real.all.map((object) => [keyOf(refOf(object)), object]));
  const applied = new Set(manifest.map((object) => keyOf(refOf(object))));
  const creationTimestamp = formatTime(source.nowMs);
  const needs = [
    ...real.all.flatMap(needsOf),
    ...manifest.flatMap((object) => needsOf(decoded(object))).filter((need) => !applied.has(keyOf(need))),
    ...(source.forbidden.includes('Node') ? nodeNeeds(real, creationTimestamp) : []),
  ];
  for (const need of needs) {
    const { kind, name, namespace, keys = [], fields } = need;
    const isForbidden = source.forbidden.includes(kind);
    if (isForbidden && !objects.has(keyOf(need))) {
      const standIn = { apiVersion: 'v1', kind, metadata: {}, ...fields } as KubeObject;
      Object.assign(standIn.metadata, { name, namespace, uid: crypto.randomUUID(), creationTimestamp });
      applyDefaults(builtInResourceOf(standIn)!, standIn);
      objects.set(keyOf(need), standIn);
    }
    const object = objects.get(keyOf(need)) as ConfigMap | undefined;
    if (object !== undefined && keys.length > 0 && (isForbidden || kind === 'Secret'))
      object.data = { ...object.data, ...Object.fromEntries(keys.map((key) => [key, ''])) };
  }
  return new Objects([...objects.values()]);
}

/** A manifest can have fields of any type. The apiserver of the copy reports those later. */
function decoded(object: KubeObject): KubeObject {
  const resource = builtInResourceOf(object);
  return resource ? decode<KubeObject>(resource.schema as never, object).object : { metadata: object.metadata };
}

export function needsOf(object: KubeObject): Need[] {
  const { namespace } = object.metadata;
  if (!namespace) return [];
  const needs: Need[] = [{ kind: 'Namespace', name: namespace, fields: { status: { phase: 'Active' } } }];
  const spec = podSpecOf(object);
  if (spec === undefined) return needs;
  const { serviceAccountName, priorityClassName, runtimeClassName, priority: value = 0, preemptionPolicy } = spec;
  if (serviceAccountName) needs.push({ kind: 'ServiceAccount', name: serviceAccountName, namespace });
  if (priorityClassName && !priorityClassName.startsWith('system-')) {
    const fields = { apiVersion: 'scheduling.k8s.io/v1', value, preemptionPolicy };
    needs.push({ kind: 'PriorityClass', name: priorityClassName, fields });
  }
  if (runtimeClassName) {
    const fields = { apiVersion: 'node.k8s.io/v1', handler: 'unknown' };
    needs.push({ kind: 'RuntimeClass', name: runtimeClassName, fields });
  }
  return [...needs, ...configurationOf(spec, namespace)];
}

function configurationOf({ initContainers, containers, volumes }: PodSpec, namespace: string): Need[] {
  type Reference = { name?: string | undefined; key?: string; items?: { key: string }[] | undefined } | undefined;
  const needs: Need[] = [];
  const add = (kind: 'ConfigMap' | 'Secret', { name, key, items }: Reference = {}): void => {
    if (name) needs.push({ kind, name, namespace, keys: key ? [key] : items?.map((item) => item.key) });
  };
  for (const { env = [], envFrom = [] } of [...(initContainers ?? []), ...(containers ?? [])]) {
    for (const { valueFrom } of env) {
      add('ConfigMap', valueFrom?.configMapKeyRef);
      add('Secret', valueFrom?.secretKeyRef);
    }
    for (const { configMapRef, secretRef } of envFrom) {
      add('ConfigMap', configMapRef);
      add('Secret', secretRef);
    }
  }
  for (const { configMap, secret, projected } of volumes ?? []) {
    for (const one of [{ configMap, secret: { ...secret, name: secret?.secretName } }, ...(projected?.sources ?? [])]) {
      add('ConfigMap', one.configMap);
      add('Secret', one.secret);
    }
  }
  return needs;
}

function nodeNeeds(real: Objects, now: string): Need[] {
  const names = new Set(real.list(pods).flatMap(({ spec }) => spec.nodeName ?? []));
  return [...names].map((name, index) => {
    const facts = { ...nodeAddressesOf(index), families: [4] as const, runsPrograms: false };
    return { kind: 'Node', name, fields: newNodeObject(name, facts, { capacity: standInCapacity }, now) };
  });
}
