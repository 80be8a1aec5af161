import { isPodTerminal, pods, splitApiVersion, type Pod, type PodSpec, type ReplicaSet } from '@wherry/api';
import { podSpecOf } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import { keyOf, managerOf, refOf, type Manager } from '@wherry/diagnosis';
import { helmApiVersion, type HelmChart, type Inventory } from '@wherry/rehearsal/migration/inventory';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { Objects, ownerRefOf } from '../copy/objects.ts';
import { belongsToDistribution, k3sManifestOf } from './components.ts';

export interface Workload {
  readonly object: KubeObject;
  readonly spec: PodSpec;
  readonly pods: readonly Pod[];
}

export type Advice = Pick<MigrationFinding, 'level' | 'reason' | 'cause' | 'change' | 'commands'>;

/** Owners can form a cycle. */
const maxOwners = 8;

/** The cluster that the user wants to leave. */
export class OldCluster {
  /** All objects of built-in kinds. */
  readonly objects: Objects;
  /** The objects of built-in kinds that the user or an operator would create in the new cluster. */
  readonly moving: readonly KubeObject[];
  readonly movingCustom: readonly KubeObject[];
  readonly workloads: readonly Workload[];
  readonly #byKey: ReadonlyMap<string, KubeObject>;
  readonly #chartsByRelease: ReadonlyMap<string, HelmChart>;

  constructor({ objects, customObjects }: Inventory) {
    this.objects = new Objects(objects);
    this.#byKey = new Map([...objects, ...customObjects].map((one) => [groupOf(one) + keyOf(refOf(one)), one]));
    const charts = customObjects.filter(
      (one): one is HelmChart => one.apiVersion === helmApiVersion && one.kind === 'HelmChart',
    );
    this.#chartsByRelease = new Map(
      charts.map((one) => [`${one.targetNamespace || one.metadata.namespace}/${one.metadata.name}`, one]),
    );
    const moves = (one: KubeObject): boolean =>
      !belongsToDistribution(one) && !this.#chartOf(managerOf(one))?.isBundled;
    this.moving = objects.filter((one) => this.#rootOf(one) === one && !isHistory(one) && moves(one));
    this.movingCustom = customObjects.filter(moves);
    const podsByRoot = Map.groupBy(this.objects.list(pods), (pod) => this.#rootOf(pod));
    this.workloads = this.moving.flatMap((object) => {
      const spec = podSpecOf(object);
      return spec ? [{ object, spec, pods: podsByRoot.get(object) ?? [] }] : [];
    });
  }

  /** Returns a finding whose change belongs in the object, or in the source of its manager. */
  changeOf(object: KubeObject, advice: Advice): MigrationFinding {
    return { ...findingAbout(object, advice), ...this.#sourceOf(object) };
  }

  #sourceOf(object: KubeObject): Pick<MigrationFinding, 'managedBy' | 'changeIn'> {
    const file = k3sManifestOf(object);
    if (file !== undefined) return { managedBy: `k3s's manifest ${file}`, changeIn: 'your copy of that file' };
    const chain = chainOf(managerOf(object, { find: (ref) => this.#byKey.get(groupOf(ref) + keyOf(ref)) }));
    if (chain.length === 0) return {};
    const titles = chain.map((one) => (this.#chartOf(one) ? `the HelmChart ${one.name}` : one.title));
    return { managedBy: titles.join(', which is managed by '), changeIn: chain.at(-1)?.place };
  }

  #chartOf(manager: Manager | undefined): HelmChart | undefined {
    return manager?.type === 'helm' ? this.#chartsByRelease.get(`${manager.namespace}/${manager.name}`) : undefined;
  }

  /** Returns the last built-in controller above an object, such as the Deployment of a pod. */
  #rootOf(object: KubeObject, depth = 0): KubeObject {
    const ref = ownerRefOf(object);
    const owner = ref && this.objects.find(ref);
    return owner && depth < maxOwners ? this.#rootOf(owner, depth + 1) : object;
  }
}

/** Returns a finding whose change belongs in the new cluster. */
export function findingAbout(object: KubeObject, advice: Advice): MigrationFinding {
  return { ...advice, object: refOf(object) };
}

export function groupOf({ apiVersion = '' }: Pick<KubeObject, 'apiVersion'>): string {
  return splitApiVersion(apiVersion).group;
}

function chainOf(manager: Manager | undefined): Manager[] {
  return manager === undefined ? [] : [manager, ...chainOf(manager.above)];
}

function isHistory(object: KubeObject): boolean {
  if (object.kind === 'Pod') return isPodTerminal(object as Pod);
  return object.kind === 'ReplicaSet' && (object as ReplicaSet).spec.replicas === 0 && ownerRefOf(object) !== undefined;
}
