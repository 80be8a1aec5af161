import { Options } from '../commands/arguments.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { chunks } from '../kernel/open-files.ts';
import { Condition, type Socket, untilAborted } from '../kernel/streams.ts';
import type { Task } from '../kernel/task.ts';
import { connect, joinHostPort, listen, parsePort, unreachable } from './connections.ts';
import { requireHost } from './dns.ts';

export async function nc(task: Task): Promise<number> {
  const options = new Options(task, 'z v n l w= p=');
  const timeoutMs = options.durationMs('w') || Infinity;
  if (options.has('l')) return relay(task, await acceptOne(task, options, timeoutMs), timeoutMs);
  if (options.has('p')) throw new NotSimulated('the option -p of nc without -l');
  const [host = '', portText = ''] = options.expect(2, 2);
  const port = parsePort(portText);
  const address = await requireHost(task, host);
  const socket = await connect(task, address, port, timeoutMs);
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

export async function ping(task: Task): Promise<number> {
  const options = new Options(task, 'q c= i= w= W=');
  const [host = ''] = options.expect(1, 1);
  const count = options.count('c', 0) || Infinity;
  const address = await requireHost(task, host);
  await task.print(`PING ${host} (${address}): 56 data bytes\n`);
  let sent = 0;
  let received = 0;
  const sendAll = async (signal: AbortSignal) => {
    while (sent < count) {
      if (sent > 0) await task.withTimeout(options.durationMs('i') ?? 1000, untilAborted, signal);
      await task.work();
      const result = task.system.network.ping(address);
      if (result === 'outside') throw new CommandError(`sendto: ${unreachable(task, address)}`);
      const reply = `64 bytes from ${address}: seq=${sent++} ttl=64 time=0.000 ms\n`;
      if (result === 'answered' && ++received && !options.has('q')) await task.print(reply);
    }
    if (received === 0) await task.withTimeout(options.durationMs('W') ?? 10_000, untilAborted, signal);
  };
  const interrupted = new Promise<void>((resolve) => task.onSignal('INT', resolve));
  await task.withTimeout(options.durationMs('w') || Infinity, (signal) => Promise.race([sendAll(signal), interrupted]));
  const loss = `${Math.floor((100 * (sent - received)) / (sent || 1))}% packet loss`;
  await task.print(
    `\n--- ${host} ping statistics ---\n${sent} packets transmitted, ${received} packets received, ${loss}\n`,
  );
  if (received > 0) await task.print('round-trip min/avg/max = 0.000/0.000/0.000 ms\n');
  return received > 0 ? 0 : 1;
}

async function acceptOne(task: Task, options: Options, timeoutMs: number): Promise<Socket> {
  const operandCount = options.has('p') ? 0 : 1;
  const port = parsePort(options.expect(operandCount, operandCount)[0] ?? options.get('p')!);
  const connected = new Condition();
  let accepted: Socket | undefined;
  const close = listen(task, '', port, (socket) => {
    close();
    task.onEnd(() => socket.close());
    accepted = socket;
    connected.notify();
  });
  if (options.has('v')) await task.printError(`listening on [::]:${port} ...\n`);
  if (!accepted) await task.withTimeout(timeoutMs, (signal) => connected.wait(signal));
  if (!accepted) throw new CommandError('timed out');
  return accepted;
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
    const result = await task.withTimeout(timeoutMs, async (signal) => ({ bytes: await socket.read(signal) }));
    if (result === 'timeout' || result.bytes === undefined) break;
    await task.print(result.bytes);
  }
  // A real network is slower than a pipe, so `echo hello | nc -l` also answers a client that sends nothing.
  await task.withTimeout(100, (signal) => Promise.race([sent, untilAborted(signal)]));
  return 0;
}
