import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Pod } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import type { Host } from './host.ts';
import type { Order, Outcome, Protocol } from '../network/peer.ts';

export const peer: string = fileURLToPath(new URL('../network/peer.ts', import.meta.url));
/** The port on which a pod accepts orders and answers HTTP requests. */
export const controlPort = 8080;
const ordersTimeoutMs = 60_000;
const patienceMs = 10_000;

/** An agent on a host or in a pod, which connects to others. */
export class Peer {
  readonly name: string;
  readonly #carryOut: (orders: readonly Order[]) => Promise<Outcome[]>;

  constructor(name: string, carryOut: (orders: readonly Order[]) => Promise<Outcome[]>) {
    this.name = name;
    this.#carryOut = carryOut;
  }

  /** Executes all orders at the same time. */
  do(orders: readonly Order[]): Promise<Outcome[]> {
    return this.#carryOut(orders);
  }

  /** Executes one order. Rejects with the code of the error, or with 'timeout'. */
  async one(order: Order): Promise<string> {
    const [outcome] = await this.do([order]);
    if (outcome === undefined || 'error' in outcome)
      throw new Error(`${this.name}, ${JSON.stringify(order)}: ${outcome?.error}`);
    return outcome.reply;
  }

  /** Connects to a server. Returns "<name of the server> <client address that it saw>". */
  ask(protocol: Protocol, host: string, port: number, timeoutMs = patienceMs): Promise<string> {
    return this.one({ do: 'ask', protocol, host, port, timeoutMs });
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
      const text = await this.one({ do: 'http', url, method: 'POST', body, timeoutMs: ordersTimeoutMs });
      if (!text.startsWith('200 ')) throw new Error(`${name}: ${text}`);
      return JSON.parse(text.slice(4)) as Outcome[];
    });
  }
}

/** An agent on a host, until it is disposed or the host is rebooted. */
export class Agent extends Peer implements AsyncDisposable {
  readonly #end: () => Promise<void>;

  private constructor(name: string, socket: string, end: () => Promise<void>) {
    super(name, (orders) => post(socket, orders));
    this.#end = end;
  }

  static async on(host: Pick<Host, 'name' | 'home' | 'enter'>): Promise<Agent> {
    const socket = join(host.home, '..', `agent-${process.pid}.sock`);
    rmSync(socket, { force: true });
    const [program, ...args] = [...host.enter, process.execPath, peer, socket] as string[] as [string, ...string[]];
    const child = spawn(program, args, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, NAME: host.name },
    });
    const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    await new Promise<void>((resolve, reject) => {
      child.stdout.once('data', () => resolve());
      child.once('exit', (code) => reject(new Error(`the agent on ${host.name} ended with ${code}`)));
    });
    return new Agent(host.name, socket, async () => {
      child.kill('SIGKILL');
      await exited;
      rmSync(socket, { force: true });
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#end();
  }
}

function post(socketPath: string, orders: readonly Order[]): Promise<Outcome[]> {
  return new Promise((resolve, reject) => {
    const asked = request(
      { socketPath, path: '/do', method: 'POST', timeout: ordersTimeoutMs, agent: false },
      (answer) => {
        let text = '';
        answer.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
        answer.on('error', reject);
        answer.on('end', () => resolve(JSON.parse(text) as Outcome[]));
      },
    );
    asked.on('timeout', () => asked.destroy(new Error('the agent does not answer')));
    asked.on('error', reject);
    asked.end(JSON.stringify(orders));
  });
}

/** The image of the agent, as `repository:tag`. Its entry point is peer.ts. */
export const peerImage = 'wherry-test/peer:1';

export interface PeerPod {
  name: string;
  namespace?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  /** The name of the node; undefined for any. */
  node?: string | undefined;
  /** Ports besides the control port, such as `tcp:80`, or `first:HOST:PORT` for a connection at the start. */
  serve?: readonly string[];
  spec?: Partial<Pod['spec']>;
}

export function peerPod({ name, namespace = 'default', labels, annotations, node, serve = [], spec }: PeerPod): Pod {
  return {
    metadata: { name, namespace, labels: labels ?? { app: name }, annotations },
    spec: { ...peerSpec(serve), ...(node !== undefined && { nodeName: node }), ...spec },
  };
}

/** Returns the spec of a pod with an agent, also for pod templates. */
export function peerSpec(serve: readonly string[] = []): Pod['spec'] {
  return {
    terminationGracePeriodSeconds: 2,
    containers: [
      {
        name: 'peer',
        image: peerImage,
        imagePullPolicy: 'Never',
        args: [String(controlPort), ...serve],
        ports: serve.filter(isPort).map((port) => {
          const [protocol, number] = port.split(':') as [string, string];
          return { name: port.replace(':', '-'), containerPort: Number(number), protocol: protocol.toUpperCase() };
        }),
        readinessProbe: { httpGet: { path: '/ready', port: controlPort }, periodSeconds: 1 },
      },
    ],
  } as Pod['spec'];
}

function isPort(words: string): boolean {
  return !words.startsWith('first:');
}
