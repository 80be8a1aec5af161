import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { wireguard } from '@wherry/api/wireguard';
import { bitsOf, familyOf, type ProgramError, runProgram, writeFileAtomically } from '@wherry/basics';
import type { Logger } from '../../../logger.ts';
import { addressArguments, runIpBatch } from '../ip-commands.ts';
import { podNetworkNames } from '../pod-network-names.ts';
import type { PodRange } from '../pod-range.ts';
import { ipv6Sysctls, setSysctl } from '../sysctl.ts';
import { addressesOf, isKubeletRoute, type ObservedLink } from './kernel-state.ts';
import { readRoutes } from './kernel.ts';
import { tunnelAddressOf } from './network-plan.ts';
import { keyPattern, type WireguardPeer } from './wireguard-plan.ts';

export interface DeviceOptions {
  /** Directory of the private key. */
  readonly dir: string;
  readonly ranges: readonly PodRange[];
  readonly log: Logger;
}

export interface DeviceState {
  readonly publicKey: string;
  readonly port: number;
  readonly peers: readonly (WireguardPeer & { readonly isConnected: boolean })[];
}

const { device, port } = wireguard;
const proto = `proto ${podNetworkNames.routeProtocol}`;
/** WireGuard rejects the keys of an older handshake. Peers that reach each other make a new one before that. */
const sessionMs = 180_000;
/** The metrics are higher than that of the bridge's route, whose range can be the whole cluster's. */
const metrics = { tunnel: 2_000, unreachable: 2_001 };

/** Creates the device with its key, addresses and routes, or corrects them. */
export async function ensureDevice(options: DeviceOptions, mtu: number, links: readonly ObservedLink[]): Promise<void> {
  const { ranges, log } = options;
  // Without the device, packets for pods would take the default route.
  for (const { clusterCidr } of ranges)
    await runIpBatch([`route replace unreachable ${clusterCidr} metric ${metrics.unreachable} ${proto}`]);
  const link = links.find(({ ifname }) => ifname === device);
  if (link === undefined) await createDevice(log);
  const state = await readDevice();
  if (state.port !== port || !keyPattern.test(state.publicKey))
    await runWg(['set', device, 'private-key', '/dev/stdin', 'listen-port', String(port)], await ensureKey(options));
  if (link?.mtu !== mtu || !link.flags.includes('UP')) await runIpBatch([`link set ${device} mtu ${mtu} up`]);
  for (const range of ranges) await ensureFamily(range, link, log);
}

/**
 * Parses `wg show DEVICE dump`, whose fields are separated by tabs. Its first line begins with the private key, the
 * public key and the port. Each further line is a peer: key, preshared key, endpoint, allowed IPs, last handshake.
 */
export async function readDevice(): Promise<DeviceState> {
  const lines = (await runWg(['show', device, 'dump'])).trim().split('\n');
  const [own = [], ...rows] = lines.map((line) => line.split('\t'));
  const peers = rows.map(([key = '', , endpoint, allowed = '', handshakeSeconds]) => ({
    key,
    endpoint,
    allowedIps: allowed === '(none)' ? [] : allowed.split(',').toSorted(),
    isConnected: Date.now() - Number(handshakeSeconds) * 1_000 < sessionMs,
  }));
  const [, publicKey = '', listenPort] = own;
  return { publicKey, port: Number(listenPort), peers };
}

/**
 * Runs `wg` with pipes as its input and outputs, where Node would give it Unix sockets. Ubuntu's AppArmor profile lets
 * `wg` open no key outside /etc/wireguard, and has no rule for writing to such a socket. Pipes are not restricted.
 *
 * The error has only a message, because the output of `wg` can contain the private key.
 */
export function runWg(args: readonly string[], input = ''): Promise<string> {
  const script = 'exec wg "$@" < <(cat) > >(cat) 2> >(cat >&2)';
  // With a socket as its input, bash would read .bashrc.
  return runProgram('bash', ['--norc', '-c', script, 'bash', ...args], { input }).catch(({ detail }: ProgramError) => {
    throw new Error(`wg ${args.join(' ')}: ${detail}`);
  });
}

async function createDevice(log: Logger): Promise<void> {
  try {
    await runIpBatch([`link add ${device} type wireguard`]);
    return log.info({ implementation: 'kernel' }, 'wireguard device created');
  } catch (error) {
    if (!/unknown device type|not supported/i.test((error as Error).message)) throw error;
  }
  // wireguard-go moves to the background, and ends when its device is deleted. With these variables it would stay in
  // the foreground or keep its outputs open.
  const env = { LOG_LEVEL: undefined, WG_PROCESS_FOREGROUND: undefined };
  // In the kubelet's unit, it would end with each restart of the kubelet.
  const isInUnit = process.env['INVOCATION_ID'] !== undefined && existsSync('/run/systemd/system');
  const scope = isInUnit ? ['systemd-run', '--scope', '--quiet', '--collect'] : [];
  const [program, ...args] = [...scope, 'wireguard-go', device];
  await runProgram(program, args, { env }).catch((cause: Error) => {
    throw new Error(`this kernel has no WireGuard, and wireguard-go did not start: ${cause.message}`, { cause });
  });
  log.info({ implementation: 'wireguard-go' }, 'wireguard device created');
}

/** Returns the private key. Other nodes learn a new key from the Node, so a lost one is replaced. */
async function ensureKey({ dir, log }: DeviceOptions): Promise<string> {
  const path = join(dir, 'wireguard.key');
  if (existsSync(path)) {
    const stored = await readFile(path, 'utf8');
    if (keyPattern.test(stored.trimEnd())) return stored;
    log.warn({ path }, 'damaged wireguard key replaced');
  }
  await mkdir(dir, { recursive: true });
  const key = await runWg(['genkey']);
  await writeFileAtomically(path, key);
  return key;
}

/** One route leads to all other nodes, because WireGuard chooses the peer. */
async function ensureFamily({ podCidr, clusterCidr }: PodRange, link: ObservedLink | undefined, log: Logger) {
  const family = familyOf(podCidr);
  if (family === 6) for (const sysctl of ipv6Sysctls(device)) await setSysctl(...sysctl, log);
  const address = tunnelAddressOf(podCidr);
  const oldAddresses = addressesOf(link, family).filter(({ local }) => local !== address);
  const oldRoutes = (await readRoutes(family)).filter((route) => isKubeletRoute(route) && route.dst !== clusterCidr);
  await runIpBatch([
    `addr replace ${addressArguments(address, bitsOf({ family }), device)}`,
    `route replace ${clusterCidr} dev ${device} metric ${metrics.tunnel} ${proto}`,
    ...oldRoutes.map(({ dst }) => `route del ${dst} ${proto}`),
    ...oldAddresses.map(({ local, prefixlen }) => `addr del ${local}/${prefixlen} dev ${device}`),
  ]);
}
