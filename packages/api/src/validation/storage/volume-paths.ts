import { fieldNotSupported, fieldRequired, fieldInvalid } from '@wherry/apimachinery';
import { type FieldErrors, validateRequired } from '../rules.ts';

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];

export function* validateHostPath(path: string, type: string | undefined, field: string): FieldErrors {
  if (path === '') {
    yield fieldRequired(`${field}.path`);
    return;
  }
  yield* validatePathNoBacksteps(path, `${field}.path`);
  if (type !== undefined && !hostPathTypes.includes(type))
    yield fieldNotSupported(`${field}.type`, type, hostPathTypes);
}

export function* validateNfs(server: string, path: string, field: string): FieldErrors {
  yield* validateRequired(server, `${field}.server`);
  yield* validateRequired(path, `${field}.path`);
  if (path !== '' && !path.startsWith('/')) yield fieldInvalid(`${field}.path`, path, 'must be an absolute path');
}

export function* validatePathNoBacksteps(path: string, field: string): FieldErrors {
  if (path.split('/').includes('..')) yield fieldInvalid(field, path, "must not contain '..'");
}

/** Validates a relative path, which must not contain `..`. */
export function* validateLocalDescendingPath(path: string, field: string): FieldErrors {
  if (path.startsWith('/')) yield fieldInvalid(field, path, 'must be a relative path');
  yield* validatePathNoBacksteps(path, field);
}

/** Validates a relative path, which must not start with `..` because the kubelet uses names such as `..data`. */
export function* validateLocalNonReservedPath(path: string, field: string): FieldErrors {
  yield* validateLocalDescendingPath(path, field);
  if (path.startsWith('..') && !path.startsWith('../')) {
    yield fieldInvalid(field, path, "must not start with '..'");
  }
}
