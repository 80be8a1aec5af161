import { basename } from 'node:path';

/** Who creates cgroups: the runtime and the kubelet themselves, or systemd. Both must use the same driver. */
export type CgroupDriver = 'cgroupfs' | 'systemd';

/**
 * Returns the path of a cgroup in its hierarchy, as in upstream. The name of a slice contains those of its ancestors.
 *
 * @example
 * cgroupPath(['kubepods', 'pod1-2'], 'cgroupfs'); // /kubepods/pod1-2
 * cgroupPath(['kubepods', 'pod1-2'], 'systemd'); // /kubepods.slice/kubepods-pod1_2.slice
 */
export function cgroupPath(names: readonly string[], driver: CgroupDriver): string {
  if (driver === 'cgroupfs') return `/${names.join('/')}`;
  const escaped = names.map((name) => name.replaceAll('-', '_'));
  return escaped.map((_, index) => `/${escaped.slice(0, index + 1).join('-')}.slice`).join('');
}

export function isSlice(path: string): boolean {
  return path.endsWith('.slice');
}

/** Converts a path to the form in which runtimes take the parent of a container. For a slice, this is its name. */
export function toCgroupParent(path: string): string {
  return isSlice(path) ? basename(path) : path;
}

export function fromCgroupParent(parent: string): string {
  return isSlice(parent) ? cgroupPath(basename(parent, '.slice').split('-'), 'systemd') : parent;
}

/**
 * Splits the value of --cgroup-root into names.
 * @throws {Error} unless each name is valid with both drivers
 */
export function parseCgroupRoot(text: string): string[] {
  if (/^(\/[a-z\d][\w-]*)*\/?$/i.test(text) && text.length <= 128) return text.split('/').filter(Boolean);
  const rule = 'must be a path such as /cluster1, of at most 128 letters, digits, "-" and "_", and without ".slice"';
  throw new Error(`cgroupRoot (--cgroup-root) ${rule}: ${text}`);
}
