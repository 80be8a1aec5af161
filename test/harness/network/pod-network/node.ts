import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { NetworkCondition } from '../../../../apps/kubelet/src/network/bridge/between-nodes/network-condition.ts';
import type { NodeOrder, NodeProcessOptions } from './node-process.ts';
import { Place } from './place.ts';

const run = promisify(execFile);

export interface TestPod extends AsyncDisposable {
  readonly place: Place;
  /** The first of the addresses. */
  readonly address: string;
  readonly addresses: readonly string[];
}

/** A machine that runs the network code of a kubelet, which can be stopped and started again. */
export class TestNode implements AsyncDisposable {
  readonly name: string;
  readonly netns: string;
  readonly podCidrs: readonly string[];
  readonly host: Place;
  addresses: readonly string[];
  /** The PATH of the network code. */
  path = process.env['PATH'];
  readonly #dir: string;
  #child: ChildProcess | undefined;
  #log = '';
  #lastId = 0;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #pods: TestPod[] = [];

  private constructor(
    name: string,
    netns: string,
    addresses: readonly string[],
    podCidrs: readonly string[],
    dir: string,
    host: Place,
  ) {
    this.name = name;
    this.netns = netns;
    this.addresses = addresses;
    this.podCidrs = podCidrs;
    this.#dir = dir;
    this.host = host;
  }

  static async open(
    name: string,
    netns: string,
    addresses: readonly string[],
    podCidrs: readonly string[],
    dir: string,
  ): Promise<TestNode> {
    const host = await Place.open(['nsenter', `--net=/run/netns/${netns}`]);
    return new TestNode(name, netns, addresses, podCidrs, dir, host);
  }

  get address(): string {
    return this.addresses[0]!;
  }

  get podCidr(): string {
    return this.podCidrs[0]!;
  }

  /** The log of the network code since its last start. */
  get log(): string {
    return this.#log;
  }

  /** Starts the network code. Resolves when the bridge and the device exist. */
  async start(config: NodeProcessOptions['config'], more: Partial<NodeProcessOptions> = {}): Promise<void> {
    const { name: nodeName, addresses, podCidrs } = this;
    const options = {
      config,
      nodeName,
      addresses,
      podCidrs,
      backend: 'vxlan',
      rules: 'iptables',
      mtu: 0,
      dir: this.#dir,
      ...more,
    };
    const file = fileURLToPath(new URL('node-process.ts', import.meta.url));
    const child = spawn(
      'nsenter',
      [`--net=/run/netns/${this.netns}`, process.execPath, file, JSON.stringify(options)],
      { env: { ...process.env, PATH: this.path } },
    );
    this.#child = child;
    this.#log = '';
    child.stderr.on('data', (chunk: Buffer) => {
      this.#log = (this.#log + chunk.toString()).slice(-100_000);
    });
    createInterface({ input: child.stdout }).on('line', (line) => this.#settle(line));
    child.once('exit', (code) => {
      for (const { reject } of this.#waiting.values()) reject(new Error(`ended with ${code}:\n${this.#log}`));
      this.#waiting.clear();
    });
    await this.#wait(0);
  }

  /** Kills the network code. Devices and routes stay. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  /** Runs a program on this machine, and returns its output. */
  async run(...command: string[]): Promise<string> {
    return (await run('nsenter', [`--net=/run/netns/${this.netns}`, ...command])).stdout;
  }

  async pod(uid: string): Promise<TestPod> {
    const place = await Place.open(['nsenter', `--net=/run/netns/${this.netns}`, 'unshare', '--net']);
    // Docker does this in a sandbox without a network.
    await run('nsenter', ['-t', String(place.pid), '-n', 'sysctl', '-qw', 'net.ipv6.conf.all.disable_ipv6=1']);
    const addresses = (await this.order({ op: 'setUp', uid, pid: place.pid })) as string[];
    const pod = { place, address: addresses[0]!, addresses, [Symbol.asyncDispose]: () => place[Symbol.asyncDispose]() };
    this.#pods.push(pod);
    return pod;
  }

  async condition(): Promise<NetworkCondition | null> {
    return (await this.order({ op: 'condition' })) as NetworkCondition | null;
  }

  order(order: Partial<NodeOrder>): Promise<unknown> {
    const id = ++this.#lastId;
    this.#child?.stdin?.write(`${JSON.stringify({ uid: '', pid: 0, ...order, id })}\n`);
    return this.#wait(id);
  }

  /** Returns the routes of the network code, without trailing spaces. */
  async routes(): Promise<string[]> {
    const lines = (await this.run('ip', 'route', 'show', 'proto', '201')).split('\n');
    return lines.map((line) => line.trim()).filter((line) => line !== '');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    for (const pod of this.#pods) await pod[Symbol.asyncDispose]();
    await this.host[Symbol.asyncDispose]();
  }

  #wait(id: number): Promise<unknown> {
    const waiting = Promise.withResolvers<unknown>();
    this.#waiting.set(id, waiting);
    return waiting.promise;
  }

  #settle(line: string): void {
    const { id, reply, error } = JSON.parse(line) as { id: number; reply?: unknown; error?: string };
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (error === undefined) waiting?.resolve(reply);
    else waiting?.reject(new Error(error));
  }
}
