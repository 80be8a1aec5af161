import { posix } from 'node:path';
import { CliError } from '@wherry/command-line';

/** Source or destination of `cp`: a local path or a path in a pod. */
export interface FileSpec {
  /** Name of the pod, or empty for a local path. */
  readonly pod: string;
  /** Namespace of the pod, or empty for the current namespace. */
  readonly namespace: string;
  readonly path: string;
}

const malformed = 'filespec must match the canonical format: [[namespace/]pod:]file/path';

export function parseFileSpec(text: string, platform = process.platform): FileSpec {
  const colon = text.indexOf(':');
  if (colon === 0) throw new CliError(malformed);
  const hasDrive = platform === 'win32' && /^[A-Za-z]:[\\/]/.test(text);
  if (colon < 0 || hasDrive) return { pod: '', namespace: '', path: text };
  const parts = text.slice(0, colon).split('/');
  const path = text.slice(colon + 1).replace(/\/+$/, (slashes, at: number) => (at === 0 ? slashes.slice(0, 1) : ''));
  const [first = '', second] = parts;
  if (parts.length > 2) throw new CliError(malformed);
  return second === undefined ? { pod: first, namespace: '', path } : { pod: second, namespace: first, path };
}

/** Returns the prefix of all names in a tar archive of `path`: the path without leading `/` and `../`. */
export function tarMemberPrefix(path: string): string {
  const clean = posix.normalize(path.replace(/^\/+/, '') || '.').replace(/\/+$/, '');
  const upwards = clean.replace(/^(\.\.(\/|$))+/, '');
  return upwards === '.' ? '' : upwards;
}
