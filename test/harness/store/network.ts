import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * Simulated hosts on this machine: network namespaces that are connected by a bridge in another namespace. This process
 * can reach them too. Host i has the address `<subnet>.<i + 1>`.
 */
export class Fabric implements AsyncDisposable {
  readonly #tag: string;
  readonly #subnet: string;
  readonly #count: number;

  private constructor(count: number) {
    // Distinguishes the names and addresses of several test runs on one machine.
    this.#tag = `wha${process.pid % 100_000}`;
    this.#subnet = `10.${90 + (process.pid % 100)}.${(process.pid >> 7) % 250}`;
    this.#count = count;
  }

  static async create(count: number): Promise<Fabric> {
    const fabric = new Fabric(count);
    try {
      await fabric.#make();
    } catch (error) {
      await fabric[Symbol.asyncDispose]();
      throw error;
    }
    return fabric;
  }

  address(host: number): string {
    return `${this.#subnet}.${host + 1}`;
  }

  /** The address of this process. */
  get testsAddress(): string {
    return `${this.#subnet}.254`;
  }

  netns(host: number): string {
    return `${this.#tag}-${host}`;
  }

  /** Returns the prefix for commands on a host. */
  enter(host: number): string[] {
    return ['nsenter', `--net=/run/netns/${this.netns(host)}`];
  }

  /** Disconnects a host in both directions. */
  async cut(host: number): Promise<void> {
    await run('ip', ['-n', this.#bridge, 'link', 'set', `v${host}`, 'down']);
  }

  async join(host: number): Promise<void> {
    await run('ip', ['-n', this.#bridge, 'link', 'set', `v${host}`, 'up']);
  }

  /** Blocks packets from the host to the other hosts. This process can still reach it. */
  async mute(host: number): Promise<void> {
    for (const other of this.#others(host)) {
      await run('ip', ['-n', this.netns(host), 'route', 'add', 'blackhole', `${this.address(other)}/32`]);
    }
  }

  async unmute(host: number): Promise<void> {
    for (const other of this.#others(host)) {
      await run('ip', ['-n', this.netns(host), 'route', 'del', 'blackhole', `${this.address(other)}/32`]);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const names = [...Array(this.#count).keys()].map((host) => this.netns(host));
    // Deleting a namespace also deletes both ends of its link.
    for (const name of [...names, this.#bridge]) await run('ip', ['netns', 'del', name]).catch(() => undefined);
    await run('ip', ['link', 'del', this.#tag]).catch(() => undefined);
  }

  get #bridge(): string {
    return `${this.#tag}-f`;
  }

  #others(host: number): number[] {
    return [...Array(this.#count).keys()].filter((other) => other !== host);
  }

  async #make(): Promise<void> {
    const bridge = this.#bridge;
    const ip = (line: string) => run('ip', line.split(' '));
    await ip(`netns add ${bridge}`);
    await ip(`-n ${bridge} link add br0 type bridge`);
    await ip(`-n ${bridge} link set br0 up`);
    for (let host = 0; host < this.#count; host++) {
      const name = this.netns(host);
      await ip(`netns add ${name}`);
      await ip(`-n ${name} link set lo up`);
      await ip(`-n ${bridge} link add v${host} type veth peer name eth0 netns ${name}`);
      await ip(`-n ${bridge} link set v${host} master br0 up`);
      await ip(`-n ${name} addr add ${this.address(host)}/24 dev eth0`);
      await ip(`-n ${name} link set eth0 up`);
    }
    await ip(`link add ${this.#tag} type veth peer name vh netns ${bridge}`);
    await ip(`-n ${bridge} link set vh master br0 up`);
    await ip(`addr add ${this.testsAddress}/24 dev ${this.#tag}`);
    await ip(`link set ${this.#tag} up`);
  }
}
