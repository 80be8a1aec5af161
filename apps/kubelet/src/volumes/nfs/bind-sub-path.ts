import { json } from 'node:stream/consumers';
import { bindSubPath } from '../disk/sub-path.ts';
import { VolumeError } from '../disk/volume-error.ts';

// This file is a program that the kubelet runs to mount a subPath of an NFS volume. The arguments are the volume and the
// mount point. The subPath is the input, as JSON, because it can contain the value of a Secret.

/** The output of the program after a failure, as JSON. */
export interface SubPathFailure {
  readonly message: string;
  readonly code: string | undefined;
  readonly isVolumeError: boolean;
}

const [volume = '', mountPoint = ''] = process.argv.slice(2);
try {
  await bindSubPath(volume, (await json(process.stdin)) as string, mountPoint);
} catch (error) {
  const { message, code } = error as NodeJS.ErrnoException;
  const failure: SubPathFailure = {
    message: message.slice(0, 1_000),
    code,
    isVolumeError: error instanceof VolumeError,
  };
  process.stdout.write(JSON.stringify(failure));
}
