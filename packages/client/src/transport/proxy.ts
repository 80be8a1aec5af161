import { once } from 'node:events';
import type { Agent, AgentOptions, IncomingMessage } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { callbackify } from 'node:util';
import type { TlsIdentity } from '../client-config.ts';
import { endpointOf, handshake } from './handshake.ts';
import { ConnectionError, toConnectionError } from './transport.ts';

// A static import of node:http also loads Node's WebSocket client, which takes 13 MB and 28 ms.
const { Agent: HttpAgent, request: httpRequest } = process.getBuiltinModule('node:http');

const agentTimeoutMs = 30_000;

/**
 * Opens a connection to a server through a proxy, with HTTP CONNECT or SOCKS5. The proxy resolves the server's name.
 * @throws {ConnectionError} whose message never contains the proxy's password
 */
export async function openTunnel(proxy: URL, server: URL, tls: TlsIdentity, timeoutMs: number): Promise<Socket> {
  try {
    if (proxy.protocol !== 'socks5:') return await openHttpTunnel(proxy, server, tls, timeoutMs);
    const { openSocksTunnel } = await import('./socks-tunnel.ts');
    return await openSocksTunnel(proxy, server, timeoutMs);
  } catch (error) {
    const { message, code } = toConnectionError(proxy.host, error, false);
    // With this code, callers would report that the port of the apiserver is closed.
    const options = { code: code === 'ECONNREFUSED' ? undefined : code, sent: false };
    throw new ConnectionError(server.origin, `${server.origin}: proxyconnect ${message}`, options);
  }
}

/** Returns an agent for HTTP/1.1 whose connections to a server go through a proxy. */
export function createProxyAgent(proxy: URL, server: URL, tls: TlsIdentity, options: AgentOptions = {}): Agent {
  const isSecure = server.protocol === 'https:';
  const open = async (): Promise<Socket> => {
    const tunnel = await openTunnel(proxy, server, tls, agentTimeoutMs);
    return isSecure ? handshake(server, tls, { timeoutMs: agentTimeoutMs, protocols: ['http/1.1'], tunnel }) : tunnel;
  };
  const agent = isSecure ? new HttpsAgent(options) : new HttpAgent(options);
  agent.createConnection = (_options, callback) => {
    callbackify(open)(callback!);
    return undefined;
  };
  return agent;
}

async function openHttpTunnel(proxy: URL, server: URL, tls: TlsIdentity, timeoutMs: number): Promise<Socket> {
  // As in kubectl, the certificate authorities of the cluster also verify the proxy.
  const { servername: _, ...trust } = tls;
  const socket =
    proxy.protocol === 'https:'
      ? await handshake(proxy, trust, { timeoutMs, protocols: ['http/1.1'] })
      : connectTcp({ ...endpointOf(proxy), noDelay: true });
  const target = `${server.hostname}:${endpointOf(server).port}`;
  const credentials = Buffer.from(unescape(`${proxy.username}:${proxy.password}`)).toString('base64');
  const request = httpRequest({
    method: 'CONNECT',
    path: target,
    headers: {
      host: target,
      connection: 'keep-alive',
      ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${credentials}` }),
    },
    createConnection: () => socket,
  });
  const timer = setTimeout(() => request.destroy(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
  try {
    const [{ statusCode, statusMessage }] = (await once(request.end(), 'connect')) as [IncomingMessage];
    if (statusCode === 200) return socket;
    socket.destroy();
    throw new Error(`${statusCode} ${statusMessage}`);
  } finally {
    clearTimeout(timer);
  }
}
