import { readFile } from 'node:fs/promises';
import { ignoreMissing } from '@wherry/basics';
import type { Logger } from './logger.ts';

/**
 * The flag O_PATH of Linux, which Node.js does not define. It opens a path only as a reference, without access to the
 * content, so opening a pipe or a device has no effect.
 */
export const pathOnly = 0o10000000;

/**
 * Reads a JSON file that the kubelet can rebuild. Returns undefined if the file is missing or damaged.
 * @param isValid may throw for content of another shape
 */
export async function readRecord<T>(
  path: string,
  isValid: (record: T) => boolean,
  log: Pick<Logger, 'warn'>,
): Promise<T | undefined> {
  const text = await readFile(path, 'utf8').catch(ignoreMissing);
  if (text === undefined) return undefined;
  try {
    const record = JSON.parse(text) as T;
    if (!isValid(record)) throw new Error('unknown format');
    return record;
  } catch (error) {
    log.warn({ path, reason: (error as Error).message }, 'damaged file will be replaced');
    return undefined;
  }
}
