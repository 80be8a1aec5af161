import type { Tolerance } from './process-group.ts';

/** ENOENT, ENXIO, EXDEV, ENOTDIR, EISDIR, EINVAL, ELOOP and ENODATA: a file was removed, replaced or truncated. */
const errorsOfChanges = [2, 6, 18, 20, 21, 22, 40, 61];

/** The errors of rsync that a running pod can cause. */
export const changesOfPod: Tolerance = {
  codes: [23, 24],
  isHarmless(line) {
    const errno = / \((\d+)\)$/.exec(line)?.[1];
    return errno === undefined || errorsOfChanges.includes(Number(errno));
  },
};

/**
 * If a file vanishes, the target's rsync may ask for its other hard links too late. Both sides then report a protocol
 * error at the end of the run. A verification must not tolerate that, because it vouches for every file.
 */
export const changesOfHardLinks: Tolerance = { ...changesOfPod, codes: [...changesOfPod.codes, 2, 12] };

/** Reports whether a message has only an exit code. The rsync on the other node then knows the cause. */
export function lacksCause(message: string): boolean {
  return /^rsync (error: |ended with exit code)/.test(message);
}

/** Names the node on which an error of the target's rsync has its cause. */
export function withNode(message: string): string {
  return `on the ${/^(@ERROR|rsync: \[sender\])/.test(message) ? 'source' : 'target'} node, ${message}`;
}
