import { mkdirSync, rmdirSync } from 'node:fs';
import { ok } from '../run.ts';
import { eventually } from '../wait.ts';

/** The journal is written only on request, and a rename does not flush a file. So ext4 hides fewer missing flushes. */
const mountOptions = 'loop,commit=600,noauto_da_alloc';

/** Node has no ioctl. The check and the call use one descriptor, so the call cannot reach any other disk. */
const shutDown = `
import fcntl, os, struct, sys
folder, image = sys.argv[1:]
disk = os.open(folder, os.O_RDONLY)
device = os.fstat(disk).st_dev
with open(f'/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file') as backing:
    if not os.path.samefile(backing.read().strip(), image):
        sys.exit(f'{folder} is not on {image}')
FS_IOC_SHUTDOWN, NOLOGFLUSH = 0x8004587D, 2
fcntl.ioctl(disk, FS_IOC_SHUTDOWN, struct.pack('I', NOLOGFLUSH))
`;

/** A folder with a file system of its own, which can lose its page cache. */
export class LoopDisk {
  readonly #folder: string;
  readonly #image: string;

  constructor(folder: string) {
    this.#folder = folder;
    this.#image = `${folder}.img`;
  }

  async create(): Promise<void> {
    await ok('truncate', ['--size=20G', this.#image]);
    await ok('mkfs.ext4', ['-q', this.#image]);
    await this.mount();
  }

  async mount(): Promise<void> {
    mkdirSync(this.#folder);
    await ok('mount', ['-o', mountOptions, this.#image, this.#folder]);
  }

  /** Ends all writing to the disk, without a flush of data or journal. */
  async shutDown(): Promise<void> {
    await ok('python3', ['-c', shutDown, this.#folder, this.#image]);
  }

  async unmount(): Promise<void> {
    await ok('umount', ['--lazy', this.#folder]);
    // This also removes the copies of the mount that other hosts have.
    rmdirSync(this.#folder);
    await eventually('the loop device is free', async () => (await ok('losetup', ['-j', this.#image])) === '');
  }
}
