import type { TLSSocket } from 'node:tls';
import { connectionOf } from '@wherry/client/authenticators';

const checkIntervalMs = 1_000;
const timeErrors = ['CERT_NOT_YET_VALID', 'CERT_HAS_EXPIRED'];

/**
 * Closes a connection when its rejected client certificate becomes valid, so that the client connects again. TLS
 * verifies a certificate only once. After a boot with a wrong clock, the client would otherwise get 401 forever.
 */
export function closeWhenCertificateBecomesValid(socket: TLSSocket): void {
  if (!timeErrors.includes(String(socket.authorizationError))) return;
  const { certificate } = connectionOf(socket);
  if (certificate === undefined) return;
  const timer = setInterval(() => {
    const nowMs = Date.now();
    if (certificate.notBefore <= nowMs && nowMs < certificate.notAfter) socket.destroy();
  }, checkIntervalMs).unref();
  socket.once('close', () => clearInterval(timer));
}
