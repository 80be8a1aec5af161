import type { Duplex } from 'node:stream';
import { poll } from '@wherry/basics';
import type Docker from 'dockerode';
import type { StreamOptions, ClientStreams } from '../../container-runtime.ts';
import { RuntimeUnavailableError } from '../../runtime-error.ts';
import { writeToClient } from '../../write-to-client.ts';
import { openStream } from '../engine/docker-client.ts';
import { LogFrameSplitter } from './log-frames.ts';

/**
 * Key sequence that disconnects a terminal session from the container. Docker cannot disable this feature, so the
 * kubelet sets a sequence that hardly any program uses. Docker's default, Ctrl-P Ctrl-Q, would disturb many programs,
 * because Docker holds back each Ctrl-P until the next key.
 */
const execDetachKeys = 'ctrl-^,ctrl-@,ctrl-_,ctrl-^,ctrl-@,ctrl-_,ctrl-^,ctrl-@';
/**
 * Key that disconnects an attach session from the container, in URL encoding. It is the byte 0xFF, which never occurs
 * in UTF-8 text, so no input can disconnect the session.
 */
const attachDetachKeys = '%FF';
const exitCodeWaitMs = 10_000;

export async function execWithStreams(
  container: Docker.Container,
  command: readonly string[],
  { input, error, tty }: StreamOptions,
  client: ClientStreams,
): Promise<number> {
  const exec = await container.exec({
    Cmd: [...command],
    AttachStdin: input,
    // Without an output stream, Docker would not wait for the command.
    AttachStdout: true,
    AttachStderr: error,
    Tty: tty,
    ...(tty ? { DetachKeys: execDetachKeys } : {}),
  });
  const stream = await exec.start({ hijack: true, stdin: input, Tty: tty });
  // At the end of a terminal's input, Docker would end the session while the command runs.
  client.stdin?.pipe(stream, { end: !tty });
  await connectStreams(stream, exec, tty, client);
  // Docker can end the stream before it has recorded the exit code.
  const readExitCode = async () => (await exec.inspect()).ExitCode ?? undefined;
  const exitCode = await poll(readExitCode, {
    timeoutMs: client.disconnected.aborted ? 0 : exitCodeWaitMs,
    intervalMs: 100,
  });
  if (exitCode === undefined) throw new RuntimeUnavailableError('the connection to Docker ended before the command');
  return exitCode;
}

/** dockerode's attach() is not used, because it cannot send `attachDetachKeys`, which is not valid text. */
export async function attach(docker: Docker, id: string, options: StreamOptions, client: ClientStreams): Promise<void> {
  const stream = await openStream<Duplex>(docker, {
    path: `/containers/${id}/attach?detachKeys=${attachDetachKeys}&`,
    options: { stream: true, stdin: options.input, stdout: options.output, stderr: options.error },
    method: 'POST',
    hijack: true,
    openStdin: options.input,
  });
  // At the end of the client's input, Docker closes the input of a container with stdinOnce and without a terminal. For
  // other containers, it ends the session and leaves their input open, as upstream's runtimes do.
  client.stdin?.pipe(stream);
  await connectStreams(stream, docker.getContainer(id), options.tty, client);
}

async function connectStreams(
  stream: Duplex,
  terminal: Docker.Exec | Docker.Container,
  tty: boolean,
  client: ClientStreams,
): Promise<void> {
  // An error also ends the loop in forward(), which throws it.
  stream.on('error', () => undefined);
  // Resizing fails if the process has ended in the meantime.
  client.onResize(({ width: w, height: h }) => void terminal.resize({ w, h }).catch(() => undefined));
  const disconnect = (): void => void stream.destroy();
  client.disconnected.addEventListener('abort', disconnect, { once: true });
  try {
    if (client.disconnected.aborted) disconnect();
    await forward(stream, tty, client);
  } finally {
    client.disconnected.removeEventListener('abort', disconnect);
    stream.destroy();
  }
}

async function forward(stream: Duplex, tty: boolean, client: ClientStreams): Promise<void> {
  const splitter = new LogFrameSplitter();
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    if (tty) await writeToClient(client.stdout, chunk);
    else for (const { stream: to, data } of splitter.push(chunk)) await writeToClient(client[to], data);
  }
}
