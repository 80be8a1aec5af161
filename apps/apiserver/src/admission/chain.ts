import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from './plugin.ts';

/** Runs the mutating plugins, before the object is validated. */
export async function mutate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  const plugins = pluginsFor(registry, request, 'mutate');
  await pauseIfBlocking();
  for (const plugin of plugins) await plugin.mutate?.(request, registry);
  // As in upstream, all mutating plugins run a second time if a policy or webhook has changed the object.
  if (!request.reinvocation?.begin()) return;
  for (const plugin of plugins) await plugin.mutate?.(request, registry);
}

/** Runs the validating plugins, after the object was validated. */
export async function validate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  await pauseIfBlocking();
  for (const plugin of pluginsFor(registry, request, 'validate')) await plugin.validate?.(request, registry);
}

/** Runs the plugins for a CONNECT request: exec, attach, port-forward or a request to a proxy subresource. */
export async function runConnectPlugins(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  const plugins = registry.admission.filter(({ connects }) => connects);
  for (const plugin of plugins) await plugin.mutate?.(request, registry);
  if (request.reinvocation?.begin()) for (const plugin of plugins) await plugin.mutate?.(request, registry);
  for (const plugin of plugins) await plugin.validate?.(request, registry);
}

function pluginsFor(
  registry: ServerRegistry,
  request: AdmissionRequest,
  phase: 'mutate' | 'validate',
): AdmissionPlugin[] {
  const { group, plural } = request.served.resource;
  const name = `${group}/${plural}`;
  return registry.admission.filter(
    (plugin) => plugin[phase] !== undefined && (plugin.concerns?.includes(name) ?? true),
  );
}
