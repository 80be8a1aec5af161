import type { Family } from '../../../apps/wherry/src/config/cluster-ranges.ts';
import { Fabric as PlainFabric, portOf } from '../../../apps/wherry/src/life-cycle/virtual-hosts/fabric.ts';
import { run } from '../../../apps/wherry/src/life-cycle/virtual-hosts/commands.ts';

export type { Family };
export type Way = 'both' | 'in' | 'out';

/** New network namespaces inherit these settings from this machine. They are reset to the defaults of a new machine. */
const untouched = ['net.ipv4.ip_forward=0', 'net.ipv4.conf.all.route_localnet=0'];

/**
 * The network of named clusters, without a way out, and with failures of one direction. A machine has the address
 * 198.19.<run>.<number>, or fd19:<run>::<number>. The address .254 belongs to the tests.
 */
export class Fabric extends PlainFabric {
  readonly run: number;
  readonly families: readonly Family[];
  readonly #behindNat = new Set<number>();

  /** @param run number that distinguishes this network from others on this machine, 1 to 250 */
  constructor(run: number, families: readonly Family[] = [4]) {
    const prefixes = { 4: `198.19.${run}.`, 6: `fd19:${run}::` };
    super({ folder: `/run/wherry-test-${run}`, link: `wcl${run}`, prefixes, families, hasWayOut: false });
    this.run = run;
    this.families = families;
  }

  override async add(number: number): Promise<void> {
    await super.add(number);
    await run([...this.enter(number), 'sysctl', '-qw', ...untouched]);
    if (this.#behindNat.has(number)) await this.moveBehindNat(number);
  }

  /**
   * Moves a machine to a private network, also for later boots, and returns its addresses. The router has the number
   * 100 + `number`. It masquerades with random ports, and lets only answers in.
   */
  async moveBehindNat(number: number): Promise<string[]> {
    this.#behindNat.add(number);
    await super.add(100 + number);
    const router = this.enter(100 + number);
    const port = portOf(number);
    const sh = (enter: string[], ...lines: string[]) => run([...enter, 'sh', '-ec', lines.join('\n')]);
    await sh(this.enterSwitch, `ip link set ${port} netns ${this.layout.folder}/${100 + number}`);
    await sh(router, `ip link set ${port} up`, 'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1');
    const prefixes = { 4: `192.168.${number}.`, 6: `fd68:${number}::` };
    for (const family of this.families) {
      const [iptables, length] = family === 4 ? ['iptables', '24'] : ['ip6tables', '64 nodad'];
      await sh(
        router,
        `ip address add dev ${port} ${prefixes[family]}1/${length}`,
        `${iptables} -t nat -A POSTROUTING -o eth0 -j MASQUERADE --random-fully`,
        `${iptables} -t mangle -A PREROUTING -i eth0 -m conntrack --ctstate NEW -j DROP`,
      );
      await sh(
        this.enter(number),
        `ip -${family} address flush dev eth0 scope global`,
        `ip address add dev eth0 ${prefixes[family]}2/${length}`,
        `ip route replace default via ${prefixes[family]}1`,
      );
    }
    return this.families.map((family) => `${prefixes[family]}2`);
  }

  /** Disconnects a machine: with `out` it cannot send, with `in` it cannot receive, and by default neither. */
  async cut(number: number, way: Way = 'both'): Promise<void> {
    if (way === 'both') return this.disconnect(number);
    await run([...this.enterSwitch, 'sysctl', '-qw', 'net.bridge.bridge-nf-call-iptables=1']);
    await run([...this.enterSwitch, 'iptables', ...oneWay('-A', number, way)]);
  }

  async mend(number: number): Promise<void> {
    await this.connect(number);
    const rules = await run([...this.enterSwitch, 'iptables-save']);
    for (const way of ['in', 'out'] as const) {
      const option = way === 'out' ? '--physdev-in' : '--physdev-out';
      if (rules.includes(`${option} ${portOf(number)} `))
        await run([...this.enterSwitch, 'iptables', ...oneWay('-D', number, way)]);
    }
  }
}

function oneWay(action: '-A' | '-D', number: number, way: 'in' | 'out'): string[] {
  return way === 'out'
    ? ['-t', 'raw', action, 'PREROUTING', '-m', 'physdev', '--physdev-in', portOf(number), '-j', 'DROP']
    : [action, 'FORWARD', '-m', 'physdev', '--physdev-is-bridged', '--physdev-out', portOf(number), '-j', 'DROP'];
}
