import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';

/** Idle connections are closed soon, because a server or a firewall may drop them without notice. */
const idleTimeoutMs = 4_000;
const maxIdleConnectionsPerServer = 25;

/** The agent shares a connection only between requests with the same address, server name and CA bundle. */
let agent: Agent | undefined;

/**
 * Sends a request to a webhook, on an idle connection if there is one: a TLS handshake costs more than most reviews.
 * The server may have just closed that connection. The request is then repeated once, on a new one.
 */
export async function sendRequest(url: URL, options: RequestOptions, body: string): Promise<IncomingMessage> {
  const { connectVerified } = await import('@wherry/pki/verify');
  if (agent === undefined) {
    agent = new Agent({ keepAlive: true, timeout: idleTimeoutMs, maxFreeSockets: maxIdleConnectionsPerServer });
    agent.createConnection = connectVerified;
  }
  const first = request(url, { ...options, agent });
  try {
    return await send(first, body);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const wasClosed = code === 'ECONNRESET' || code === 'EPIPE';
    if (!first.reusedSocket || !wasClosed) throw error;
    return send(request(url, { ...options, createConnection: connectVerified, defaultPort: 443 }), body);
  }
}

function send(outgoing: ClientRequest, body: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => outgoing.on('response', resolve).on('error', reject).end(body));
}
