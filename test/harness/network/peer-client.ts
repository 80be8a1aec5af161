import { rmSync } from 'node:fs';
import { Agent as HttpAgent, type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { joinHostPort } from '@wherry/basics';
import { Daemon } from '../daemon.ts';
import { eventually, waitMs } from '../wait.ts';
import type { Order, Outcome, Protocol } from './peer.ts';

export const peer: string = join(import.meta.dirname, 'peer.ts');
/** The port on which a pod accepts orders and answers HTTP requests. */
export const controlPort = 8080;
const podTimeoutMs = 60_000;
const patienceMs = 10_000;
const connections = new HttpAgent({ keepAlive: true });
let pathCount = 0;

/** The client of peer.ts, which runs on a host or in a pod. */
export class Peer {
  readonly name: string;
  /** Executes all orders at the same time. */
  readonly do: (orders: readonly Order[]) => Promise<Outcome[]>;

  constructor(name: string, carryOut: Peer['do']) {
    this.name = name;
    this.do = carryOut;
  }

  /** Executes one order. Rejects with the code of the error, or with 'timeout'. */
  async one(order: Order): Promise<string> {
    const [outcome] = await this.do([order]);
    if (outcome === undefined || 'error' in outcome)
      throw new Error(`${this.name}, ${Object.values(order).join(' ')}: ${outcome?.error}`);
    return outcome.reply;
  }

  serve(protocol: Protocol, port: number, name = this.name): Promise<string> {
    return this.one({ do: 'serve', protocol, port, name });
  }

  /** Connects to a server. Returns "<name of the server> <client address that it saw>". */
  ask(protocol: Protocol, host: string, port: number, timeoutMs = patienceMs): Promise<string> {
    return this.one({ do: 'ask', protocol, host, port, timeoutMs });
  }

  /** Returns the name of the `lasting` server at the other end of a connection. The first call with a name opens it. */
  talk(name: string, host: string, port: number): Promise<string> {
    return this.one({ do: 'talk', name, host, port, timeoutMs: waitMs });
  }

  /** Sends an HTTP request. Returns "<status> <body>". */
  http(url: string, timeoutMs = patienceMs): Promise<string> {
    return this.one({ do: 'http', url, timeoutMs });
  }

  /** Returns the agent in a pod. Orders are sent from the node of the pod, which no policy can block. */
  pod(name: string, address: string): Peer {
    return new Peer(name, async (orders) => {
      const url = `http://${joinHostPort(address, controlPort)}/do`;
      const body = JSON.stringify(orders);
      const answer = await this.one({ do: 'http', url, method: 'POST', body, timeoutMs: podTimeoutMs });
      if (!answer.startsWith('200 ')) throw new Error(`${name}: ${answer}`);
      return JSON.parse(answer.slice(4)) as Outcome[];
    });
  }
}

/** An agent on a host, until it is disposed or the host is rebooted. */
export class Agent extends Peer implements AsyncDisposable {
  readonly #daemon: Daemon;
  readonly #socket: string;

  protected constructor(name: string, enter: readonly string[], socket: string, env: NodeJS.ProcessEnv = {}) {
    super(name, (orders) => post(socket, orders) as Promise<Outcome[]>);
    this.#socket = socket;
    rmSync(socket, { force: true });
    const command = [...enter, process.execPath, peer, socket];
    this.#daemon = new Daemon(newPath(`agent-${name}`, 'log'), command, { NAME: name, ...env }).start();
  }

  static on(host: { name: string; home: string; enter: readonly string[] }): Promise<Agent> {
    return new Agent(host.name, host.enter, join(host.home, '..', `agent-${process.pid}.sock`)).started();
  }

  get pid(): number {
    return this.#daemon.pid;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#socket, { force: true });
  }

  protected async started(): Promise<this> {
    await eventually(`the agent on ${this.name} answers`, () => this.do([]));
    return this;
  }
}

/** Returns an unused path in the /tmp of the sandbox, where the runner looks for logs. */
export function newPath(name: string, extension: string): string {
  return `/tmp/${name}-${process.pid}-${++pathCount}.${extension}`;
}

/** Exchanges JSON with a server at a Unix socket, which all network namespaces can use. */
export async function post(socketPath: string, body: unknown): Promise<unknown> {
  const options = { socketPath, path: '/do', method: 'POST', agent: connections, timeout: waitMs + podTimeoutMs };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const asked = request(options, resolve).on('error', reject);
    asked.on('timeout', () => asked.destroy(new Error(`${socketPath} does not answer`))).end(JSON.stringify(body));
  });
  const answer = await text(response);
  if (response.statusCode !== 200) throw new Error(answer);
  return JSON.parse(answer);
}
