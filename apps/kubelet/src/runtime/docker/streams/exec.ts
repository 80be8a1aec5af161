import type { Duplex, Writable } from 'node:stream';
import type Docker from 'dockerode';
import type { TerminalSize } from '@wherry/streaming';
import { engineMessage } from '../engine/engine-error.ts';
import { LogFrameSplitter } from './log-frames.ts';
import { exitStatus, failureStatus, successStatus } from '../../../server/session-status.ts';
import type { SessionStatus, RemoteSession, StreamOptions } from '../../../server/remote-session.ts';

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

/**
 * Runs a command in a container and connects its streams to the session. At the end, sends the exit status of the
 * command.
 */
export async function serveExec(
  docker: Docker,
  containerId: string,
  command: readonly string[],
  options: StreamOptions,
  session: RemoteSession,
): Promise<void> {
  let exec: Docker.Exec | undefined;
  const open = async (): Promise<Duplex> => {
    exec = await docker.getContainer(containerId).exec({
      Cmd: [...command],
      AttachStdin: options.input,
      AttachStdout: options.output,
      AttachStderr: options.error,
      Tty: options.tty,
      ...(options.tty ? { DetachKeys: execDetachKeys } : {}),
    });
    return exec.start({ hijack: true, stdin: options.input, Tty: options.tty });
  };
  const resize = async ({ width: w, height: h }: TerminalSize): Promise<unknown> => exec?.resize({ w, h });
  await connectStreams(open, resize, options.tty, session, async () => {
    const { ExitCode: exitCode } = (await exec?.inspect()) ?? {};
    return exitStatus(exitCode ?? 0);
  });
}

/** Connects the session to the running process of a container. */
export async function serveAttach(
  docker: Docker,
  containerId: string,
  tty: boolean,
  options: StreamOptions,
  session: RemoteSession,
): Promise<void> {
  const container = docker.getContainer(containerId);
  const open = (): Promise<Duplex> => openAttach(docker, containerId, options);
  const resize = ({ width: w, height: h }: TerminalSize): Promise<unknown> => container.resize({ w, h });
  // At the end of the client's input, Docker closes the input of a container with stdinOnce and without a terminal. For
  // other containers, it ends the session and leaves their input open, as upstream's runtimes do.
  await connectStreams(open, resize, tty, session, () => Promise.resolve(successStatus));
}

/**
 * Opens the streams of a container. dockerode's attach() is not used, because it cannot send `attachDetachKeys`, which
 * is not valid text.
 */
function openAttach(docker: Docker, containerId: string, options: StreamOptions): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const call = {
      path: `/containers/${containerId}/attach?detachKeys=${attachDetachKeys}&`,
      options: { stream: true, stdin: options.input, stdout: options.output, stderr: options.error },
      method: 'POST',
      isStream: true,
      hijack: true,
      openStdin: options.input,
      statusCodes: { 200: true, 101: true, 404: 'no such container', 500: 'server error' },
    };
    docker.modem.dial(call, (error: unknown, stream: unknown) => {
      if (error) reject(error as Error);
      else resolve(stream as Duplex);
    });
  });
}

async function connectStreams(
  open: () => Promise<Duplex>,
  resize: (size: TerminalSize) => Promise<unknown>,
  tty: boolean,
  session: RemoteSession,
  outcome: () => Promise<SessionStatus>,
): Promise<void> {
  let stream: Duplex | undefined;
  let size: TerminalSize | undefined;
  const applySize = (): void => {
    // Resizing fails if the process has ended in the meantime.
    if (stream !== undefined && size !== undefined) resize(size).catch(() => undefined);
  };
  session.onResize((next) => {
    size = next;
    applySize();
  });
  const disconnect = (): void => void stream?.destroy();
  session.disconnected.addEventListener('abort', disconnect, { once: true });
  try {
    stream = await open();
    // An error also ends the loop in forward(), which throws it.
    stream.on('error', () => undefined);
    if (session.disconnected.aborted) disconnect();
    applySize();
    session.stdin?.pipe(stream);
    await forward(stream, tty, session);
    await session.finish(await outcome());
  } catch (error) {
    await session.finish(failureStatus(engineMessage(error)));
  } finally {
    session.disconnected.removeEventListener('abort', disconnect);
    session.stdin?.destroy();
    stream?.destroy();
  }
}

async function forward(stream: Duplex, tty: boolean, session: RemoteSession): Promise<void> {
  const splitter = new LogFrameSplitter();
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    if (tty) await write(session.stdout, chunk);
    else for (const { stream: to, data } of splitter.push(chunk)) await write(session[to], data);
  }
}

/** Writes data. Resolves when the stream accepts more data or is closed. */
async function write(to: Writable | undefined, data: Buffer): Promise<void> {
  if (to === undefined || to.destroyed || to.write(data)) return;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      to.off('drain', done);
      to.off('close', done);
      resolve();
    };
    to.once('drain', done);
    to.once('close', done);
  });
}
