import { claimKeysOfPod, isPodReady, type Pod } from '@wherry/api';
import { keyOf, listNames, titleOf, type ObjectRef } from '@wherry/diagnosis';
import { builtInResourceOf } from '../copy/decode-source.ts';
import { isCustom, ownerRefOf } from '../copy/objects.ts';
import { driversOf, findNodeAutoscaler, partsThatStart } from './foreign-parts.ts';
import type { Played, Subject } from './played.ts';
import { findWebhooks, intercepts, type Webhook, type Write } from './webhooks.ts';

/** The parts that the copy lacks, and on which a verdict depends. */
export interface Unknowns {
  /** Without these, the result in the copy means nothing. */
  readonly essential: readonly string[];
  /** These may change the result. */
  readonly other: readonly string[];
}

/** Kinds that decide whether any new pod is created and finds a node. */
const kindsForPods = [
  'Namespace',
  'ResourceQuota',
  'LimitRange',
  'PriorityClass',
  'MutatingWebhookConfiguration',
  'ValidatingWebhookConfiguration',
];
const kindsForClaims = ['PersistentVolumeClaim', 'PersistentVolume', 'StorageClass'];
const none: Unknowns = { essential: [], other: [] };

/** Finds the verdicts that the copy cannot give. */
export class UnknownFinder {
  readonly #played: Played;
  readonly #webhooks: readonly Webhook[];
  readonly #autoscaler: string | undefined;
  readonly #awayServices: ReadonlySet<string>;
  readonly #doubted: ReadonlySet<string>;
  readonly #drained: ReadonlySet<string | undefined>;

