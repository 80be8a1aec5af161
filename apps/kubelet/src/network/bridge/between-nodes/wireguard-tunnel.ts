import { createSocket } from 'node:dgram';
import type { Node } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { familyOf, pause } from '@wherry/basics';
import { gatewayOf, mustParsePodRange } from '../pod-range.ts';
import type { ObservedLink } from './kernel-state.ts';
import type { OwnNode } from './network-plan.ts';
import { type DeviceOptions, type DeviceState, ensureDevice, readDevice, runWg } from './wireguard-device.ts';
import { planWireguard, type WireguardPeer, type WireguardPlan } from './wireguard-plan.ts';

/** WireGuard has no events for handshakes. */
const pollMs = 2_000;
const pollsPerProbe = 5;
/** Keeps the mapping of a NAT, and makes WireGuard try peers without traffic. */
const keepaliveSeconds = '25';
const discardPort = 9;

/** Keeps the peers of the WireGuard device equal to the members of the network. */
export class WireguardTunnel {
  readonly #options: DeviceOptions;
  /** Keys of the connected peers, as the last plan knew them. */
  #connected: ReadonlySet<string> = new Set();
  /** The annotations that the Node of this kubelet needs after the last call of connect(). */
  annotations: Readonly<Record<string, string>> | undefined;

  constructor(options: DeviceOptions) {
    this.#options = options;
  }

  ensureDevice(mtu: number, links: readonly ObservedLink[]): Promise<void> {
    return ensureDevice(this.#options, mtu, links);
  }

  /** Writes the peers. If WireGuard rejects one of them, the others are still written. */
  async connect(families: readonly OwnNode[], nodes: readonly Node[]): Promise<WireguardPlan> {
    const { log } = this.#options;
    const state = await readDevice();
    this.#connected = connectedKeys(state);
    const plan = planWireguard(families, nodes, this.#connected);
    for (const change of peerChanges(plan.peers, state)) {
      await runWg(['set', wireguard.device, 'peer', ...change]).then(
        () => log.info({ change: change.join(' ') }, 'wireguard peer changed'),
        (error: unknown) => log.warn({ err: error }, 'wireguard peer not changed'),
      );
    }
    this.annotations = { [wireguard.keyAnnotation]: state.publicKey, [wireguard.relaysAnnotation]: plan.relays.join() };
    return plan;
  }

  /** Calls `changed` when a tunnel opens or ends, or when the device is lost. */
  async watch(changed: () => void, signal: AbortSignal): Promise<void> {
    let hasFailed = false;
    for (let polls = 0; !signal.aborted; polls++) {
      try {
        const state = await readDevice();
        if (connectedKeys(state).symmetricDifference(this.#connected).size > 0) changed();
        if (polls % pollsPerProbe === 0) await this.#probe(state);
        hasFailed = false;
      } catch (error) {
        // The sync has its own retries, and reports a lasting failure.
        this.#options.log.debug({ err: error }, 'wireguard device not read');
        if (!hasFailed) changed();
        hasFailed = true;
      }
      await pause(pollMs, signal);
    }
  }

  /**
   * Sends a packet to each connected peer. After its reboot, a peer cannot find this node behind NAT. WireGuard makes a
   * new handshake 15 seconds after unanswered data, but only after minutes of unanswered keepalives.
   */
  async #probe({ peers }: DeviceState): Promise<void> {
    for (const { isConnected, allowedIps } of peers) {
      const [range] = allowedIps;
      if (!isConnected || range === undefined) continue;
      await using socket = createSocket(`udp${familyOf(range)}`);
      const address = gatewayOf(mustParsePodRange(range));
      const error = await new Promise<Error | null>((resolve) => {
        socket.on('error', resolve);
        socket.send('', discardPort, address, resolve);
      });
      if (error !== null) this.#options.log.debug({ err: error }, 'wireguard probe not sent');
    }
  }
}

function connectedKeys({ peers }: DeviceState): Set<string> {
  return new Set(peers.filter(({ isConnected }) => isConnected).map(({ key }) => key));
}

/** Returns the arguments of `wg set DEVICE peer` for each difference, removals first. */
function peerChanges(wanted: readonly WireguardPeer[], state: DeviceState): string[][] {
  const present = new Map(state.peers.map((peer) => [peer.key, peer]));
  const keys = new Set(wanted.map(({ key }) => key));
  const changes = state.peers.filter(({ key }) => !keys.has(key)).map(({ key }) => [key, 'remove']);
  for (const { key, endpoint, allowedIps } of wanted) {
    const old = present.get(key);
    // A connected peer keeps the address from which its packets come, which can be that of a NAT.
    const keepsEndpoint = endpoint === undefined || old?.isConnected === true || old?.endpoint === endpoint;
    const settings: string[] = [];
    if (!keepsEndpoint) settings.push('endpoint', endpoint);
    if (old === undefined) settings.push('persistent-keepalive', keepaliveSeconds);
    if (old?.allowedIps.join() !== allowedIps.join()) settings.push('allowed-ips', allowedIps.join());
    if (settings.length > 0) changes.push([key, ...settings]);
  }
  return changes;
}
