import { Binding, type Pod, type PodCondition } from '@wherry/api';
import { badRequest, clone, conflict, invalid, noSuchPath, success, type FieldError } from '@wherry/apimachinery';
import { mutate, validate } from '../../admission/chain.ts';
import type { ServerRegistry } from '../../admission/plugin.ts';
import { parseBody } from '../../encoding/body.ts';
import { loadValidation } from '../../registry/load-validation.ts';
import { formatMetaTime, otherUidError } from '../../registry/object-meta.ts';
import { findServed } from '../../registry/registry.ts';
import { cacheKey, type Served } from '../../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { updateObject } from '../../writes/update.ts';
import { writeOptionsOf } from '../create.ts';
import { decodeAs } from '../decode-object.ts';
import { admissionRequestFor } from './admission-request.ts';

/** POST pods/NAME/binding: assigns a pod to a node. Fails for pods that are already assigned or being deleted. */
export async function bind(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const { name } = context.info;
  const binding = await readBinding(context);
  const meta = binding.metadata;
  if (meta.name !== undefined && meta.name !== '' && meta.name !== name) {
    throw badRequest('name in URL does not match name in Binding object');
  }
  return assign(context, registry, served, name, binding);
}

/** POST bindings: assigns a pod to a node. This is the older API, in which the body names the pod. */
export async function createBinding(context: RequestContext, registry: ServerRegistry): Promise<Answer> {
  const binding = await readBinding(context);
  const pods = findServed(registry, '', 'v1', 'pods');
  if (pods === undefined) throw noSuchPath();
  return assign(context, registry, pods, binding.metadata.name ?? '', binding);
}

async function readBinding(context: RequestContext): Promise<Binding> {
  const { value } = await parseBody(context, Binding);
  return decodeAs(context, Binding, { kind: 'Binding', apiVersion: 'v1' }, value) as Binding;
}

async function assign(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  name: string,
  binding: Binding,
): Promise<Answer> {
  const { namespace } = context.info;
  const meta = binding.metadata;
  const request = { ...admissionRequestFor(context, served, 'binding', binding, Binding), name };
  await mutate(registry, request);
  const { validateBinding, validateBoundPod } = await loadValidation();
  rejectErrors(name, validateBinding(binding));
  await validate(registry, request);
  const options = { ...writeOptionsOf(context), subresource: 'binding', raw: true };
  await updateObject(registry, served, cacheKey(served, namespace, name), name, options, (old) => {
    if ((meta.uid ?? '') !== '' && meta.uid !== old.metadata.uid) {
      throw otherUidError(served, name, meta.uid, old.metadata.uid);
    }
    const pod = bound(clone(old) as Pod, binding, context.now);
    rejectErrors(name, validateBoundPod(pod, old as Pod));
    return pod;
  });
  return jsonAnswer(201, { ...success(), code: 201 });
}

function rejectErrors(name: string, errors: FieldError[]): void {
  if (errors.length > 0) throw invalid({ group: '', kind: 'Binding' }, name, errors);
}

function bound(pod: Pod, binding: Binding, now: Date): Pod {
  const refuse = (why: string) => conflict({ group: '', resource: 'pods/binding' }, pod.metadata.name, why);
  if (pod.metadata.deletionTimestamp !== undefined)
    throw refuse(`pod ${pod.metadata.name} is being deleted, cannot be assigned to a host`);
  if ((pod.spec.nodeName ?? '') !== '')
    throw refuse(`pod ${pod.metadata.name} is already assigned to node ${JSON.stringify(pod.spec.nodeName)}`);
  if ((pod.spec.schedulingGates?.length ?? 0) > 0)
    throw refuse(`pod ${pod.metadata.name} has non-empty .spec.schedulingGates`);
  pod.spec.nodeName = binding.target.name;
  const { annotations, labels } = binding.metadata;
  if (annotations) pod.metadata.annotations = { ...pod.metadata.annotations, ...annotations };
  if (labels) pod.metadata.labels = { ...pod.metadata.labels, ...labels };
  const scheduled: PodCondition = {
    type: 'PodScheduled',
    status: 'True',
    lastProbeTime: undefined,
    lastTransitionTime: formatMetaTime(now),
  };
  const others = (pod.status?.conditions ?? []).filter((condition) => condition.type !== 'PodScheduled');
  // The nominated node is no longer needed. The generation stays the same, because it only counts changes by users.
  pod.status = { ...pod.status, nominatedNodeName: undefined, conditions: [...others, scheduled] };
  return pod;
}
