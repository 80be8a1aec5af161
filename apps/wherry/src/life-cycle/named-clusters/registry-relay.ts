import { spawn } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { requiredPorts } from '../../config/host.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { hasEnded, readFileIfExists } from '../../host/processes/proc.ts';
import { nodePidFile, readCluster } from './cluster-record.ts';

const intervalMs = 1_000;
const idleTimeoutMs = 300_000;
const maxConnections = 100;
/** A socket stays in the network in which it was made, also after its process has passed it on. */
const listenScript = `const server = net.createServer().listen(Number(process.argv[1]), '127.0.0.1', () =>
  process.send('', server, () => process.exit()))`;

type Log = (line: string) => void;

export function registryPortProblems(port: number): string[] {
  if (port < 0 || port > 65_535) return ['--registry-port must be from 1 to 65535, or 0 for none'];
  return requiredPorts('control-plane').includes(port)
    ? [`--registry-port: the nodes use the port ${port} themselves`]
    : [];
}

/** Lets the Docker engine of each running node reach `localhost:port` of this machine under the same name. Never ends. */
export async function relayRegistry(name: string, port: number, log: Log): Promise<void> {
  /** By the process ID of the engine, which changes when its node gets a new network. */
  const servers = new Map<number, Server>();
  for (;;) {
    let pauseMs = intervalMs;
    const fail = (error: unknown): void => {
      log(`the registry is not relayed to all nodes: ${(error as Error).message}`);
      pauseMs = 30 * intervalMs;
    };
    const engines = (await Promise.try(enginesOf, name).catch(fail)) ?? [...servers.keys()];
    for (const [engine, server] of servers) {
      if (engines.includes(engine)) continue;
      servers.delete(engine);
      server.close();
    }
    for (const engine of engines.filter((one) => !servers.has(one))) {
      const server = await listenBeside(engine, port).catch(fail);
      if (server === undefined) continue;
      server.maxConnections = maxConnections;
      server.on('error', fail);
      server.on('connection', (socket) => relay(socket, engine, port, log));
      servers.set(engine, server);
    }
    await sleep(pauseMs);
  }
}

function enginesOf(name: string): number[] {
  const nodes = readCluster(name)?.nodes ?? [];
  const readPid = (path: string): number => Number(readFileIfExists(path));
  return nodes
    .map(({ number }) => readPid(`/proc/${readPid(nodePidFile(name, number))}/root/run/docker.pid`))
    .filter((pid) => !hasEnded(pid));
}

function listenBeside(pid: number, port: number): Promise<Server> {
  const args = [`--target=${pid}`, '--net', process.execPath, '--eval', listenScript, String(port)];
  return new Promise((resolve, reject) => {
    spawn('nsenter', args, { stdio: ['ignore', 'ignore', 'ignore', 'ipc'], timeout: 60_000 })
      .once('message', (_, server) => resolve(server as Server))
      .once('error', reject)
      .once('close', () => reject(new Error(`the port ${port} cannot be opened on a node; a pod may use it`)));
  });
}

function relay(socket: Socket, engine: number, port: number, log: Log): void {
  // Pods with hostNetwork share the loopback device of their node.
  if (!isConnectionOf(engine, socket)) return void socket.destroy();
  socket.setTimeout(idleTimeoutMs, () => socket.destroy());
  pipeline(socket, connect({ host: 'localhost', port }), socket, (error) => {
    // The engine reports other errors with the pull.
    if (error?.code === 'ECONNREFUSED') log(`no registry answers on localhost:${port}`);
  });
}

/** Whether a process has the other end of a connection. /proc/net/tcp has addresses in hex, and inodes in column ten. */
function isConnectionOf(pid: number, { remoteAddress, remotePort = 0, localPort = 0 }: Socket): boolean {
  const hex = (port: number): string => `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = readFileIfExists(`/proc/${pid}/net/tcp`)?.split('\n');
  const connection = rows?.find((row) => row.includes(` ${hex(remotePort)} ${hex(localPort)} `));
  const inode = connection?.trim().split(/ +/)[9];
  const unlessGone = <T>(read: () => T) => unlessFailing(['ENOENT', 'ESRCH'], read);
  const isSocket = (fd: string): boolean =>
    unlessGone(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) === `socket:[${inode}]`;
  return remoteAddress === '127.0.0.1' && unlessGone(() => readdirSync(`/proc/${pid}/fd`))?.some(isSocket) === true;
}
