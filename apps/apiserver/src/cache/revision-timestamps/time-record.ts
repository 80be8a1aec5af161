import type { WriteMoment } from './timeline.ts';

/**
 * Encodes moments as a JSON array with [time, revision, supersededBytes] for each. To save space, times and revisions
 * are differences to the previous moment.
 */
export function encodeWriteMoments(moments: readonly WriteMoment[]): Buffer {
  let timeMs = 0;
  let revision = 0;
  const rows = moments.map((moment) => {
    const row = [moment.timeMs - timeMs, moment.revision - revision, moment.supersededBytes];
    ({ timeMs, revision } = moment);
    return row;
  });
  return Buffer.from(JSON.stringify(rows));
}

/**
 * Decodes the result of encodeWriteMoments.
 * @throws {Error} for other data
 */
export function decodeWriteMoments(value: Uint8Array): WriteMoment[] {
  const rows: unknown = JSON.parse(Buffer.from(value).toString());
  let timeMs = 0;
  let revision = 0;
  return (Array.isArray(rows) ? rows : [undefined]).map((row: unknown) => {
    if (!Array.isArray(row) || row.length < 3 || !row.every(Number.isSafeInteger))
      throw new Error('the record of write times has an unknown format');
    const [later, newer, supersededBytes] = row as [number, number, number];
    timeMs += later;
    revision += newer;
    return { timeMs, revision, supersededBytes };
  });
}
