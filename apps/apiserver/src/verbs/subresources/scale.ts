import { Scale, type Deployment } from '@wherry/api';
import { clone, fieldInvalid, formatLabelSelector, invalid, notFound, type KubeObject } from '@wherry/apimachinery';
import type { ServerRegistry, SubresourceShape } from '../../admission/plugin.ts';
import type { Entry } from '../../cache/entry.ts';
import { requestMediaType, parseBody } from '../../encoding/body.ts';
import { groupResource } from '../../registry/object-meta.ts';
import { cacheKey, servedObject, convertEntry, type ScaleMapping, type Served } from '../../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { updateObject } from '../../writes/update.ts';
import { applyPatchType, applyScalePatch } from '../apply.ts';
import { writeOptionsOf } from '../create.ts';
import { decodeAs } from '../decode-object.ts';
import type { Handler } from '../handler.ts';
import { readPatch } from '../patch.ts';
import { waitForRevision } from '../resource-version.ts';
import { checkNameAndNamespace } from '../update.ts';

const scaleKind = { kind: 'Scale', apiVersion: 'autoscaling/v1' };

const shapeOf = ({ scale }: Served): ScaleMapping => scale ?? workloadScale;

/** GET, PUT and PATCH of /scale, which shows a part of the object as autoscaling/v1 Scale. */
export const scaleHandlers: Readonly<Record<'get' | 'update' | 'patch', Handler>> = {
  async get({ info: { name, namespace } }, registry, served) {
    await waitForRevision(registry.hub, undefined);
    const entry = served.cache.get(cacheKey(served, namespace, name));
    if (entry === undefined) throw notFound(groupResource(served), name);
    return answer(served, served.converter ? await convertEntry(served.converter, entry) : entry);
  },
  async update(context, registry, served) {
    const { value } = await parseBody(context, Scale);
    const sent = decodeAs(context, Scale, scaleKind, value) as Scale;
    return answer(served, await change(context, registry, served, () => sent));
  },
  async patch(context, registry, served) {
    const shape = shapeOf(served);
    if (requestMediaType(context) === applyPatchType)
      return answer(served, await applyScalePatch(context, registry, served, shape.path, admissionShape(shape)));
    const apply = readPatch(context, { ...served, resource: { ...served.resource, schema: Scale } });
    const produce = (old: KubeObject) => decodeAs(context, Scale, scaleKind, apply(clone(shape.scaleOf(old)))) as Scale;
    return answer(served, await change(context, registry, served, produce));
  },
};

function answer(served: Served, entry: Entry): Answer {
  return jsonAnswer(200, shapeOf(served).scaleOf(servedObject(served, entry)));
}

function change(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  produce: (old: KubeObject) => Scale,
): Promise<Entry> {
  const { name, namespace } = context.info;
  const shape = shapeOf(served);
  const options = { ...writeOptionsOf(context), subresource: 'scale', shape: admissionShape(shape) };
  return updateObject(registry, served, cacheKey(served, namespace, name), name, options, (old) => {
    const scale = produce(old);
    checkNameAndNamespace(served, scale, name, namespace);
    const replicas = scale.spec?.replicas ?? 0;
    if (replicas < 0) {
      const detail = 'must be greater than or equal to 0';
      throw invalid({ group: 'autoscaling', kind: 'Scale' }, name, [fieldInvalid('spec.replicas', replicas, detail)]);
    }
    const object = clone(old);
    shape.setReplicas(object, replicas);
    object.metadata.resourceVersion = scale.metadata.resourceVersion;
    object.metadata.uid = scale.metadata.uid || object.metadata.uid;
    return object;
  });
}

function admissionShape({ scaleOf: of, setReplicas }: ScaleMapping): SubresourceShape {
  const put = (object: KubeObject, scale: Scale) => setReplicas(object, scale.spec?.replicas ?? 0);
  return { schema: Scale, part: { of, put } };
}

/** The common part of all built-in kinds with replicas. */
type Scalable = Pick<Deployment, 'metadata' | 'spec' | 'status'>;

const workloadScale: ScaleMapping = {
  path: ['spec', 'replicas'],
  scaleOf,
  setReplicas: (object, replicas) => void ((object as KubeObject & Scalable).spec.replicas = replicas),
};

function scaleOf(object: KubeObject): Scale {
  const { metadata, spec, status } = object as unknown as Scalable;
  const { name, namespace, uid, resourceVersion, creationTimestamp } = metadata;
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: { replicas: spec.replicas ?? 0 },
    status: { replicas: status?.replicas ?? 0, selector: selectorOf(object) },
  };
}

/**
 * Returns the selector of an object as text. The selector of a ReplicationController is a map of labels, and not a
 * LabelSelector.
 */
function selectorOf(object: KubeObject): string {
  const { selector } = (object as unknown as Scalable).spec;
  if (object.kind !== 'ReplicationController') return formatLabelSelector(selector);
  return formatLabelSelector({ matchLabels: selector as Record<string, string> });
}
