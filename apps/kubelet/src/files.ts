/**
 * The flag O_PATH of Linux, which Node.js does not define. It opens a path only as a reference, without access to the
 * content, so opening a pipe or a device has no effect.
 */
export const pathOnly = 0o10000000;

/** Handles the rejection of a file operation. Returns undefined if the file does not exist. */
export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT') return undefined;
  throw error;
}
