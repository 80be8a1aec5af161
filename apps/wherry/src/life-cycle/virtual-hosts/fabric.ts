import { existsSync, mkdirSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Family } from '../../config/cluster-ranges.ts';
import { ip, type Link, listLinks, run } from './commands.ts';

/** The number of the switch, which answers packets without a route with "unreachable". */
const switchNumber = 253;
export const machineNumber = 254;
/** The type that statfs(2) reports for a file on which a namespace is mounted. */
const namespaceFileSystem = 0x6e_73_66_73;

export interface FabricLayout {
  /** Folder for the files that keep the network namespaces. It must not survive a reboot. */
  readonly folder: string;
  /** Name of the interface of this machine. */
  readonly link: string;
  /** The addresses without the number of the host, such as `10.200.1.` and `fd00:200:1::`. */
  readonly prefixes: Readonly<Record<Family, string>>;
  readonly families: readonly Family[];
  /** Whether the default route of IPv4 leads to this machine. Otherwise it ends at the switch. */
  readonly hasWayOut: boolean;
}

/**
 * A network of hosts on this machine. Each host is a network namespace with a number from 1 to 250. The bridge has a
 * namespace of its own, the switch, so the firewall of the machine does not see the packets between hosts.
 *
 * All state is in the kernel, so any process can continue the work of another one.
 */
export class Fabric {
  readonly layout: FabricLayout;

  constructor(layout: FabricLayout) {
    this.layout = layout;
  }

  address(number: number, family: Family = this.layout.families[0]!): string {
    return `${this.layout.prefixes[family]}${number}`;
  }

  gateway(family: Family = this.layout.families[0]!): string {
    return this.address(family === 4 && this.layout.hasWayOut ? machineNumber : switchNumber, family);
  }

  /** Returns the prefix for commands in the network of a host. (`ip netns exec` would hide the cgroups.) */
  enter(number: number): string[] {
    return ['nsenter', `--net=${this.#namespace(number)}`];
  }

  get enterSwitch(): string[] {
    return this.enter(switchNumber);
  }

  /** Creates the switch and connects this machine to it, or completes an interrupted call. */
  async create(): Promise<void> {
    const { link, families } = this.layout;
    if (!this.#exists(switchNumber)) await this.#createNamespace(switchNumber);
    await ip(this.enterSwitch, [
      ...((await listLinks(this.enterSwitch)).has('br0') ? [] : ['link add br0 type bridge']),
      ...this.#assign(switchNumber, 'br0'),
      'route replace unreachable default',
    ]);
    // Only a router answers with "unreachable".
    const settings = families.map((family) => (family === 4 ? 'ipv4/ip_forward' : 'ipv6/conf/all/forwarding'));
    for (const name of settings) await run([...this.enterSwitch, 'tee', `/proc/sys/net/${name}`], '1');
    const peer = `peer name ${portOf(machineNumber)} netns ${this.#namespace(switchNumber)}`;
    await ip(
      [],
      [
        ...((await listLinks()).has(link) ? [] : [`link add ${link} type veth ${peer}`]),
        ...this.#assign(machineNumber, link),
      ],
    );
    await this.connect(machineNumber);
  }

  /** Gives a host a new network namespace with only its addresses and default routes. */
  async add(number: number): Promise<void> {
    await this.remove(number);
    await this.#createNamespace(number);
    // Neighbours remember the address of the network card, so it must be the same after a reboot.
    const bytes = [2, 0x57, ...this.address(number, 4).split('.').map(Number)];
    const mac = bytes.map((byte) => byte.toString(16).padStart(2, '0')).join(':');
    await ip(this.enter(number), [
      'link set lo up',
      `link add eth0 address ${mac} type veth peer name ${portOf(number)} netns ${this.#namespace(switchNumber)}`,
      ...this.#assign(number, 'eth0'),
      ...this.layout.families.map((family) => `route add default via ${this.gateway(family)}`),
    ]);
    await this.connect(number);
  }

  /** Removes the network namespace of a host, if it has one. */
  async remove(number: number): Promise<void> {
    // The kernel would delete the link only some time after the namespace, and the name is needed for the next one.
    if ((await this.#ports()).has(portOf(number))) await ip(this.enterSwitch, [`link delete ${portOf(number)}`]);
    if (this.#exists(number)) await run(['umount', '--lazy', this.#namespace(number)]);
    rmSync(this.#namespace(number), { force: true });
  }

  /** Takes a host off the bridge. Its own interface stays up, as when a switch further away has failed. */
  async disconnect(number: number): Promise<void> {
    await ip(this.enterSwitch, [`link set ${portOf(number)} nomaster`]);
  }

  async connect(number: number): Promise<void> {
    await ip(this.enterSwitch, [`link set ${portOf(number)} master br0 up`]);
  }

  async isConnected(number: number): Promise<boolean> {
    return (await this.#ports()).get(portOf(number))?.master === 'br0';
  }

  /** Removes the switch and all namespaces that are left. */
  async destroy(): Promise<void> {
    if (!existsSync(this.layout.folder)) return;
    await this.remove(machineNumber);
    const numbers = readdirSync(this.layout.folder).map(Number);
    for (const number of numbers.toSorted((a, b) => a - b)) await this.remove(number);
    rmSync(this.layout.folder, { recursive: true });
  }

  async #ports(): Promise<Map<string, Link>> {
    return this.#exists(switchNumber) ? await listLinks(this.enterSwitch) : new Map();
  }

  #assign(number: number, device: string): string[] {
    const addresses = this.layout.families.map(
      (family) => `${this.address(number, family)}${family === 4 ? '/24' : '/64 nodad'}`,
    );
    return [...addresses.map((address) => `address replace dev ${device} ${address}`), `link set ${device} up`];
  }

  async #createNamespace(number: number): Promise<void> {
    mkdirSync(this.layout.folder, { recursive: true });
    writeFileSync(this.#namespace(number), '');
    await run(['unshare', `--net=${this.#namespace(number)}`, 'true']);
  }

  #exists(number: number): boolean {
    const file = this.#namespace(number);
    return existsSync(file) && statfsSync(file).type === namespaceFileSystem;
  }

  #namespace(number: number): string {
    return join(this.layout.folder, String(number));
  }
}

/** Returns the name of the interface in the switch that leads to a host. */
export function portOf(number: number): string {
  return `v${number}`;
}
