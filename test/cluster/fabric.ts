import { ok } from '../e2e/run.ts';

const gateway = 253;
const tests = 254;
/** New network namespaces inherit these settings from this machine. They are reset to the defaults of a new machine. */
const untouched = ['net.ipv4.ip_forward=0', 'net.ipv4.conf.all.route_localnet=0'];

/**
 * Machines on one network: network namespaces that are connected by a bridge in another namespace. A machine has the
 * address 198.19.<run>.<number>. The address .253 answers packets without a route with "unreachable", and .254 belongs
 * to the tests.
 */
export class Fabric {
  readonly run: number;
  readonly #numbers = new Set<number>();

  /** @param run number that distinguishes this network from others on this machine, 1 to 250 */
  constructor(run: number) {
    this.run = run;
  }

  address(number: number): string {
    return `198.19.${this.run}.${number}`;
  }

  get gateway(): string {
    return this.address(gateway);
  }

  netns(number: number): string {
    return `${this.#tag}-${number}`;
  }

  /** Returns the prefix for commands on a machine. (`ip netns exec` would hide the cgroups.) */
  enter(number: number): string[] {
    return ['nsenter', `--net=/run/netns/${this.netns(number)}`];
  }

  async create(): Promise<void> {
    const bridge = this.#bridge;
    await ip(`netns add ${bridge}`);
    await ip(`-n ${bridge} link add br0 type bridge`);
    await ip(`-n ${bridge} addr add ${this.address(gateway)}/24 dev br0`);
    await ip(`-n ${bridge} link set br0 up`);
    await ip(`-n ${bridge} route add unreachable default`);
    // Needed for the rules that block one direction.
    await this.#inBridge('sysctl', '-qw', 'net.ipv4.ip_forward=1', 'net.bridge.bridge-nf-call-iptables=1');
    await ip(`link add ${this.#tag} type veth peer name tests netns ${bridge}`);
    await ip(`-n ${bridge} link set tests master br0 up`);
    await ip(`addr add ${this.address(tests)}/24 dev ${this.#tag}`);
    await ip(`link set ${this.#tag} up`);
  }

  /** Adds a machine with only an address. Forwarding is off, as on a new machine. */
  async add(number: number): Promise<void> {
    const [name, bridge, link] = [this.netns(number), this.#bridge, `v${number}`];
    await ip(`netns add ${name}`);
    await ip(`-n ${name} link set lo up`);
    await ip(`-n ${bridge} link add ${link} type veth peer name eth0 netns ${name}`);
    await ip(`-n ${bridge} link set ${link} master br0 up`);
    // The address of the network card must be the same after a reboot.
    const mac = [2, 0x57, 0x48, 0, this.run, number].map((byte) => byte.toString(16).padStart(2, '0')).join(':');
    await ip(`-n ${name} link set eth0 address ${mac}`);
    await ip(`-n ${name} addr add ${this.address(number)}/24 dev eth0`);
    await ip(`-n ${name} link set eth0 up`);
    await ip(`-n ${name} route add default via ${this.address(gateway)}`);
    await ok('nsenter', [`--net=/run/netns/${name}`, 'sysctl', '-qw', ...untouched]);
    this.#numbers.add(number);
  }

  async remove(number: number): Promise<void> {
    await ip(`netns del ${this.netns(number)}`);
    // The kernel removes the other end of the link a moment later.
    await ip(`-n ${this.#bridge} link del v${number}`).catch(() => undefined);
    this.#numbers.delete(number);
  }

  /** Disconnects a machine: with `out` it cannot send, with `in` it cannot receive, and by default neither. */
  async cut(number: number, way: Way = 'both'): Promise<void> {
    if (way === 'both') await ip(`-n ${this.#bridge} link set v${number} down`);
    else await this.#inBridge('iptables', ...oneWay('-A', number, way));
  }

  async mend(number: number): Promise<void> {
    await ip(`-n ${this.#bridge} link set v${number} up`);
    for (const way of ['in', 'out'] as const)
      await this.#inBridge('iptables', ...oneWay('-D', number, way)).catch(() => undefined);
  }

  async destroy(): Promise<void> {
    for (const number of this.#numbers) await this.remove(number);
    await ip(`netns del ${this.#bridge}`).catch(() => undefined);
    await ip(`link del ${this.#tag}`).catch(() => undefined);
  }

  get #tag(): string {
    return `wcl${this.run}`;
  }

  get #bridge(): string {
    return `${this.#tag}-f`;
  }

  #inBridge(...command: string[]): Promise<string> {
    return ok('nsenter', [`--net=/run/netns/${this.#bridge}`, ...command]);
  }
}

export type Way = 'both' | 'in' | 'out';

function oneWay(action: '-A' | '-D', number: number, way: 'in' | 'out'): string[] {
  return way === 'out'
    ? ['-t', 'raw', action, 'PREROUTING', '-m', 'physdev', '--physdev-in', `v${number}`, '-j', 'DROP']
    : [action, 'FORWARD', '-m', 'physdev', '--physdev-is-bridged', '--physdev-out', `v${number}`, '-j', 'DROP'];
}

async function ip(line: string): Promise<void> {
  await ok('ip', line.split(' '));
}
