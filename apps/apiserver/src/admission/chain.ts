import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from './plugin.ts';

/** Runs the mutating plugins, before the object is validated. */
export async function mutate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  await pauseIfBlocking();
  await runStep('mutate', pluginsFor(registry, request), registry, request);
}

/** Runs the validating plugins, after the object was validated. */
export async function validate(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  await pauseIfBlocking();
  await runStep('validate', pluginsFor(registry, request), registry, request);
}

/** Runs the plugins for a CONNECT request: exec, attach, port-forward or a request to a proxy subresource. */
export async function runConnectPlugins(registry: ServerRegistry, request: AdmissionRequest): Promise<void> {
  const plugins = registry.admission.filter(({ connects }) => connects);
  await runStep('mutate', plugins, registry, request);
  await runStep('validate', plugins, registry, request);
}

function runStep(
  phase: 'mutate' | 'validate',
  plugins: readonly AdmissionPlugin[],
  registry: ServerRegistry,
  request: AdmissionRequest,
): Promise<void> {
  const { step, controller } = registry.admissionDurations;
  const { operation } = request;
  const type = phase === 'mutate' ? 'admit' : 'validate';
  const runPlugins = async (): Promise<void> => {
    for (const plugin of plugins) {
      if (plugin[phase] === undefined) continue;
      await controller.measure({ name: plugin.name, operation, type }, () => plugin[phase]?.(request, registry));
    }
  };
  return step.measure({ operation, type }, async () => {
    await runPlugins();
    // As in upstream, all mutating plugins run a second time if a policy or webhook has changed the object.
    if (phase === 'mutate' && request.reinvocation?.begin()) await runPlugins();
  });
}

function pluginsFor(registry: ServerRegistry, request: AdmissionRequest): AdmissionPlugin[] {
  const { group, plural } = request.served.resource;
  const name = `${group}/${plural}`;
  return registry.admission.filter((plugin) => plugin.concerns?.includes(name) ?? true);
}
