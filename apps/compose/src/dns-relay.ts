import { createSocket, type Socket } from 'node:dgram';
import { serveLoadBalancerPool } from './load-balancer.ts';

const maxPending = 256;
const answerTimeoutMs = 5_000;

/**
 * Forwards DNS queries of pods to Docker's resolver. Docker provides it on 127.0.0.11 in the node's container, which
 * pods cannot reach, so the relay listens on the node's own address.
 */
export async function relayDns(address: string, port: number, upstream: string, signal: AbortSignal): Promise<void> {
  const server = createSocket('udp4');
  let pending = 0;
  server.on('message', (question, from) => {
    // Queries above the limit are dropped; DNS clients repeat them.
    if (pending >= maxPending) return;
    pending++;
    void forwardQuery(question, upstream)
      .then((answer) => answer && server.send(answer, from.port, from.address))
      .finally(() => pending--);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.bind(port, address, () => resolve());
  });
  await serveLoadBalancerPool({ host: address, port, backends: [{ host: upstream, port: 53 }] }, signal);
  server.close();
}

/**
 * Forwards a query and returns the answer. Returns undefined after an error or a timeout; the DNS client then repeats
 * the query. Each query has its own connected socket, so that the kernel drops packets from other senders.
 */
function forwardQuery(question: Buffer, upstream: string): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const socket: Socket = createSocket('udp4');
    const timer = setTimeout(() => finish(undefined), answerTimeoutMs);
    const finish = (answer: Buffer | undefined): void => {
      clearTimeout(timer);
      socket.close();
      resolve(answer);
    };
    socket.once('error', () => finish(undefined));
    socket.once('message', (answer) => finish(answer));
    socket.connect(53, upstream, () => socket.send(question));
  });
}
