import {
  closeSync,
  copyFileSync,
  ftruncateSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';

/** Size at which a log is rotated. The newest old log has the extension `.1`. */
export const maxLogBytes = 32 << 20;
const maxOldLogs = 3;

/**
 * Rotates a log by copying and truncating it, because the daemon keeps the file open. Lines that are written between
 * the last read and the truncation, a few microseconds, are lost.
 * @returns whether the log was rotated
 */
export function rotateLog(path: string, maxBytes: number = maxLogBytes): boolean {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size <= maxBytes) return false;
  rmSync(`${path}.${maxOldLogs}`, { force: true });
  for (let age = maxOldLogs - 1; age >= 1; age--) moveIfExists(`${path}.${age}`, `${path}.${age + 1}`);
  copyFileSync(path, `${path}.1`);
  const log = openSync(path, 'r+');
  const copy = openSync(`${path}.1`, 'a');
  try {
    // The daemon may have written more lines during the copy.
    const buffer = Buffer.alloc(1 << 16);
    let at = statSync(`${path}.1`).size;
    for (
      let read = readSync(log, buffer, 0, buffer.length, at);
      read > 0;
      read = readSync(log, buffer, 0, buffer.length, at)
    ) {
      writeSync(copy, buffer, 0, read);
      at += read;
    }
    ftruncateSync(log);
  } finally {
    closeSync(log);
    closeSync(copy);
  }
  return true;
}

function moveIfExists(from: string, to: string): void {
  if (statSync(from, { throwIfNoEntry: false })) renameSync(from, to);
}
