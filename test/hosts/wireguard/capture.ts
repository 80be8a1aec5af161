import { Daemon } from '../../harness/daemon.ts';
import type { Fabric } from '../../harness/network/fabric.ts';
import { newPath } from '../../harness/network/peer-client.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** Returns all packets that pass the switch during `work`, with their content, as tcpdump prints them. */
export async function capture(fabric: Fabric, work: () => Promise<unknown>): Promise<string> {
  const path = newPath('capture', 'txt');
  const command = ['tcpdump', '-i', 'br0', '-nlA', '-B', '32768', '-Z', 'root'];
  const tcpdump = new Daemon(path, [...fabric.enterSwitch, ...command]).start();
  try {
    await eventually('tcpdump listens', () => tcpdump.log().includes('listening on'));
    await work();
    // This packet shows that the capture is complete, and that it would contain plain text.
    await ok('bash', ['-c', `echo end-of-capture > /dev/udp/${fabric.gateway()}/9`]);
    await eventually('tcpdump has printed everything', () => tcpdump.log().includes('end-of-capture'));
    return tcpdump.log();
  } finally {
    await tcpdump.kill();
  }
}
