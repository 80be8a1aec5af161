import { connect } from 'node:net';

export type RuntimeProtocol = 'docker' | 'cri';

const ping = 'GET /_ping HTTP/1.0\r\n\r\n';
/** Both sides of HTTP/2 begin with a frame of the type SETTINGS. These bytes follow its length. */
const settingsFrame = '\x04\0\0\0\0\0';
const http2Greeting = `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0${settingsFrame}`;

/**
 * Finds out which protocol the socket of a container runtime speaks: Docker's, over HTTP/1, or CRI, over HTTP/2.
 * @throws {Error} if the socket does not answer, or has another protocol
 */
export async function findRuntimeProtocol(endpoint: string, timeoutMs = 10_000): Promise<RuntimeProtocol> {
  const answer = await firstAnswer(endpoint, ping, timeoutMs);
  if (/^HTTP\/.*\r\n(api-version:|\r\nOK$)/is.test(answer)) return 'docker';
  // CRI-O serves both versions of HTTP on its socket.
  const greeting = answer.startsWith('HTTP/') ? await firstAnswer(endpoint, http2Greeting, timeoutMs) : answer;
  if (greeting.startsWith(settingsFrame, 3)) return 'cri';
  if (answer === '') throw new Error('the connection was closed without an answer');
  const shown = JSON.stringify(answer.slice(0, 60).split(/\r?\n/)[0]);
  throw new Error(`the socket belongs neither to Docker nor to a CRI runtime; its answer begins with ${shown}`);
}

function firstAnswer(endpoint: string, request: string, timeoutMs: number): Promise<string> {
  const socket = connect(endpoint.replace(/^unix:\/\//, '')).setEncoding('latin1');
  return new Promise<string>((resolve, reject) => {
    socket.setTimeout(timeoutMs, () => reject(new Error(`no answer after ${timeoutMs / 1000} s`)));
    socket.on('error', reject).once('close', () => resolve(''));
    // A gRPC server waits for more than the ping before it closes the connection, so its answer is not lost.
    socket.once('data', resolve).write(request);
  }).finally(() => socket.destroy());
}
