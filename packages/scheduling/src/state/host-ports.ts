import type { HostPort } from './pod-info.ts';

const anyAddress = '0.0.0.0';

/**
 * The host ports in use on a node, with the number of pods that use each of them. Several pods can have the same host
 * port if another program has assigned them to the node.
 */
export class HostPorts {
  readonly #ports = new Map<string, Map<string, number>>();

  add(port: HostPort): void {
    const key = `${port.protocol}/${port.port}`;
    let addresses = this.#ports.get(key);
    if (addresses === undefined) {
      addresses = new Map();
      this.#ports.set(key, addresses);
    }
    addresses.set(port.ip, (addresses.get(port.ip) ?? 0) + 1);
  }

  remove(port: HostPort): void {
    const key = `${port.protocol}/${port.port}`;
    const addresses = this.#ports.get(key);
    const count = (addresses?.get(port.ip) ?? 0) - 1;
    if (count > 0) addresses?.set(port.ip, count);
    else addresses?.delete(port.ip);
    if (addresses?.size === 0) this.#ports.delete(key);
  }

  /** Whether a pod on the node already uses the port and protocol, on the same address or on all addresses. */
  conflicts(port: HostPort): boolean {
    const addresses = this.#ports.get(`${port.protocol}/${port.port}`);
    if (addresses === undefined) return false;
    return port.ip === anyAddress || addresses.has(anyAddress) || addresses.has(port.ip);
  }
}
