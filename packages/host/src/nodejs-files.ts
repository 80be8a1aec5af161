import { ProgramError, runProgram } from '@wherry/basics';

/** Label of an image that lacks Node.js. A kubelet with --mount-nodejs mounts its own into the containers. */
export const mountNodejsLabel = 'io.wherry.mount-nodejs';

export interface HostFile {
  /** Path on this host. */
  readonly source: string;
  /** Path in a container. */
  readonly target: string;
}

/** Returns the files with which a container can run the Node.js of this process. */
export async function nodejsFiles(program = process.execPath): Promise<HostFile[]> {
  const libraries = await librariesOf(program);
  return [
    { source: program, target: '/usr/local/bin/node' },
    ...libraries.map((path) => ({ source: path, target: path })),
  ];
}

/** Returns the paths of the shared libraries of a trusted program, and that of its loader. */
export async function librariesOf(program: string): Promise<string[]> {
  const output = await runProgram('ldd', [program]).catch((error: unknown) => {
    // ldd fails for scripts and static programs.
    if (error instanceof ProgramError && error.reason === 'failed') return error.output;
    throw error;
  });
  return [...new Set(output.match(/\/\S+(?= \(0x)/g))];
}
