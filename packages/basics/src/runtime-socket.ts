import { connect } from 'node:net';

export type RuntimeProtocol = 'docker' | 'cri';

/**
 * Finds out which protocol the socket of a container runtime speaks: Docker's, over HTTP/1, or CRI, over gRPC. A gRPC
 * server answers the request with a binary frame.
 * @throws {Error} if the socket does not answer
 */
export function findRuntimeProtocol(endpoint: string, timeoutMs = 10_000): Promise<RuntimeProtocol> {
  const socket = connect(endpoint.replace(/^unix:\/\//, ''));
  return new Promise<RuntimeProtocol>((resolve, reject) => {
    socket.setTimeout(timeoutMs, () => reject(new Error(`no answer after ${timeoutMs / 1000} s`)));
    socket.on('error', reject).once('close', () => reject(new Error('the connection was closed without an answer')));
    socket.once('data', (data: Buffer) => resolve(data.toString('latin1', 0, 1) === 'H' ? 'docker' : 'cri'));
    // A gRPC server waits for more before it closes the connection, so its answer is not lost.
    socket.write('GET /_ping HTTP/1.0\r\n\r\n');
  }).finally(() => socket.destroy());
}
