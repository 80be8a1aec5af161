import { namespaces, networkPolicies, pods, type Namespace, type NetworkPolicy, type Pod } from '@wherry/api';
import { Informer, type RestClient } from '@wherry/client';
import { type PolicyPod, toPolicyPod, type PolicyView, trimPodForPolicies } from '@wherry/network-policy';
import type { IpFamily } from '@wherry/service-rules';

export interface PolicyWatchOptions {
  /** Called when a policy, or a pod or namespace that policies depend on, has changed. */
  readonly onChange: () => void;
  readonly onError: (what: string, error: unknown, delayMs: number) => void;
}

/**
 * Watches NetworkPolicies, pods and namespaces. To save memory in large clusters, pods and namespaces are watched only
 * after the first policy was created, and only the fields that policies use are cached.
 */
export class PolicyWatch {
  readonly #policies: Informer<NetworkPolicy>;
  readonly #pods: Informer<Pod>;
  readonly #namespaces: Informer<Namespace>;
  readonly #reduced = new WeakMap<Pod, { [family in IpFamily]?: PolicyPod | undefined }>();
  readonly #firstPolicy = Promise.withResolvers<void>();
  readonly #changed: () => void;
  readonly #views = new Map<IpFamily, PolicyView>();

  constructor(client: RestClient, options: PolicyWatchOptions) {
    const onError = (what: string) => (error: unknown, delayMs: number) => options.onError(what, error, delayMs);
    this.#policies = new Informer(client, networkPolicies, { onError: onError('networkpolicies') });
    this.#pods = new Informer(client, pods, { transform: trimPodForPolicies, onError: onError('pods') });
    this.#namespaces = new Informer(client, namespaces, { transform: slimNamespace, onError: onError('namespaces') });
    this.#changed = () => {
      this.#views.clear();
      options.onChange();
    };
    const changed = this.#changed;
    this.#policies.addHandler({
      onAdd: () => {
        this.#firstPolicy.resolve();
        changed();
      },
      onUpdate: changed,
      onDelete: changed,
    });
    const ifDifferent = (old: Pod | Namespace, now: Pod | Namespace): void => {
      if (contentOf(old) !== contentOf(now)) changed();
    };
    this.#pods.addHandler({ onAdd: changed, onUpdate: ifDifferent, onDelete: changed });
    this.#namespaces.addHandler({ onAdd: changed, onUpdate: ifDifferent, onDelete: changed });
  }

  /** Runs the watches until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#policies.run(signal), this.#followPods(signal), this.#notifyWhenListed(signal)]);
  }

  /**
   * Returns the current policies with all pods and namespaces, or undefined until all lists are complete. The result is
   * the same object until something changes.
   */
  view(family: IpFamily, podCidr: string | undefined): PolicyView | undefined {
    const policies = this.#policies.store.list();
    if (!this.#policies.hasSynced) return undefined;
    if (policies.length > 0 && !(this.#pods.hasSynced && this.#namespaces.hasSynced)) return undefined;
    const known = this.#views.get(family);
    if (known !== undefined && known.podCidr === podCidr) return known;
    const view = {
      policies,
      pods: this.#pods.store.list().flatMap((pod) => this.#reduce(pod, family) ?? []),
      namespaceLabels: new Map(
        this.#namespaces.store.list().map(({ metadata }) => [metadata.name ?? '', metadata.labels ?? {}]),
      ),
      podCidr,
    };
    this.#views.set(family, view);
    return view;
  }

  async #followPods(signal: AbortSignal): Promise<void> {
    const aborted = Promise.withResolvers<void>();
    signal.addEventListener('abort', () => aborted.resolve(), { once: true });
    await Promise.race([this.#firstPolicy.promise, aborted.promise]);
    if (!signal.aborted) await Promise.all([this.#pods.run(signal), this.#namespaces.run(signal)]);
  }

  /** Reports a change after the first list of each resource, because an empty list calls no handler. */
  async #notifyWhenListed(signal: AbortSignal): Promise<void> {
    const complete = async (informer: Pick<Informer<Pod>, 'waitForSync'>): Promise<void> => {
      try {
        await informer.waitForSync(signal);
        this.#changed();
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    };
    await Promise.all([this.#policies, this.#pods, this.#namespaces].map(complete));
  }

  #reduce(pod: Pod, family: IpFamily): PolicyPod | undefined {
    const known = this.#reduced.get(pod) ?? {};
    if (!(family in known)) known[family] = toPolicyPod(pod, family);
    this.#reduced.set(pod, known);
    return known[family];
  }
}

function slimNamespace({ metadata }: Namespace): Namespace {
  const { name, uid, labels, resourceVersion } = metadata;
  return { metadata: { name, uid, labels, resourceVersion }, spec: {} };
}

/** Returns the content of an object without its resourceVersion, to compare two versions. */
function contentOf(object: Pod | Namespace): string {
  return JSON.stringify({ ...object, metadata: { ...object.metadata, resourceVersion: undefined } });
}
