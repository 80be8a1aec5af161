import { joinHostPort } from '@wherry/basics/ip';
import { Options } from '../commands/options.ts';
import { Condition, untilAborted } from '../kernel/condition.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { chunks } from '../kernel/reading.ts';
import type { Socket } from '../kernel/streams.ts';
import type { Task } from '../kernel/task.ts';
import { connect, listen, parsePort } from './connections.ts';
import { requireHost } from './resolver.ts';

/** The time that is left for sending after the other end has finished. */
const lingerMs = 100;

/**
 * Connects the input and the output to a TCP connection.
 *
 *     nc [-v] [-w SECONDS] [-z] HOST PORT    connects; with -z only to see whether the port is open
 *     nc [-v] [-w SECONDS] -l [-p] PORT      waits for one connection
 */
export async function nc(task: Task): Promise<number> {
  const options = new Options(task, 'z v n l w= p=');
  const timeoutMs = options.durationMs('w') || Infinity;
  if (options.has('l')) return relay(task, await acceptOne(task, options, timeoutMs), timeoutMs);
  if (options.has('p')) throw new NotSimulated('the option -p of nc without -l');
  const [host, portText] = options.expect(2, 2);
  const port = parsePort(portText);
  const resolved = await requireHost(task, host);
  const { address } = resolved;
  const socket = await connect(task, resolved, port, timeoutMs);
  const peer = `${host} (${joinHostPort(address, port)})`;
  if (typeof socket === 'string') {
    if (options.has('v')) throw new CommandError(`${peer}: ${socket}`);
    if (options.has('z')) return 1;
    const hasTimedOut = socket === 'Connection timed out' && options.has('w');
    throw new CommandError(hasTimedOut ? 'timed out' : `can't connect to remote host (${address}): ${socket}`);
  }
  task.onEnd(() => socket.close());
  if (options.has('v')) await task.printError(`${peer} open\n`);
  return options.has('z') ? 0 : relay(task, socket, timeoutMs);
}

/** Listens until the first connection arrives. */
async function acceptOne(task: Task, options: Options, timeoutMs: number): Promise<Socket> {
  const port = parsePort(listeningPort(options));
  const connected = new Condition();
  let accepted: Socket | undefined;
  const close = listen(task, '', port, (socket) => {
    close();
    task.onEnd(() => socket.close());
    accepted = socket;
    connected.notify();
  });
  if (options.has('v')) await task.printError(`listening on [::]:${port} ...\n`);
  // A client may have connected while the message was printed.
  if (!accepted) await task.withTimeout(timeoutMs, (signal) => connected.wait(signal));
  if (!accepted) throw new CommandError('timed out');
  return accepted;
}

function listeningPort(options: Options): string {
  const port = options.get('p');
  if (port === undefined) return options.expect(1, 1)[0];
  options.expect(0, 0);
  return port;
}

/** Copies in both directions until the other end closes the connection, or is silent for the given time. */
async function relay(task: Task, socket: Socket, timeoutMs: number): Promise<number> {
  const send = async () => {
    const output = { write: socket.write.bind(socket) };
    for await (const bytes of chunks(task, task.file(0))) await task.write(output, bytes);
    socket.end();
  };
  // After a failed write, the answer of the other end is still of interest.
  const sent = send().catch(() => socket.end());
  for (;;) {
    // The object keeps the received text "timeout" apart from a real timeout.
    const result = await task.withTimeout(timeoutMs, async (signal) => ({ bytes: await socket.read(signal) }));
    if (result === 'timeout' || result.bytes === undefined) break;
    await task.print(result.bytes);
  }
  // A real network is slower than a pipe, so `echo hello | nc -l` also answers a client that sends nothing.
  await task.withTimeout(lingerMs, (signal) => Promise.race([sent, untilAborted(signal)]));
  return 0;
}
