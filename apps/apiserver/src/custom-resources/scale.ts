import type { CustomResourceSubresourceScale, Scale } from '@wherry/api';
import { isMap, setOwn, statusError, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import type { ScaleMapping } from '../registry/served.ts';
import { readFieldPath, parseFieldPath } from '../schemas/field-path.ts';

interface Paths {
  spec: readonly string[];
  status: readonly string[];
  selector: readonly string[] | undefined;
}

/**
 * Returns the mapping between a custom resource and its autoscaling/v1 Scale. The definition specifies the paths of the
 * fields that the Scale contains.
 */
export function customResourceScale(scale: CustomResourceSubresourceScale): ScaleMapping {
  const paths: Paths = {
    spec: parseFieldPath(scale.specReplicasPath),
    status: parseFieldPath(scale.statusReplicasPath),
    selector: scale.labelSelectorPath ? parseFieldPath(scale.labelSelectorPath) : undefined,
  };
  return {
    path: paths.spec,
    scaleOf: (object) => scaleOf(object, paths),
    setReplicas: (object, replicas) => writeSimple(object as unknown as JsonMap, paths.spec, replicas),
  };
}

function writeSimple(root: JsonMap, path: readonly string[], value: unknown): void {
  let at = root;
  for (const name of path.slice(0, -1)) {
    const inner = at[name];
    if (!isMap(inner)) setOwn(at, name, {});
    at = at[name] as JsonMap;
  }
  setOwn(at, path.at(-1) ?? '', value);
}

/**
 * Returns the Scale of an object.
 * @throws {StatusError} 500, as in upstream, if the object has no replicas at the path of the definition
 */
function scaleOf(object: KubeObject, paths: Paths): Scale {
  const replicas = readFieldPath(object, paths.spec);
  if (typeof replicas !== 'number') {
    const message = `the spec replicas field ".${paths.spec.join('.')}" does not exist`;
    throw statusError(500, 'InternalError', `Internal error occurred: ${message}`);
  }
  const observed = readFieldPath(object, paths.status);
  const selector = paths.selector && readFieldPath(object, paths.selector);
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: replicas === 0 ? {} : { replicas },
    status: {
      replicas: typeof observed === 'number' ? observed : 0,
      ...(typeof selector === 'string' && selector !== '' ? { selector } : {}),
    },
  };
}
