import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Small disks, one for each member, which a test can fill completely. */
export class Disks implements Disposable {
  readonly #folder: string = mkdtempSync(join(tmpdir(), 'wherry-ha-disks-'));
  readonly #count: number;

  constructor(count: number, megabytes: number) {
    this.#count = count;
    for (let disk = 0; disk < count; disk++) {
      mkdirSync(this.#disk(disk));
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', this.#disk(disk)]);
    }
  }

  /** Returns the data directories of the members. They are not created yet. */
  get dataDirs(): string[] {
    return Array.from({ length: this.#count }, (_, disk) => join(this.#disk(disk), 'data'));
  }

  fill(disk: number): void {
    const file = openSync(this.#filler(disk), 'w');
    const bytes = Buffer.alloc(1 << 20);
    for (let size = bytes.length; size >= 1; ) {
      try {
        writeSync(file, bytes, 0, size);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
        size >>= 1;
      }
    }
    closeSync(file);
  }

  makeRoom(disk: number): void {
    rmSync(this.#filler(disk));
  }

  [Symbol.dispose](): void {
    for (let disk = 0; disk < this.#count; disk++) {
      if (existsSync(this.#disk(disk))) execFileSync('umount', [this.#disk(disk)]);
    }
    rmSync(this.#folder, { recursive: true });
  }

  #disk(disk: number): string {
    return join(this.#folder, `${disk}`);
  }

  #filler(disk: number): string {
    return join(this.#disk(disk), 'filler');
  }
}
