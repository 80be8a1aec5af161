import type { HorizontalPodAutoscaler, LimitRange, Pod, Resource } from '@wherry/api';
import { isNotFound, type KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { Informer, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { observedContainersAnnotation } from '../core/admission.ts';
import { autoscalers, type Autoscaler } from '../core/autoscaler.ts';
import {
  builtInResource,
  maxOwners,
  workloadKey,
  workloadResourceOf,
  workloadResources,
  type NamespaceView,
  type Workload,
} from '../core/workloads.ts';

export const pods = builtInResource<Pod>('', 'v1', 'Pod');

/** The objects that the controller and the webhook read, without the fields that they do not need. */
export class ClusterCache {
  readonly autoscalers: Informer<Autoscaler>;
  readonly #client: RestClient;
  readonly #informers: Pick<Informer<KubeObject>, 'run' | 'waitForSync' | 'hasSynced'>[] = [];
  readonly #pods;
  readonly #limitRanges;
  readonly #horizontal;
  readonly #workloads;

  constructor(client: RestClient, log: Logger) {
    const watch = <T extends KubeObject>(resource: Resource<T>, slim = (object: T): T => object): Informer<T> => {
      const informer = new Informer(client, resource, {
        pageSize: 500,
        indexers: { namespace: ({ metadata }) => [metadata.namespace ?? ''] },
        transform: (object) => slim({ ...object, metadata: slimMetadata(object.metadata) }),
        onError: (error, delayMs) =>
          log.warn({ err: error, resource: resource.plural, delayMs }, 'list or watch failed'),
      });
      this.#informers.push(informer);
      return informer;
    };
    this.#client = client;
    this.autoscalers = watch(autoscalers);
    this.#pods = watch(pods, slimPod);
    this.#limitRanges = watch(builtInResource<LimitRange>('', 'v1', 'LimitRange'));
    this.#horizontal = watch(builtInResource<HorizontalPodAutoscaler>('autoscaling', 'v2', 'HorizontalPodAutoscaler'));
    this.#workloads = new Map(workloadResources.map((resource) => [resource, watch(resource, slimWorkload)]));
  }

  get hasSynced(): boolean {
    return this.#informers.every(({ hasSynced }) => hasSynced);
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#informers.map((informer) => informer.run(signal)));
  }

  async waitForSync(signal: AbortSignal): Promise<void> {
    for (const informer of this.#informers) await informer.waitForSync(signal);
  }

  podsIn(namespace: string): Pod[] {
    return this.#pods.store.byIndex('namespace', namespace);
  }

  view(namespace: string): NamespaceView {
    return {
      autoscalers: this.autoscalers.store.byIndex('namespace', namespace),
      horizontalAutoscalers: this.#horizontal.store.byIndex('namespace', namespace),
      limits: this.#limitRanges.store.byIndex('namespace', namespace).flatMap(({ spec }) => spec?.limits ?? []),
      workload: (reference) => {
        const resource = workloadResourceOf(reference);
        return resource && this.#workloads.get(resource)?.store.get(`${namespace}/${reference.name}`);
      },
    };
  }

  /** Returns a view with the owners of a new pod. A new ReplicaSet or Job can have pods before the cache has it. */
  async viewWithOwners(namespace: string, pod: Pod): Promise<NamespaceView> {
    const view = this.view(namespace);
    if (view.autoscalers.length === 0) return view;
    const owners = new Map<string, Workload | undefined>();
    for (let owner = controllerOf(pod), count = 0; owner !== undefined && count < maxOwners; count++) {
      const resource = workloadResourceOf(owner);
      const workload = resource && (view.workload(owner) ?? (await this.#get(resource, namespace, owner.name)));
      owners.set(workloadKey(owner), workload);
      owner = controllerOf(workload);
    }
    return { ...view, workload: (reference) => owners.get(workloadKey(reference)) ?? view.workload(reference) };
  }

  async #get(resource: Resource<Workload>, namespace: string, name: string): Promise<Workload | undefined> {
    try {
      return await this.#client.resource(resource).get(name, { namespace });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }
}

function slimMetadata(metadata: KubeObject['metadata']): KubeObject['metadata'] {
  const observed = metadata.annotations?.[observedContainersAnnotation];
  const annotations = observed === undefined ? undefined : { [observedContainersAnnotation]: observed };
  return { ...metadata, annotations, managedFields: undefined };
}

function slimWorkload({ metadata, spec, status }: Workload): Workload {
  const { desiredNumberScheduled } = status ?? {};
  return { metadata, spec: { replicas: spec?.replicas }, status: { desiredNumberScheduled } };
}

function slimPod({ spec, status, ...pod }: Pod): Pod {
  const slim = (containers: Pod['spec']['containers'] = []) =>
    containers.map(({ name, resources, resizePolicy, restartPolicy }) => ({
      name,
      resources,
      resizePolicy,
      restartPolicy,
    }));
  const { nodeName, resources } = spec;
  const { phase, startTime, conditions, containerStatuses } = status ?? {};
  return {
    ...pod,
    spec: { nodeName, resources, containers: slim(spec.containers), initContainers: slim(spec.initContainers) },
    status: {
      phase,
      startTime,
      conditions: conditions?.filter(({ type }) => type.startsWith('PodResize')),
      containerStatuses,
    },
  };
}
