import type { CustomResourceSubresourceScale } from '@wherry/api';
import { fieldInvalid, formatGoType, formatGoValue, getOwn, isMap, type FieldError } from '@wherry/apimachinery';

const maxInt32 = 2 ** 31 - 1;

/** Validates the fields of a custom resource that its subresource /scale reads. */
export function scaleFieldErrors(object: unknown, scale: CustomResourceSubresourceScale): FieldError[] {
  const { specReplicasPath, statusReplicasPath, labelSelectorPath } = scale;
  return [
    ...replicaErrors(object, specReplicasPath),
    ...replicaErrors(object, statusReplicasPath),
    ...(labelSelectorPath ? selectorErrors(object, labelSelectorPath) : []),
  ];
}

function replicaErrors(object: unknown, path: string): FieldError[] {
  const found = read(object, path, 'int64');
  if (found === undefined) return [];
  if ('error' in found) return [fieldInvalid(path, 0, found.error)];
  const replicas = Number(found.value);
  if (replicas < 0) return [fieldInvalid(path, replicas, 'should be a non-negative integer')];
  return replicas > maxInt32 ? [fieldInvalid(path, replicas, `should be less than or equal to ${maxInt32}`)] : [];
}

function selectorErrors(object: unknown, path: string): FieldError[] {
  const found = read(object, path, 'string');
  return found !== undefined && 'error' in found ? [fieldInvalid(path, '', found.error)] : [];
}

/** Reads a field and checks its type. Returns undefined if the object does not have the field. */
function read(object: unknown, path: string, type: string): { value: unknown } | { error: string } | undefined {
  const names = path.replace(/^\./, '').split('.');
  let value = object;
  for (const [index, name] of names.entries()) {
    if (value === null) return undefined;
    if (!isMap(value)) return { error: accessorError(names.slice(0, index + 1), value, 'map[string]interface{}') };
    if (getOwn(value, name) === undefined) return undefined;
    value = value[name];
  }
  return formatGoType(value) === type ? { value } : { error: accessorError(names, value, type) };
}

function accessorError(names: readonly string[], value: unknown, expected: string): string {
  const found = `${formatGoValue(value)} is of the type ${formatGoType(value)}`;
  return `.${names.join('.')} accessor error: ${found}, expected ${expected}`;
}