  constructor(played: Played, services: readonly Subject[]) {
    const { original, doubts } = played.baseline;
    this.#played = played;
    this.#webhooks = findWebhooks(original.objects);
    this.#autoscaler = findNodeAutoscaler(original.objects);
    this.#awayServices = new Set(
      services.filter((one) => one.measure.pods.lowest === 0).map((one) => keyOf(one.object)),
    );
    this.#doubted = new Set(doubts.map(({ object }) => keyOf(object)));
    this.#drained = new Set(played.drain?.pods.map(({ metadata }) => metadata.uid));
  }

  of(subject: Subject): Unknowns {
    // Without the API, no other program can act either.
    if (this.#played.isApiAway) return none;
    const all = subject.workloads ? this.#ofService(subject, subject.workloads) : [this.#ofWorkload(subject)];
    return {
      essential: [...new Set(all.flatMap(({ essential }) => essential))],
      other: [...new Set(all.flatMap(({ other }) => other))],
    };
  }

  #ofService(service: Subject, workloads: readonly Subject[]): Unknowns[] {
    const own = {
      essential: service.isChanged && workloads.length === 0 ? this.#operatorsOfManifest() : [],
      other: this.#intercepting(this.#changeOf(service)),
    };
    const isAffected = service.measure.verdict !== 'unaffected' || this.#played.action !== 'lose';
    return [own, ...(isAffected ? workloads.map((workload) => this.#ofWorkload(workload)) : [])];
  }

  #ofWorkload(subject: Subject): Unknowns {
    const { object, measure, newPods, isChanged, records } = subject;
    const { after } = this.#played;
    const drained = records.map(({ pod }) => pod).filter(({ metadata }) => this.#drained.has(metadata.uid));
    if (measure.verdict === 'unaffected' && !isChanged && drained.length === 0) return none;
    const writes: Write[] = [
      ...this.#changeOf(subject),
      ...newPods.map((pod) => ({ operation: 'CREATE', object: asObject(pod) }) as const),
      ...drained.map((pod) => ({ operation: 'CREATE', object: asObject(pod), subresource: 'eviction' }) as const),
    ];
    const essential = [
      ...this.#missingController(object),
      ...newPods.flatMap((pod) => partsThatStart(after, pod)),
      ...this.#forbidden(newPods.length > 0 ? ['Node'] : []),
      ...this.#forbidden(newPods.some((pod) => claimKeysOfPod(pod).length > 0) ? kindsForClaims : []),
      ...(newPods.some(lacksConfiguration) ? this.#creatorsOfConfiguration(subject) : []),
    ];
    const other = [
      ...this.#intercepting(writes),
      ...newPods.flatMap((pod) => (pod.spec.nodeName ? driversOf(after, pod) : [])),
      ...(measure.recovers ? [] : this.#rescuers(subject)),
      ...this.#forbidden([
        ...(newPods.length > 0 ? kindsForPods : []),
        ...(drained.length > 0 ? ['PodDisruptionBudget'] : []),
      ]),
      ...this.#unseen(subject),
    ];
    return { essential, other };
  }

  #changeOf({ object, isChanged }: Subject): Write[] {
    const { after, baseline } = this.#played;
    if (!isChanged) return [];
    return [{ operation: baseline.original.objects.find(object) ? 'UPDATE' : 'CREATE', object: after.find(object)! }];
  }

  #intercepting(writes: readonly Write[]): string[] {
    return this.#webhooks
      .filter((webhook) => writes.some((write) => intercepts(webhook, write, this.#played.after)))
      .map(({ title, needs }) =>
        needs && this.#awayServices.has(keyOf(needs))
          ? `${title}, which refuses requests while its Service is away`
          : title,
      );
  }

  #missingController(workload: ObjectRef): string[] {
    const { kind, name } = workload;
    if (isCustom(workload)) return [operatorOf(workload)];
    const isMissing = kind !== 'Pod' && kind !== 'StaticPod' && this.#played.after.find(workload) === undefined;
    return isMissing ? [`${kind} ${name}, which was not copied`] : [];
  }

  /** Returns the programs that may help a workload that does not recover by itself. */
  #rescuers({ object, newPods, records }: Subject): string[] {
    const { after, lostNodes } = this.#played;
    const workload = after.find(object);
    const owner = workload && ownerRefOf(workload);
    const found = owner && isCustom(owner) ? [operatorOf(owner)] : [];
    // An autoscaler deletes the lost Node, and some drivers delete its pods. Both let a StatefulSet go on.
    const stuck = records.filter(
      ({ pod }) => object.kind === 'StatefulSet' && lostNodes.includes(pod.spec.nodeName ?? ''),
    );
    if (this.#autoscaler && (stuck.length > 0 || newPods.some(({ spec }) => !spec.nodeName)))
      found.push(this.#autoscaler);
    return [...found, ...stuck.flatMap(({ pod }) => driversOf(after, pod))];
  }

  /** Charts often leave the creation of a Secret to a Job or an operator. */
  #creatorsOfConfiguration({ object, isChanged }: Subject): string[] {
    if (!isChanged) return [];
    const jobs = this.#played.manifest.filter(({ kind, metadata }) => kind === 'Job' && metadata.name !== object.name);
    const creators = [...jobs.map(titleOf), ...this.#operatorsOfManifest()];
    return creators.length === 0 ? [] : [`${listNames(creators)}, which may create its missing configuration`];
  }

  #operatorsOfManifest(): string[] {
    const custom = this.#played.manifest.filter((one) => builtInResourceOf(one) === undefined);
    return [...new Set(custom.map(({ kind }) => `the operator of ${kind}`))];
  }

  #forbidden(kinds: readonly string[]): string[] {
    const missing = kinds.filter((kind) => this.#played.baseline.original.source.forbidden.includes(kind));
    return missing.length === 0 ? [] : [`objects that you may not list (${missing.join(', ')})`];
  }

  #unseen({ object, newPods }: Subject): string[] {
    const { after, baseline } = this.#played;
    const found = this.#doubted.has(keyOf(object)) ? [`${object.kind} ${object.name}, whose copy differs`] : [];
    if (newPods.length === 0) return found;
    if (baseline.original.source.onlyNamespace !== undefined) found.push('the pods of other namespaces');
    const missing = baseline.doubts
      .map((doubt) => doubt.object)
      .filter((ref) => (ref.namespace ?? object.namespace) === object.namespace && after.find(ref) === undefined)
      .filter(({ kind }) => ['Node', 'PodDisruptionBudget', ...kindsForPods, ...kindsForClaims].includes(kind));
    return [...found, ...missing.map(({ kind, name }) => `${kind} ${name}, which was not copied`)];
  }
}

export function operatorOf({ kind, name }: ObjectRef): string {
  return `the operator of ${kind} ${name}`;
}

/** The items of a list have no kind. */
function asObject(pod: Pod): Pod {
  return { ...pod, apiVersion: 'v1', kind: 'Pod' };
}

/** Nothing else keeps a simulated node from starting a container. */
function lacksConfiguration(pod: Pod): boolean {
  return Boolean(pod.spec.nodeName) && pod.status?.phase === 'Pending' && !isPodReady(pod);
}
