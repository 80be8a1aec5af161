import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';

const fakeDaemon = fileURLToPath(new URL('testing/fake-daemon.ts', import.meta.url));
/** Stands for systemd: it binds the socket and prints each message. Node has no datagram sockets of this kind. */
const mockProgram = `use Socket; $| = 1;
socket(S, PF_UNIX, SOCK_DGRAM, 0) or die $!;
bind(S, sockaddr_un($ARGV[0])) or die $!;
print "bound\\n";
while (defined recv(S, $_, 4096, 0)) { tr/\\n/ /; print "$_\\n" }`;

let folder: string;
let stop: (() => void)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-notify-'));
});
afterEach(() => {
  for (const end of stop) end();
  stop = [];
  rmSync(folder, { recursive: true });
});

test('notifies systemd again and again, with a long limit only while it loads or is debugged', async () => {
  const socket = join(folder, 'notify');
  const mock = spawn('perl', ['-e', mockProgram, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
  stop.push(() => mock.kill('SIGKILL'));
  const lines = createInterface({ input: mock.stdout })[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('bound');

  const env = { ...process.env, NOTIFY_SOCKET: socket, WATCHDOG_USEC: '300000' };
  const daemon = spawn(process.execPath, ['--inspect-port=127.0.0.1:0', fakeDaemon], { env, stdio: 'ignore' });
  stop.push(() => daemon.kill('SIGKILL'));
  const nextLimit = async (): Promise<number> => {
    for (;;) {
      const [, limitUs] = /WATCHDOG=1 WATCHDOG_USEC=(\d+)/.exec(String((await lines.next()).value)) ?? [];
      if (limitUs !== undefined) return Number(limitUs);
    }
  };
  expect([await nextLimit(), await nextLimit(), await nextLimit()]).toEqual([1_800e6, 1_800e6, 1_800e6]);
  daemon.kill('SIGHUP');
  await eventually(async () => expect(await nextLimit()).toBe(200_000));
  daemon.kill('SIGUSR1');
  await eventually(async () => expect(await nextLimit()).toBe(1_800e6));
});
