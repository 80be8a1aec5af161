import { mkdir, open, rename, stat, type FileHandle } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { rotatedFileName } from './log-backups.ts';
import { OldLogs, type OldLogOptions } from './old-logs.ts';

export interface LogFileOptions extends OldLogOptions {
  /** Size at which the file is rotated. 0 means no limit. */
  readonly maxBytes: number;
  /** Called when a new file has begun. */
  onRotated?(): void;
}

/**
 * An audit log with rotation: a full file is renamed, and a new one is created. Rotated files have the same names as in
 * upstream.
 */
export class LogFile {
  readonly #options: LogFileOptions;
  readonly #oldLogs: OldLogs;
  #file: FileHandle;
  #bytes: number;

  private constructor(options: LogFileOptions, file: FileHandle, bytes: number) {
    this.#options = options;
    this.#file = file;
    this.#bytes = bytes;
    this.#oldLogs = new OldLogs(options);
    this.#oldLogs.tidy();
  }

  /** Opens the file. A new file is only readable by its owner. */
  static async open(options: LogFileOptions): Promise<LogFile> {
    await mkdir(dirname(options.path), { recursive: true, mode: 0o700 });
    const file = await open(options.path, 'a', 0o600);
    return new LogFile(options, file, (await file.stat()).size);
  }

  /** Appends complete lines. `data` is never split between two files. */
  async write(data: Buffer): Promise<void> {
    const { maxBytes } = this.#options;
    if (maxBytes > 0 && this.#bytes > 0 && this.#bytes + data.length > maxBytes) await this.#rotate();
    let written = 0;
    try {
      while (written < data.length) written += (await this.#file.write(data, written)).bytesWritten;
    } catch (error) {
      // If the disk is full, a line can be incomplete. It must be removed, because the next event would continue it.
      if (written > 0) await this.#file.truncate(this.#bytes);
      throw error;
    }
    this.#bytes += written;
  }

  async close(): Promise<void> {
    await this.#oldLogs.close();
    await this.#file.close();
  }

  async #rotate(): Promise<void> {
    const { path } = this.#options;
    const { mode } = await this.#file.stat();
    // The file does not exist if another program has moved or deleted it.
    const backup = (await exists(path)) ? await freeName(path) : undefined;
    if (backup !== undefined) await rename(path, backup);
    let file: FileHandle;
    try {
      file = await open(path, 'a', mode & 0o777);
    } catch (error) {
      if (backup !== undefined) await rename(backup, path);
      throw error;
    }
    await this.#file.close();
    this.#file = file;
    this.#bytes = 0;
    this.#options.onRotated?.();
    this.#oldLogs.tidy();
  }
}

/** Returns an unused name for a rotated file. Two files can be rotated within one millisecond. */
async function freeName(path: string): Promise<string> {
  for (let time = Date.now(); ; time++) {
    const name = join(dirname(path), rotatedFileName(basename(path), time));
    if (!(await exists(name)) && !(await exists(`${name}.gz`))) return name;
  }
}

async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
