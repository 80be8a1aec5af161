import { afterLast, trimEnd } from './bytes.ts';

/** Returns an absolute path without `.` and `..`. There are no symbolic links, so the text alone decides. */
export function resolvePath(folder: string, path: string): string {
  const absolute = path.startsWith('/') ? path : `${folder}/${path}`;
  const names: string[] = [];
  for (const name of absolute.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

/** Appends a name, and keeps the folder as the user wrote it. */
export function joinPath(folder: string, name: string): string {
  return folder === '' || folder.endsWith('/') ? folder + name : `${folder}/${name}`;
}

/** Returns the last name of a path, as `basename` does. The name of the root is '/'. */
export function baseName(path: string): string {
  const name = afterLast(trimEnd(path, '/'), '/');
  return name === '' && path.startsWith('/') ? '/' : name;
}

/** Returns a path without its last name, as `dirname` does. */
export function parentOf(path: string): string {
  const nameStart = trimEnd(path, '/').lastIndexOf('/') + 1;
  const parent = trimEnd(path.slice(0, nameStart), '/');
  if (parent !== '') return parent;
  return path.startsWith('/') ? '/' : '.';
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(joinPath(folder, ''));
}

/** The programs of these folders exist only by name, not as files. */
export function isProgramFolder(path: string): boolean {
  return /^(\/usr(\/local)?)?\/s?bin$/.test(path);
}
