import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import { withLengthPrefix } from '../core/encode.ts';
import type { UpstreamServer } from '../core/upstreams.ts';

/**
 * A function that parses a received message. It returns undefined for a message that does not belong to the query,
 * which is then ignored.
 */
export type ParseResponse<T> = (message: Buffer) => T | undefined;

const maxMessage = 65_535;

/**
 * Sends a query over UDP and waits for the response. Each query has its own connected socket, which protects against
 * forged responses: the port is random, and the kernel drops messages from other hosts.
 * @throws {Error} after `timeoutMs`, or if the port is closed
 */
export async function exchangeUdp<T>(
  to: UpstreamServer,
  query: Buffer,
  parse: ParseResponse<T>,
  timeoutMs: number,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  await using socket = createSocket(isIPv6(to.host) ? 'udp6' : 'udp4');
  using _timer = setTimeout(() => reject(new Error(`${to.host} did not answer within ${timeoutMs} ms`)), timeoutMs);
  socket.on('error', reject);
  socket.on('message', (message) => {
    const answer = parse(message);
    if (answer !== undefined) resolve(answer);
  });
  socket.once('connect', () => socket.send(query, (error) => error && reject(error)));
  socket.connect(to.port, to.host);
  return await promise;
}

/**
 * Sends a query over TCP and waits for the response. @throws {Error} after `timeoutMs`, or if the connection is closed
 */
export async function exchangeTcp<T>(
  to: UpstreamServer,
  query: Buffer,
  parse: ParseResponse<T>,
  timeoutMs: number,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const socket = connect({ host: to.host, port: to.port, noDelay: true });
  using _timer = setTimeout(() => reject(new Error(`${to.host} did not answer within ${timeoutMs} ms`)), timeoutMs);
  let received = Buffer.alloc(0);
  socket.on('error', reject);
  socket.on('close', () => reject(new Error(`${to.host} closed the connection`)));
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, chunk]);
    const length = received.length < 2 ? maxMessage : received.readUInt16BE(0);
    if (received.length < length + 2) return;
    const answer = parse(received.subarray(2, length + 2));
    if (answer === undefined) reject(new Error(`${to.host} sent an invalid response`));
    else resolve(answer);
  });
  socket.write(withLengthPrefix(query));
  return await promise.finally(() => socket.destroy());
}
