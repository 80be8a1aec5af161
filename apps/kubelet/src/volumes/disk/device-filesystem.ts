import { constants, mkdir, open } from 'node:fs/promises';
import { ProgramError, runProgram, shellWord } from '@wherry/basics';
import { mount } from './mounts.ts';
import { VolumeError } from './volume-error.ts';

export interface DeviceMount {
  /** The absolute path of a block device. */
  readonly device: string;
  readonly dir: string;
  /** The required type. Without one, any file system is mounted, and a new one is ext4. */
  readonly fsType: string | undefined;
  readonly options: readonly string[];
  readonly isReadOnly: boolean;
}

/** The file systems that the kubelet creates, with the options of mkfs. As in upstream, no blocks are reserved for root. */
const formatOptions = new Map([
  ['ext2', ['-m0']],
  ['ext3', ['-m0']],
  ['ext4', ['-m0']],
  ['xfs', []],
]);
const timeoutMs = 10 * 60_000;
const sampleBytes = 2 ** 20;
const maxSamples = 1024;

/** Mounts the file system of a device, which is created first if the device is blank. Calls for a device must not overlap. */
export async function mountDevice(request: DeviceMount): Promise<void> {
  const { device, dir, fsType, options } = request;
  const type = (await findFilesystem(device)) ?? (await format(request));
  // The driver of ext4 also mounts its predecessors.
  if (fsType && type !== fsType && !(fsType === 'ext4' && /^ext[23]$/.test(type)))
    throw new VolumeError(`device "${device}" contains ${type}, but the volume has the fsType ${fsType}`);
  await mkdir(dir, { recursive: true, mode: 0o750 });
  // Linux refuses to mount a device both read-only and writable, so only the mounts of containers are read-only.
  const flags = ['-t', type, ...(options.length === 0 ? [] : ['-o', options.join(',')])];
  await mount({ flags, source: device, dir, timeoutMs });
}

/** Grows the file system that is mounted at `dir` to the size of its device. */
export async function growFilesystem(device: string, dir: string): Promise<void> {
  const type = await findFilesystem(device);
  if (type === 'xfs') await runProgram('xfs_growfs', ['-d', dir], { timeoutMs });
  else if (type === 'ext3' || type === 'ext4') await runProgram('resize2fs', [device], { timeoutMs });
  else throw new VolumeError(`the file system ${type} of device "${device}" cannot be grown`);
}

/**
 * Returns the type of a device's file system, or undefined if blkid recognizes nothing or cannot read the device.
 * @throws {VolumeError} for other content, such as partitions, swap or a member of a RAID
 */
async function findFilesystem(device: string): Promise<string | undefined> {
  const text = await runProgram('blkid', ['-p', '-o', 'export', device]).catch((error: unknown) => {
    if (error instanceof ProgramError && error.exitCode === 2) return '';
    throw error;
  });
  const valueOf = (key: string): string | undefined => new RegExp(`^${key}=(.*)`, 'm').exec(text)?.[1];
  const type = valueOf('TYPE');
  if (valueOf('USAGE') === 'filesystem') return type;
  if (type === undefined && valueOf('PTTYPE') === undefined) return undefined;
  throw new VolumeError(
    `device "${device}" contains ${type ?? 'a partition table'}, so it is neither mounted nor formatted`,
  );
}

async function format({ device, fsType, isReadOnly }: DeviceMount): Promise<string> {
  const type = fsType || 'ext4';
  const options = formatOptions.get(type);
  const problem = `device "${device}" has no file system`;
  if (isReadOnly) throw new VolumeError(`${problem}, and a read-only volume is not formatted`);
  if (options === undefined)
    throw new VolumeError(`${problem}, and the kubelet creates only ${[...formatOptions.keys()].join(', ')}`);
  // The attempt is repeated often, so a missing program is found before the device is read.
  await runProgram(`mkfs.${type}`, ['-V']);
  if (!(await isBlank(device)))
    throw new VolumeError(
      `${problem}, but is not blank. If you do not need its data, run on the node: mkfs.${type} ${shellWord(device)}`,
    );
  await runProgram(`mkfs.${type}`, ['-q', ...options, device], { timeoutMs });
  return type;
}

/**
 * Reports whether a device has only zeros. blkid is not enough, because it recognizes neither a damaged file system nor
 * raw or encrypted data. Reading a whole disk takes hours, so a large one is sampled evenly, including both ends.
 */
async function isBlank(device: string): Promise<boolean> {
  // O_EXCL fails for a device that the kernel uses, for example below a mapped device.
  await using file = await open(device, constants.O_RDONLY | constants.O_EXCL);
  const sizeBytes = Number(await runProgram('blockdev', ['--getsize64', device]));
  const zeros = Buffer.alloc(Math.min(sampleBytes, sizeBytes));
  const sample = Buffer.alloc(zeros.length);
  const last = sizeBytes - zeros.length;
  const step = Math.ceil(sizeBytes / maxSamples / sampleBytes) * sampleBytes;
  for (let position = 0; position < last + step; position += step) {
    const { bytesRead } = await file.read(sample, 0, sample.length, Math.min(position, last));
    if (bytesRead < sample.length || !sample.equals(zeros)) return false;
  }
  return true;
}
