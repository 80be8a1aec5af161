import type { Socket } from 'node:net';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { shortenText } from '@wherry/apimachinery';
import { GrpcError, GrpcServer } from '@wherry/grpc';
import { deviceRegistrationService } from '@wherry/grpc/kubelet-plugins/devices';
import type { Logger } from '../../logger.ts';
import type { Plugin } from '../plugin-handler.ts';
import { replaceHeaders } from './fixed-headers.ts';

const requestHeaders = {
  ':method': 'POST',
  ':scheme': 'http',
  ':path': `/${deviceRegistrationService.name}/Register`,
  ':authority': 'localhost',
  'content-type': 'application/grpc',
  te: 'trailers',
};

/** Serves the registration of the device plugins in a directory. Returns the function that takes a connection. */
export function serveRegistration(
  dir: string,
  register: (plugin: Plugin) => Promise<void>,
  log: Logger,
  signal: AbortSignal,
): (socket: Socket) => void {
  const server = new GrpcServer().add(deviceRegistrationService, {
    async Register({ version, endpoint, resourceName }) {
      const path = join(dir, endpoint);
      try {
        if (!path.startsWith(join(dir, '/'))) throw new Error(`the endpoint must be a socket in ${dir}`);
        await register({ name: resourceName, endpoint: path, supportedVersions: [version] });
      } catch (error) {
        const reason = shortenText((error as Error).message, 2048);
        log.warn({ plugin: shortenText(resourceName, 320), reason }, 'plugin not registered');
        throw new GrpcError('Unknown', reason);
      }
      log.info({ plugin: resourceName, path }, 'plugin registered');
      return {};
    },
  });
  signal.addEventListener('abort', () => server[Symbol.dispose](), { once: true });
  return (socket) => server.accept(withFixedHeaders(socket) as Socket);
}

function withFixedHeaders(socket: Socket): Duplex {
  const filter = replaceHeaders(requestHeaders);
  const filtered = new Duplex({
    read: () => void socket.resume(),
    write: (chunk: Buffer, _, done) => void socket.write(chunk, done),
    final: (done) => void socket.end(done),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket.on('data', (chunk: Buffer) => filtered.push(filter(chunk)) || socket.pause());
  socket.once('close', () => filtered.destroy());
  return filtered;
}
