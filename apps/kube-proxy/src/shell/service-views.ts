import type { EndpointSlice, Service } from '@wherry/api';
import { type Informer, keyOf } from '@wherry/client';
import type { ServiceView } from '@wherry/service-rules';

const serviceNameLabel = 'kubernetes.io/service-name';

/** The index that ServiceViews needs in the informer of EndpointSlices. */
export const sliceIndexers = { service: serviceKeys };

/** Joins each Service with its EndpointSlices. After a change, only the affected Services are joined again. */
export class ServiceViews {
  readonly #services: Informer<Service>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #views = new Map<string, ServiceView>();
  /** The namespace/name of each Service that has changed since the last call of `list()`. */
  readonly #changed = new Set<string>();
  #list: readonly ServiceView[] = [];

  /** Must be called before other handlers are added to the informers, because those may call `list()`. */
  constructor(services: Informer<Service>, slices: Informer<EndpointSlice>) {
    this.#services = services;
    this.#slices = slices;
    const noteService = (service: Service): void => void this.#changed.add(keyOf(service));
    // An update can move a slice to another Service, so both versions count.
    const noteSlices = (...versions: EndpointSlice[]): void => {
      for (const key of versions.flatMap(serviceKeys)) this.#changed.add(key);
    };
    services.addHandler({ onAdd: noteService, onUpdate: noteService, onDelete: noteService });
    slices.addHandler({ onAdd: noteSlices, onUpdate: noteSlices, onDelete: noteSlices });
  }

  list(): readonly ServiceView[] {
    if (this.#changed.size === 0) return this.#list;
    for (const key of this.#changed) {
      const service = this.#services.store.get(key);
      if (service === undefined) this.#views.delete(key);
      else this.#views.set(key, { service, slices: this.#slices.store.byIndex('service', key) });
    }
    this.#changed.clear();
    this.#list = [...this.#views.values()];
    return this.#list;
  }
}

function serviceKeys(slice: EndpointSlice): string[] {
  const name = slice.metadata.labels?.[serviceNameLabel];
  return name === undefined ? [] : [`${slice.metadata.namespace ?? ''}/${name}`];
}
