import { stat } from 'node:fs/promises';
import { basename, posix, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Readable } from 'node:stream';
import type { Pod } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import { bool, CliError, defineCommand, int, type Invocation, SilentExit, string } from '@wherry/command-line';
import { chooseContainer, podPath } from '../../resources/pods.ts';
import { extractTar } from './extract.ts';
import { type FileSpec, tarMemberPrefix, parseFileSpec } from './file-spec.ts';
import {
  discardOutput,
  forwardTo,
  streamCommandOutput,
  type ContainerTarget,
  runInContainer,
} from './container-command.ts';
import { TarError } from './tar-reader.ts';
import { writeTar } from './tar-writer.ts';

const flags = {
  container: string(
    'Container name. If omitted, use the kubectl.kubernetes.io/default-container annotation for selecting the container to be attached or the first container in the pod will be chosen',
    '',
    { short: 'c' },
  ),
  'no-preserve': bool("The copied file/directory's ownership and permissions will not be preserved in the container"),
  retries: int(
    'Set number of retries to complete a copy operation from a container. Specify 0 to disable or any negative value for infinite retrying.',
    0,
  ),
};
type CopyInvocation = Invocation<typeof flags>;

export const cp = defineCommand({
  name: 'cp',
  summary: 'Copy files and directories to and from containers',
  usage: '<file-spec-src> <file-spec-dest>',
  description:
    'Copy files and directories to and from containers. The program "tar" must be installed in the container. Symbolic links in a container are not copied.',
  examples: `wherry cp /tmp/foo some-pod:/tmp/bar -c some-container
wherry cp some-namespace/some-pod:/tmp/foo /tmp/bar`,
  flags,
  run: async (invocation) => {
    const { args } = invocation;
    const [from, to] = args;
    if (from === undefined || to === undefined || args.length !== 2)
      throw new CliError('source and destination are required');
    const source = parseFileSpec(from);
    const target = parseFileSpec(to);
    if (source.pod && target.pod) throw new CliError('one of src or dest must be a local file specification');
    if (source.path === '' || target.path === '') throw new CliError('filepath can not be empty');
    if (source.pod) await copyFromPod(invocation, source, target.path);
    else if (target.pod) await copyToPod(invocation, source.path, target);
    else throw new CliError('one of src or dest must be a remote file specification');
  },
});

async function findContainer(invocation: CopyInvocation, spec: FileSpec): Promise<ContainerTarget> {
  const { session, io, flags: given, err } = invocation;
  const namespace = spec.namespace || (await session.namespace());
  const pod = await session.request<Pod>({
    method: 'GET',
    path: podPath({ metadata: { name: spec.pod, namespace } } as Pod),
  });
  const { phase } = pod.status ?? {};
  if (phase === 'Succeeded' || phase === 'Failed')
    throw new CliError(`cannot exec into a container in a completed pod; current phase is ${phase}`);
  return { session, io, pod, container: chooseContainer(pod, given.container, err) };
}

async function copyToPod(invocation: CopyInvocation, path: string, target: FileSpec): Promise<void> {
  const { io, err, flags: given } = invocation;
  const source = resolve(io.cwd, path);
  await stat(source).catch(() => {
    throw new CliError(`${path} doesn't exist in local filesystem`);
  });
  const container = await findContainer(invocation, target);
  const ignoredOutput = { out: discardOutput(), err: discardOutput() };
  const intoDirectory = (await runInContainer(container, ['test', '-d', target.path], ignoredOutput)) === 0;
  const remote = posix.normalize(intoDirectory ? posix.join(target.path, basename(source)) : target.path);
  const command = [
    'tar',
    ...(given['no-preserve'] ? ['--no-same-permissions', '--no-same-owner'] : []),
    '-xmf',
    '-',
    '-C',
    posix.dirname(remote),
  ];
  const input = writeTar(source, posix.basename(remote));
  const code = await runInContainer(container, command, {
    input,
    out: forwardTo(io.stdout),
    err: forwardTo(io.stderr),
  });
  if (code === 0) return;
  err(`command terminated with exit code ${code}\n`);
  throw new SilentExit(code);
}

async function copyFromPod(invocation: CopyInvocation, source: FileSpec, path: string): Promise<void> {
  const { io, flags: given, err, out } = invocation;
  const container = await findContainer(invocation, source);
  const { name, namespace } = container.pod.metadata;
  const transfer = new Transfer(container, source.path, given.retries, out);
  try {
    await extractTar(transfer.bytes(), {
      prefix: tarMemberPrefix(source.path),
      target: resolve(io.cwd, path),
      warn: err,
      symlinkWarning: (link, to) => {
        const instead = `wherry exec -n ${JSON.stringify(namespace)} ${JSON.stringify(name)} -- tar cf - ${JSON.stringify(source.path)} | tar xf -`;
        return `warning: skipping symlink: ${JSON.stringify(link)} -> ${JSON.stringify(to)} (consider using "${instead}")\n`;
      },
    });
  } catch (error) {
    if (!(error instanceof TarError)) throw error;
    // If the archive is incomplete, the exit code of `tar` explains the reason.
    if ((await transfer.finish()) === 0) throw new CliError(error.message);
  }
  const code = await transfer.finish();
  if (code === 0) return;
  err(`command terminated with exit code ${code}\n`);
  throw new SilentExit(code);
}

const retryPauseMs = 200;

/** Download of a tar archive from a container. After a failure, it resumes at the position that was reached. */
class Transfer {
  #last: { readonly bytes: Readable; readonly ended: Promise<number> } | undefined;
  readonly #container: ContainerTarget;
  readonly #path: string;
  readonly #retries: number;
  readonly #out: (text: string) => void;

  constructor(container: ContainerTarget, path: string, retries: number, out: (text: string) => void) {
    this.#container = container;
    this.#path = path;
    this.#retries = retries;
    this.#out = out;
  }

  async *bytes(): AsyncGenerator<Buffer> {
    let received = 0;
    for (let tries = 0; ; ) {
      const { bytes, ended } = streamCommandOutput(
        this.#container,
        this.#command(received),
        forwardTo(this.#container.io.stdout),
      );
      this.#last = { bytes, ended };
      for await (const chunk of bytes as AsyncIterable<Buffer>) {
        received += chunk.length;
        yield chunk;
      }
      const failure = await ended.then(
        (code) => (code === 0 ? undefined : new SilentExit(code)),
        (error: unknown) => error,
      );
      if (failure === undefined || failure instanceof SilentExit) return;
      const { signal } = this.#container.io;
      if (signal.aborted || (this.#retries >= 0 && tries >= this.#retries)) throw failure;
      tries++;
      await sleep(retryPauseMs, undefined, { signal });
      this.#out(`Resuming copy at ${received} bytes, retry ${tries}/${this.#retries}\n`);
    }
  }

  /** Discards the data after the archive and returns the exit code of `tar`. */
  async finish(): Promise<number> {
    this.#last?.bytes.resume();
    return (await this.#last?.ended) ?? 0;
  }

  #command(from: number): string[] {
    if (this.#retries === 0) return ['tar', 'cf', '-', this.#path];
    return ['sh', '-c', `tar cf - ${shellWord(this.#path)} | tail -c+${from + 1}`];
  }
}
