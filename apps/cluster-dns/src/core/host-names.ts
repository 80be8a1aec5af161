import type { Node } from '@wherry/api';
import { formatIp, parseIp } from '@wherry/basics';
import type { DnsSettings } from './settings.ts';

type NameSettings = Pick<DnsSettings, 'hosts' | 'nodeNames'>;

/** The names outside the cluster domain that this server answers itself: those of the settings, and those of nodes. */
export class HostNames {
  #settings: NameSettings = { hosts: new Map(), nodeNames: true };
  readonly #nodes = new Map<string, readonly string[]>();
  /** The first name of each address. It is computed at the first lookup after a change. */
  #names: Map<string, string> | undefined;

  addressesOf(name: string): readonly string[] | undefined {
    const { hosts, nodeNames } = this.#settings;
    return hosts.get(name) ?? (nodeNames ? this.#nodes.get(name) : undefined);
  }

  nameOf(ip: string): string | undefined {
    if (this.#names === undefined) {
      this.#names = new Map();
      for (const name of new Set([...this.#settings.hosts.keys(), ...this.#nodes.keys()]))
        for (const address of this.addressesOf(name) ?? [])
          if (!this.#names.has(address)) this.#names.set(address, name);
    }
    return this.#names.get(ip);
  }

  configure(settings: NameSettings): void {
    this.#settings = settings;
    this.#names = undefined;
  }

  setNode(node: Node): void {
    this.removeNode(node);
    const { name } = node.metadata;
    const ips = (node.status?.addresses ?? []).flatMap(({ type, address }) => {
      const ip = type === 'InternalIP' ? parseIp(address) : undefined;
      return ip === undefined ? [] : [formatIp(ip)];
    });
    // The name of a node may have longer labels than DNS allows.
    if (ips.length > 0 && name.split('.').every((label) => label.length <= 63))
      this.#nodes.set(name, [...new Set(ips)]);
  }

  removeNode({ metadata }: Node): void {
    this.#nodes.delete(metadata.name);
    this.#names = undefined;
  }
}
