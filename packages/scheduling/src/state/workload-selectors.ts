import {
  labelSelectorRequirements,
  matchesEqualitySelector,
  type LabelRequirement,
  type LabelSelector,
} from '@wherry/apimachinery';
import type { Pod, ReplicaSet, ReplicationController, Service, StatefulSet } from '@wherry/api';

export type WorkloadController = ReplicaSet | ReplicationController | StatefulSet;

/** The selectors of Services and controllers. They determine which pods belong to one workload. */
export class WorkloadSelectors {
  readonly #services = new Map<string, Map<string, Record<string, string>>>();
  readonly #controllers = new Map<string, readonly LabelRequirement[]>();

  setService({ metadata: { name, namespace = '' }, spec }: Service): void {
    let services = this.#services.get(namespace);
    if (services === undefined) {
      services = new Map();
      this.#services.set(namespace, services);
    }
    services.set(name, spec.selector ?? {});
  }
  removeService({ metadata: { name, namespace = '' } }: Service): void {
    const services = this.#services.get(namespace);
    services?.delete(name);
    if (services?.size === 0) this.#services.delete(namespace);
  }

  setController({ kind, metadata, spec }: WorkloadController): void {
    const selector = kind === 'ReplicationController' ? { matchLabels: spec.selector } : spec.selector;
    const requirements = labelSelectorRequirements(selector as LabelSelector) ?? [];
    this.#controllers.set(`${kind}/${metadata.namespace}/${metadata.name}`, requirements);
  }
  removeController({ kind, metadata }: WorkloadController): void {
    this.#controllers.delete(`${kind}/${metadata.namespace}/${metadata.name}`);
  }

  /**
   * Returns the combined selectors of the pod's Services and controller (upstream's DefaultSelector). Empty if it has
   * none.
   */
  of({ metadata: { namespace = '', labels, ownerReferences } }: Pod): readonly LabelRequirement[] {
    const requirements: LabelRequirement[] = [];
    for (const selector of this.#services.get(namespace)?.values() ?? []) {
      if (!matchesEqualitySelector(selector, labels)) continue;
      requirements.push(...(labelSelectorRequirements({ matchLabels: selector }) ?? []));
    }
    const owner = ownerReferences?.find((reference) => reference.controller === true);
    const controller = owner && this.#controllers.get(`${owner.kind}/${namespace}/${owner.name}`);
    return controller === undefined ? requirements : [...requirements, ...controller];
  }
}
