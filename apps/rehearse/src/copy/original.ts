import { nodes, persistentVolumes, pods, serviceCidrs, services, type Event } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { defaults } from '@wherry/apiserver';
import { familyOf } from '@wherry/basics';
import { listKey, type Snapshot } from '@wherry/diagnosis';
import { listedKinds } from '@wherry/rehearsal/listed-kinds';
import type { Source } from '@wherry/rehearsal/request';
import type { BehaviourOf } from '@wherry/standalone/for-rehearse';
import { decodeSource, type Doubt } from './decode-source.ts';
import type { Objects } from './objects.ts';
import { behaviourFrom } from './pod-behaviour.ts';
import { withStandIns } from './stand-ins.ts';

/** The real cluster, as far as the rehearsal knows it. */
export interface Original {
  readonly source: Source;
  readonly objects: Objects;
  /** The objects that will be applied, if any. */
  readonly manifest: readonly KubeObject[];
  readonly doubts: readonly Doubt[];
  readonly nodeNames: readonly string[];
  readonly behaviour: BehaviourOf;
  /** The time without a heartbeat after which a node is not ready. The API does not show it, so it is the default of Wherry or upstream. */
  readonly nodeGraceMs: number;
  readonly serviceRanges: string;
}

export function describeOriginal(source: Source, manifest: readonly KubeObject[]): Original {
  const { objects: listed, doubts } = decodeSource(source.objects);
  const objects = withStandIns(listed, source, manifest);
  return {
    source,
    objects,
    manifest,
    doubts,
    nodeNames: objects
      .list(nodes)
      .map(({ metadata }) => metadata.name)
      .toSorted(),
    behaviour: behaviourFrom(objects, manifest.length > 0),
    nodeGraceMs: source.isWherry ? 40_000 : 50_000,
    serviceRanges: serviceRangesOf(objects),
  };
}

/** Returns the objects of the real cluster or its copy in the form that `why` examines. */
export function snapshotOf(objects: Objects, { forbidden, onlyNamespace }: Source, nowMs: number): Snapshot {
  const complete = listedKinds.filter(({ kind }) => !forbidden.includes(kind));
  const kinds = new Set(complete.map(({ kind }) => kind).filter((kind) => !kind.endsWith('WebhookConfiguration')));
  return {
    nowMs,
    objects: objects.all.filter((one) => kinds.has(one.kind ?? '') && (one as Event).type !== 'Normal'),
    lists: complete.map(({ kind, isNamespaced }) => listKey(kind, isNamespaced ? onlyNamespace : undefined)),
    allPods: onlyNamespace === undefined ? objects.list(pods) : undefined,
    volumes: kinds.has('PersistentVolume') ? objects.list(persistentVolumes) : undefined,
    logs: {},
    unreadable: [],
  };
}

/** Older clusters do not show their ranges. The copy then needs at least their families. */
function serviceRangesOf(objects: Objects): string {
  const known = objects.get(serviceCidrs, 'kubernetes')?.spec?.cidrs;
  if (known !== undefined) return known.join();
  const addresses = objects.list(services).flatMap(({ spec }) => spec.clusterIPs ?? []);
  const hasIpv6 = addresses.some((address) => address !== 'None' && familyOf(address) === 6);
  return defaults.serviceClusterIpRange + (hasIpv6 ? ',fd00:10:96::/112' : '');
}
