import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { familyOf, runProgram } from '@wherry/basics';

const timeoutMs = 4_000;
/** The headers of IP and of TCP with timestamps, by IP family. */
const headerBytes = { 4: 52, 6: 72 } as const;
/** The smallest MTU of IPv6. Nearly every path carries it, also in a tunnel. */
const safeMtu = 1_280;
const smallerMtus = [1_500, 1_400, safeMtu, 1_200, 1_000, 576];

/** The HTTPS port of another node's kubelet, and the address of this node's bridge. */
export interface PodPath {
  readonly host: string;
  readonly port: number;
  readonly localAddress: string;
}

/** Returns the MTU of the interface that has an address. Unlike Node, `ip` also lists a bridge whose last pod has left. */
export async function readMtu(address: string): Promise<number | undefined> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  const output = await runProgram('ip', ['-json', 'address', 'show', 'to', address], { timeoutMs: 10_000, env });
  return (JSON.parse(output) as { mtu?: number }[]).find((link) => link.mtu !== undefined)?.mtu;
}

/**
 * Returns `mtu` if packets of that size pass, and otherwise a smaller size. Returns undefined if the kubelet does not
 * react to small packets either. The probes use TCP, because hosts filter ICMP and limit its rate.
 * @param isTunnel whether the hosts' own packets have the MTU of pods, so that the way back can be tried too
 */
export async function findPathMtu(path: PodPath, mtu: number, isTunnel: boolean): Promise<number | undefined> {
  const tryFullSize = async () => {
    const wayOut = sendPacket(path, mtu);
    const wayBack = isTunnel ? receiveLargePacket(path) : Promise.resolve(true);
    const [isSent, isReceived] = await Promise.all([wayOut, wayBack]);
    return { isSent, isReceived };
  };
  const first = await tryFullSize();
  if (first.isSent && first.isReceived) return mtu;
  const sizes = smallerMtus.filter((size) => size < mtu);
  // The full size is tried again beside the others, because the kubelet may only have been busy.
  const [{ isSent, isReceived }, ...passed] = await Promise.all([
    tryFullSize(),
    ...sizes.map((size) => sendPacket(path, size)),
  ]);
  if (isSent && isReceived) return mtu;
  // Only the other host can measure the way back.
  if (isSent) return sizes.find((size) => size <= safeMtu);
  return sizes.find((_, index) => passed[index]);
}

/** The kubelet closes the connection when the packet arrives, because its content is not TLS. */
function sendPacket(path: PodPath, size: number): Promise<boolean> {
  const socket = connect(path);
  socket.write(Buffer.alloc(size - headerBytes[familyOf(path.host)]));
  return waitForReaction(socket);
}

/** The server's part of a TLS handshake has more than 1,500 bytes. No data follows, so any certificate will do. */
function receiveLargePacket(path: PodPath): Promise<boolean> {
  return waitForReaction(connectTls({ ...path, rejectUnauthorized: false }));
}

async function waitForReaction(socket: Socket): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(resolve, timeoutMs, false);
  for (const event of ['secureConnect', 'data', 'end']) socket.once(event, () => resolve(true));
  // A reset or an alert is a reaction too.
  socket.on('error', ({ syscall }: NodeJS.ErrnoException) => resolve(syscall !== 'connect' && syscall !== 'bind'));
  const hasReacted = await promise;
  clearTimeout(timer);
  socket.destroy();
  return hasReacted;
}
