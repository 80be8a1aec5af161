import { spawn } from 'node:child_process';
import { runProgram } from '@wherry/basics';
import type { Logger } from './logger.ts';

const timeoutMs = 10_000;
/** Sends each line of its input as a datagram. The numbers replace the module Socket, which would need more memory. */
const relayProgram = String.raw`
my ($AF_UNIX, $SOCK_DGRAM) = (1, 2);
my $address = pack('S', $AF_UNIX) . ($ENV{NOTIFY_SOCKET} =~ s/^@/\0/r);
socket(my $socket, $AF_UNIX, $SOCK_DGRAM, 0) or die $!;
while (my $line = <STDIN>) {
  send($socket, $line =~ tr/ /\n/r, 0, $address) or die $!;
}`;

/**
 * Returns a function that sends assignments such as `WATCHDOG=1` to systemd. Node cannot send datagrams to Unix sockets,
 * so a small Perl process does, which ends with this one. Without it, each call starts systemd-notify, at 12 ms of CPU.
 */
export function startSystemdNotifier(log: Logger): (assignments: readonly string[]) => void {
  let latest: readonly string[] = [];
  let hasRelay = true;
  const runNotify = (): void => {
    runProgram('systemd-notify', latest, { timeoutMs }).catch((error: unknown) => {
      log.warn({ err: error }, 'cannot notify the watchdog of systemd');
    });
  };
  const fallBack = (): void => {
    if (!hasRelay) return;
    hasRelay = false;
    // The latest message may not have been sent.
    if (latest.length > 0) runNotify();
  };
  const env = { PATH: process.env['PATH'], NOTIFY_SOCKET: process.env['NOTIFY_SOCKET'] };
  const relay = spawn('perl', ['-e', relayProgram], { env, stdio: ['pipe', 'ignore', 'inherit'] });
  relay.on('error', fallBack).on('exit', fallBack).unref();
  relay.stdin.on('error', fallBack);
  return (assignments) => {
    latest = assignments;
    if (hasRelay) relay.stdin.write(`${assignments.join(' ')}\n`);
    else runNotify();
  };
}
