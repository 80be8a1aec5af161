import { tmpdir } from 'node:os';
import { relative } from 'node:path';
import { runProgram } from '@wherry/basics';

/** Returns the loop devices whose files are in a folder, also deleted files. All others belong to other people. */
export async function loopDevicesIn(folder: string, name = ''): Promise<string[]> {
  const lines = (await runProgram('losetup', ['--list', '--noheadings', '--output=NAME,BACK-FILE'])).split('\n');
  // When the mounts of a node have gone, the kernel's path lacks the temporary directory.
  const mark = `/${relative(tmpdir(), folder)}/`;
  return lines.filter((line) => line.includes(mark) && line.includes(name)).map((line) => line.split(' ')[0]!);
}

/** Detaches the devices that a failed test has left. */
export async function detachLoopDevices(folder: string): Promise<void> {
  for (const device of await loopDevicesIn(folder)) {
    // Upstream's kubelet puts a loop device of its own on each raw block volume.
    const above = await runProgram('losetup', ['--list', '--noheadings', '--output=NAME', `--associated=${device}`]);
    await runProgram('losetup', ['--detach', ...(above.match(/\S+/g) ?? []), device]);
  }
}
