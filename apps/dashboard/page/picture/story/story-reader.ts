import type { Event } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import {
  OwnerTree,
  ownedKinds,
  createTimeline,
  type TracedStep,
  type RequestLog,
  type TimelineStep,
} from '@wherry/client/trace';
import type { ObjectName } from '../view/selection.ts';
import { groupOf, hasStory, pathOf } from '../model/story-kinds.ts';

/** Reads JSON from the apiserver. @throws {Error} with the message of the apiserver */
export type ReadJson = (path: string) => Promise<unknown>;

/** Maximum length of a chain of owners. Usual chains are shorter, such as CronJob, Job and pod. */
const maxOwners = 5;

export interface Story {
  readonly steps: readonly TimelineStep[];
  /** The chain of owners, from the topmost owner to the selected object. */
  readonly owners: readonly ObjectName[];
  /** Time from the first to the last step that the rollout had to wait for. */
  readonly totalMs: number;
}

/** Reads the steps that happened to an object, to its owners, and to all their dependents. */
export class StoryReader {
  readonly #read: ReadJson;
  readonly #log: RequestLog;
  readonly #selected: ObjectName;
  #owners: readonly ObjectName[] | undefined;
  #family: OwnerTree | undefined;
  /** Objects that the last call of `next` has read, by uid. */
  #known = new Map<string, KubeObject>();

  constructor(read: ReadJson, log: RequestLog, selected: ObjectName) {
    this.#read = read;
    this.#log = log;
    this.#selected = selected;
  }

  /** Reads the current state. Call it again for later steps. @throws {Error} if an object does not exist */
  async next(now: number): Promise<Story> {
    this.#owners ??= await this.#findOwners();
    const root = this.#owners[0]!;
    const { kind, namespace, name } = root;
    if (!hasStory(kind)) throw new Error(`The picture knows no story of a ${kind}`);
    this.#family ??= new OwnerTree(kind, name);
    const below = ownedKinds({ group: groupOf(kind), kind, namespaced: true });
    const lists = await Promise.all([kind, ...below].map((each) => this.#list(each, namespace)));
    this.#see(lists.flat(), now);
    for (const event of await this.#list('Event', namespace)) this.#family.report(event as Event, now);
    const steps = createTimeline(ownSteps(this.#family.steps(this.#log, now), this.#owners));
    return { steps, owners: this.#owners, totalMs: totalOf(steps) };
  }

  #see(objects: readonly KubeObject[], now: number): void {
    const current = new Map(objects.map((object) => [object.metadata.uid ?? '', object]));
    for (const [uid, { metadata, ...object }] of this.#known) {
      // The last version that was seen is not that of the deletion.
      const { resourceVersion: _, ...last } = metadata;
      if (!current.has(uid)) this.#family!.lose({ ...object, metadata: last }, now);
    }
    for (const object of current.values()) this.#family!.see(object, now);
    this.#known = current;
  }

  async #list(kind: Parameters<typeof pathOf>[0], namespace: string): Promise<KubeObject[]> {
    const { items } = (await this.#read(pathOf(kind, namespace))) as { items: KubeObject[] };
    // Items of a list have no kind of their own.
    return items.map((item) => ({ ...item, kind }));
  }

  async #findOwners(): Promise<ObjectName[]> {
    const owners = [this.#selected];
    while (owners.length < maxOwners) {
      const { kind, namespace, name } = owners[0]!;
      if (!hasStory(kind)) break;
      const { metadata } = (await this.#read(`${pathOf(kind, namespace)}/${encodeURIComponent(name)}`)) as KubeObject;
      const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
      if (owner === undefined || !hasStory(owner.kind)) break;
      owners.unshift({ kind: owner.kind, namespace, name: owner.name });
    }
    return owners;
  }
}

/** Returns the steps without those of the selected object's siblings, such as the other pods of its ReplicaSet. */
function ownSteps(steps: readonly TracedStep[], owners: readonly ObjectName[]): TracedStep[] {
  const isIn = (names: readonly ObjectName[], { object }: TracedStep): boolean =>
    names.some(({ kind, name }) => kind === object.kind && name === object.name);
  const own = new Set(steps.filter((step) => isIn(owners.slice(-1), step)).map(({ object }) => object.uid));
  for (let size = 0; size < own.size; ) {
    size = own.size;
    for (const step of steps) if (step.owners.some((uid) => own.has(uid))) own.add(step.object.uid);
  }
  return steps.filter((step) => isIn(owners, step) || own.has(step.object.uid));
}

function totalOf(steps: readonly TimelineStep[]): number {
  const times = steps.filter(({ phase }) => phase !== 'note' && phase !== 'deleted').map(({ time }) => time);
  return times.length === 0 ? 0 : Math.max(...times) - Math.min(...times);
}
