import { ProgramError, runProgram, type ProgramOptions } from '@wherry/basics';
import { VolumeError } from './volume-error.ts';

/** Thrown if a node or its disk cannot enforce project quotas. The message has the remedy. */
export class NoQuotasError extends VolumeError {}

export interface ProjectQuota {
  /** The hard limit; 0 if there is none. */
  readonly limitKiB: number;
  readonly files: number;
}

const packages = {
  chattr: 'e2fsprogs',
  find: 'findutils',
  findmnt: 'util-linux',
  lsattr: 'e2fsprogs',
  xfs_quota: 'xfsprogs',
};
const assignTimeoutMs = 3_600_000;

/** The project quotas of the file system that contains a folder. The program xfs_quota also handles those of ext4. */
export class ProjectQuotas {
  readonly #mountPoint: string;

  private constructor(mountPoint: string) {
    this.#mountPoint = mountPoint;
  }

  /** @throws {NoQuotasError} unless the kernel enforces project quotas there */
  static async open(folder: string): Promise<ProjectQuotas> {
    const text = await run('findmnt', ['--json', '--output=TARGET,FSTYPE', '--target', folder]);
    const { filesystems } = JSON.parse(text) as { filesystems: { target: string; fstype: string }[] };
    // The last mount at a path covers the earlier ones, such as that of an automounter.
    const { target = folder, fstype } = filesystems.at(-1) ?? {};
    if (fstype !== 'xfs' && fstype !== 'ext4')
      throw new NoQuotasError(
        `the file system at ${target} is ${fstype}. Use a class whose nodePath is on xfs or ext4, or one without enforceSize`,
      );
    const quotas = new ProjectQuotas(target);
    if (/Enforcement: ON/.test(await quotas.#command('state -p'))) return quotas;
    throw new NoQuotasError(`project quotas are off on the ${fstype} at ${target}. ${howToTurnOn(fstype, target)}`);
  }

  async read(id: number): Promise<ProjectQuota> {
    const text = await this.#command(`quota -p -b -i -v -n -N ${id}`);
    if (text.trim() === '') return { limitKiB: 0, files: 0 };
    // The columns are the used blocks, the soft and the hard limit, warnings, the grace time, and the used inodes.
    const [, limit, files] = /\s\d+\s+\d+\s+(\d+)\s+\d+\s+\[[^\]]*\]\s+(\d+)\s/.exec(text) ?? [];
    if (limit === undefined) throw new VolumeError(`unexpected output of xfs_quota: ${text.trim()}`);
    return { limitKiB: Number(limit), files: Number(files) };
  }

  async setLimit(id: number, limitKiB: number): Promise<void> {
    await this.#command(`limit -p bhard=${limitKiB}k ${id}`);
  }

  #command(command: string): Promise<string> {
    const withoutProjectFiles = ['-D', '/dev/null', '-P', '/dev/null'];
    const args = ['-x', '-f', ...withoutProjectFiles, '-c', command, this.#mountPoint];
    return run('xfs_quota', args);
  }
}

/** Returns the project that new files in a folder inherit, if there is one. */
export async function projectOf(folder: string): Promise<number | undefined> {
  const [id, flags = ''] = (await run('lsattr', ['-d', '-p', '.'], { cwd: folder })).trim().split(/\s+/);
  return flags.includes('P') ? Number(id) : undefined;
}

/** Puts a folder into a project, and then everything in it. No pod may change the folder meanwhile. */
export async function assignProject(folder: string, id: number): Promise<void> {
  await run('chattr', ['+P', '-p', String(id), '.'], { cwd: folder });
  await run('find', assignArguments('.', id), { cwd: folder, timeoutMs: assignTimeoutMs });
}

/** Returns the arguments of find. `chattr -R` fails on symbolic links, and xfs_quota on the regular files of ext4. */
export function assignArguments(folder: string, id: number): string[] {
  const forFolders = ['-type', 'd', '-exec', 'chattr', '+P', '-p', String(id), '{}', '+'];
  const forFiles = ['-type', 'f', '-exec', 'chattr', '-p', String(id), '{}', '+'];
  return [folder, '-xdev', ...forFolders, '-o', ...forFiles];
}

function howToTurnOn(type: 'xfs' | 'ext4', mountPoint: string): string {
  // The root file system cannot be unmounted.
  if (mountPoint === '/')
    return 'Use a class whose nodePath is on a disk with project quotas, or one without enforceSize';
  if (type === 'xfs') return 'Unmount it, and mount it with the option prjquota';
  // A kernel without the module cannot mount the disk after this change.
  return 'Unmount it, run "modprobe quota_v2 && tune2fs -O project -Q prjquota DEVICE", and mount it with the option prjquota';
}

async function run(program: keyof typeof packages, args: string[], options: ProgramOptions = {}): Promise<string> {
  try {
    return await runProgram(program, args, { ...options, env: { LC_ALL: 'C' } });
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    if (error.reason === 'missing')
      throw new NoQuotasError(`the program ${program} is missing. Install the package ${packages[program]}`);
    // The output can have a line for each file of the volume.
    throw new VolumeError(`${program} failed: ${error.detail.slice(-300)}`);
  }
}
