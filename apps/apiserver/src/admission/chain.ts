import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import type { Served } from '../registry/served.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from './plugin.ts';

interface Chain {
  readonly mutating: readonly Required<AdmissionPlugin>['mutate'][];
  readonly validating: readonly Required<AdmissionPlugin>['validate'][];
}

/**
 * The plugins that apply to each resource. The others are not called, because calls of all twenty plugins took a
 * quarter of the memory that a write of a ConfigMap allocates.
 */
const chains = new WeakMap<Served, Chain>();

/** Runs the mutating plugins, before the object is validated. */
export async function mutate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  const { mutating } = chainOf(registry, request.served);
  await pauseIfBlocking();
  for (const ask of mutating) {
    const waiting = ask(request, registry);
    if (waiting !== undefined) await waiting;
  }
  // As in upstream, all mutating plugins run a second time if a policy or webhook has changed the object.
  if (!request.reinvocation?.begin()) return;
  for (const ask of mutating) await ask(request, registry);
}

/** Runs the validating plugins, after the object was validated. */
export async function validate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  await pauseIfBlocking();
  for (const ask of chainOf(registry, request.served).validating) {
    const waiting = ask(request, registry);
    if (waiting !== undefined) await waiting;
  }
}

/** Runs the plugins for a CONNECT request: exec, attach, port-forward or a request to a proxy subresource. */
export async function runConnectPlugins(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  const plugins = registry.admission.filter(({ connects }) => connects);
  for (const plugin of plugins) await plugin.mutate?.(request, registry);
  if (request.reinvocation?.begin()) for (const plugin of plugins) await plugin.mutate?.(request, registry);
  for (const plugin of plugins) await plugin.validate?.(request, registry);
}

function chainOf({ admission }: ServerRegistry, served: Served): Chain {
  let chain = chains.get(served);
  if (chain === undefined) {
    const { group, plural } = served.resource;
    const concerned = admission.filter(({ concerns }) => concerns?.includes(`${group}/${plural}`) ?? true);
    chain = {
      mutating: concerned.flatMap((plugin) => plugin.mutate?.bind(plugin) ?? []),
      validating: concerned.flatMap((plugin) => plugin.validate?.bind(plugin) ?? []),
    };
    chains.set(served, chain);
  }
  return chain;
}
