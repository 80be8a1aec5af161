import { type Pod, type Service } from '@wherry/api';
import { keyOf, listNames, titleOf, type ObjectRef } from '@wherry/diagnosis';
import { builtInResourceOf } from '../copy/decode-source.ts';
import { isCustom, ownerRefOf } from '../copy/objects.ts';
import { driversOf, findNodeAutoscaler, partsThatStart } from './foreign-parts.ts';
import type { Played, Subject, Unknowns } from './played.ts';
import { UnseenObjects } from './unseen.ts';
import { nfsServersOf } from './volumes.ts';
import { findWebhooks, intercepts, type Webhook, type Write } from './webhooks.ts';

/** Finds the verdicts that the copy cannot give. */
export class UnknownFinder {
  readonly #played: Played;
  readonly #webhooks: readonly Webhook[];
  readonly #autoscaler: string | undefined;
  readonly #awayServices: ReadonlyMap<string, Service>;
  readonly #unseen: UnseenObjects;
  readonly #drained: ReadonlySet<string | undefined>;

  constructor(played: Played, services: readonly Subject[]) {
    const { original } = played.baseline;
    this.#played = played;
    this.#webhooks = findWebhooks(original.objects);
    this.#autoscaler = findNodeAutoscaler(original.objects);
    const away = services.filter(({ measure: { pods } }) => pods.before > 0 && pods.lowest === 0);
    this.#awayServices = new Map(away.map(({ object }) => [keyOf(object), played.after.find(object) as Service]));
    this.#unseen = new UnseenObjects(played);
    this.#drained = new Set(played.drain?.pods.map(({ metadata }) => metadata.uid));
  }

  of(subject: Subject): Unknowns {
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
    return [own, ...workloads.map((one) => (isAffected ? this.#ofWorkload(one) : this.#ofBystander(one)))];
  }

  #ofWorkload(subject: Subject): Unknowns {
    const { object, measure, newPods, isChanged, records } = subject;
    const { after } = this.#played;
    const drained = records.map(({ pod }) => pod).filter(({ metadata }) => this.#drained.has(metadata.uid));
    if (measure.verdict === 'unaffected' && !isChanged && drained.length === 0) return this.#ofBystander(subject);
    // Without the API, no other program can act either.
    if (this.#played.isApiAway) return { essential: [], other: [] };
    const unseen = this.#unseen.of(subject, drained.length > 0);
    const writes: Write[] = [
      ...this.#changeOf(subject),
      ...newPods.map((pod) => ({ operation: 'CREATE', object: pod }) as const),
      ...drained.map((pod) => ({ operation: 'CREATE', object: pod, subresource: 'eviction' }) as const),
    ];
    const essential = [
      ...this.#missingController(object),
      ...newPods.flatMap((pod) => partsThatStart(after, pod)),
      ...unseen.essential,
      ...(newPods.some(lacksConfiguration) ? this.#creatorsOfConfiguration(subject) : []),
    ];
    const other = [
      ...this.#intercepting(writes),
      ...newPods.flatMap((pod) => (pod.spec.nodeName ? driversOf(after, pod) : [])),
      ...(measure.recovers ? [] : this.#rescuers(subject)),
      ...this.#awayServers(subject),
      ...unseen.other,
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

  #ofBystander(subject: Subject): Unknowns {
    return { essential: [], other: [...this.#awayServers(subject), ...this.#unseen.ofBystander(subject)] };
  }

  #awayServers({ records }: Subject): string[] {
    const servers = new Set(records.flatMap(({ pod }) => nfsServersOf(this.#played.after, pod)));
    const hasAddress = ({ metadata: { name, namespace }, spec }: Service, server: string) =>
      spec.clusterIPs?.includes(server) || `${server}.`.startsWith(`${name}.${namespace}.`);
    return [...servers]
      .flatMap((server) => [...this.#awayServices.values()].filter((service) => hasAddress(service, server)))
      .map((service) => `the NFS server behind ${titleOf(service)}, which is away`);
  }
}

export function operatorOf({ kind, name }: ObjectRef): string {
  return `the operator of ${kind} ${name}`;
}

/** Nothing else keeps a simulated node from starting a container. */
function lacksConfiguration(pod: Pod): boolean {
  return Boolean(pod.spec.nodeName) && pod.status?.phase === 'Pending';
}
