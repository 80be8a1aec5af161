import { randomInt } from 'node:crypto';
import { connect, createServer } from 'node:net';
import type { Settings } from './options.ts';

const firstPort = 10_300;
const portCount = 9_000;
let nextPort = randomInt(portCount);

export function hasFixedWebhookPort({ command, env = {} }: Settings): boolean {
  return ![...command, ...Object.values(env)].some((text) => text.includes('{webhook-port}'));
}

/** Replaces the placeholders for ports in the command and the variables of one run. */
export async function assignPorts(
  settings: Settings,
): Promise<{ command: string[]; env: Record<string, string>; webhookPort: number }> {
  const webhookPort = hasFixedWebhookPort(settings) ? settings.webhookPort : await freePort();
  const fill = async (text: string): Promise<string> => {
    let filled = text.replaceAll('{webhook-port}', String(webhookPort));
    while (filled.includes('{port}')) filled = filled.replace('{port}', String(await freePort()));
    return filled;
  };
  const env: Record<string, string> = {};
  for (const [name, value] of Object.entries(settings.env ?? {})) env[name] = await fill(value);
  return { command: await Promise.all(settings.command.map(fill)), env, webhookPort };
}

export function isListening(port: number): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port, signal: AbortSignal.timeout(5_000) });
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true)).on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}

/** The kernel gives no port of this range to other sockets, so the port stays free while the operator restarts. */
async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = firstPort + (nextPort % portCount);
    nextPort++;
    if (await isFree(port)) return port;
  }
  throw new Error(`found no free port from ${firstPort} to ${firstPort + portCount - 1}`);
}

export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
