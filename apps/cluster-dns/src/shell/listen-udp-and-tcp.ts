import type { Resolver } from './resolver.ts';
import { listenTcp } from './tcp-server.ts';
import { listenUdp, type DnsServer, type ListenOptions } from './udp-server.ts';

/** Maximum number of attempts to find a port that is free for both protocols, if `port` is 0. */
const maxAttempts = 20;

/** Serves DNS over UDP and TCP on the same port. @throws {Error} if the port is in use */
export async function listenUdpAndTcp(
  resolver: Pick<Resolver, 'answer'>,
  options: ListenOptions,
  listen: { udp: typeof listenUdp; tcp: typeof listenTcp } = { udp: listenUdp, tcp: listenTcp },
): Promise<DnsServer> {
  for (let attempt = 1; ; attempt++) {
    const udp = await listen.udp(resolver, options);
    try {
      const tcp = await listen.tcp(resolver, { ...options, port: udp.port });
      return {
        port: udp.port,
        [Symbol.asyncDispose]: async () => {
          await Promise.all([udp[Symbol.asyncDispose](), tcp[Symbol.asyncDispose]()]);
        },
      };
    } catch (error) {
      await udp[Symbol.asyncDispose]();
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
      if (!isTaken || options.port !== 0 || attempt === maxAttempts) throw error;
    }
  }
}
