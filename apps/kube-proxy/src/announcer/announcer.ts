import { writeFile } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isAlreadyExists, isConflict, isForbidden, isNotFound } from '@wherry/apimachinery';
import { type Lease, leases } from '@wherry/api';
import { familyOf, hostCidr, poll, runProgram } from '@wherry/basics';
import { formatMicroTime, Informer, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { addressOfLease, announcedLabel, findInterfaceFor, leaseNameOf } from './pool-addresses.ts';
import {
  addressLifetimeMs,
  type AnnouncerState,
  leaseDurationMs,
  nextLeaseSteps,
  observeLease,
  type ObservedLease,
  type LeaseStep,
} from './lease-steps.ts';

const requestTimeoutMs = 1_500;
const programTimeoutMs = 3_000;
/** Maximum random delay before a node takes a free address, so that the nodes share the addresses. */
const spreadMs = 200;
/** Interval between gratuitous ARP requests for an address, in case a neighbour missed one. */
const repeatMs = 30_000;
/**
 * Time for which this node takes no addresses after it failed to add one to its interface, so that other nodes can take
 * them.
 */
const afterFailureMs = 5_000;
/** Time for which a hand-over waits for another node. It is shorter than the lifetime of a renewed address. */
const handOverMs = 2_500;

export interface AnnouncerOptions {
  readonly client: RestClient;
  /** Namespace of the Leases. The announcer deletes those of other addresses. */
  readonly namespace: string;
  readonly node: string;
  /** Returns the addresses to announce, and for each whether this node can receive its traffic. */
  readonly addresses: () => ReadonlyMap<string, boolean>;
  readonly log: Logger;
}

/**
 * Announces addresses of load balancers or of the API on the local network. The node that holds the Lease of an address
 * adds the address to its network interface, so that its kernel answers ARP requests or neighbour solicitations.
 * The address has a lifetime, after which the kernel removes it, for example because this process ended or cannot reach the
 * apiserver.
 */
export class Announcer {
  readonly #options: AnnouncerOptions;
  #informer: Informer<Lease> | undefined;
  readonly #seen = new Map<string, ObservedLease>();
  readonly #renewedMs = new Map<string, number>();
  readonly #triedMs = new Map<string, number>();
  readonly #announcedMs = new Map<string, number>();
  readonly #written = new Map<string, Lease>();
  #failedMs = -Infinity;
  #isHandOverDue = false;
  #needed = Promise.withResolvers<void>();
  #wake: () => void = () => undefined;

  constructor(options: AnnouncerOptions) {
    this.#options = options;
  }

  /** Call this after each change of the addresses. While there is none, no Lease is watched. */
  notify(): void {
    if (this.#options.addresses().size > 0) this.#needed.resolve();
    this.#wake();
  }

  /** Gives the addresses to other nodes without a gap. Call this when they will soon stop working on this node. */
  requestHandOver(): void {
    this.#isHandOverDue = true;
    this.#wake();
  }

  /** Announces addresses until the signal aborts, and then hands them over. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#needed.resolve(), { once: true });
    while (!signal.aborted) {
      await this.#needed.promise;
      if (signal.aborted) return;
      this.#seen.clear();
      this.#informer = this.#createInformer();
      const done = new AbortController();
      const working = this.#work(signal, done.signal).finally(() => done.abort());
      await Promise.all([this.#informer.run(done.signal), working]);
    }
  }

  #createInformer(): Informer<Lease> {
    const options = this.#options;
    const informer = new Informer(options.client, leases, {
      namespace: options.namespace,
      onError: (error, delayMs) =>
        options.log.warn({ err: error, resource: 'leases', delayMs }, 'list or watch failed'),
    });
    const see = ({ metadata, spec }: Lease): void => {
      const address = addressOfLease(metadata.name);
      if (spec.holderIdentity !== options.node) this.#written.delete(address);
      this.#seen.set(address, observeLease(this.#seen.get(address), spec, performance.now()));
      this.#wake();
    };
    informer.addHandler({
      onAdd: see,
      onUpdate: (_old, lease) => see(lease),
      onDelete: ({ metadata }) => {
        this.#seen.delete(addressOfLease(metadata.name));
        this.#written.delete(addressOfLease(metadata.name));
        this.#wake();
      },
    });
    return informer;
  }

  /** @param requests outlasts `signal`, because a hand-over needs the outcome of the last write */
  async #work(signal: AbortSignal, requests: AbortSignal): Promise<void> {
    await this.#informer?.waitForSync(signal);
    while (!signal.aborted) {
      // The watch must end, because a disabled add-on takes the permission for it away.
      if (this.#seen.size === 0 && this.#options.addresses().size === 0) {
        this.#needed = Promise.withResolvers();
        return;
      }
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      if (this.#isHandOverDue) await this.#handOver(requests);
      const { steps, waitMs: stepMs } = nextLeaseSteps(this.#state(), performance.now());
      const failureMs = this.#failedMs + afterFailureMs - performance.now();
      const waitMs = failureMs > 0 ? Math.min(failureMs, stepMs) : stepMs;
      await this.#take(steps, requests);
      const timer = new AbortController();
      const waited = sleep(steps.length > 0 ? 0 : waitMs, undefined, {
        signal: AbortSignal.any([signal, timer.signal]),
      });
      // The wait ends early if it is aborted.
      await Promise.race([woken, waited.catch(() => undefined)]);
      timer.abort();
    }
    await this.#handOver(requests);
  }

  /** Releases the Leases, and keeps each address on the interface until another node has taken its Lease. */
  async #handOver(signal: AbortSignal): Promise<void> {
    this.#isHandOverDue = false;
    const { node, addresses, log } = this.#options;
    const holderOf = (address: string): string => this.#seen.get(address)?.holder ?? '';
    const isTaken = (address: string): boolean => !['', node].includes(holderOf(address));
    const hold = (address: string): LeaseStep => ({ address, action: 'hold' });
    const own = [...addresses().keys()].filter((address) => holderOf(address) === node);
    await this.#take(own.map(hold), signal);
    const limit = AbortSignal.timeout(handOverMs);
    const offer = async (address: string): Promise<boolean> => {
      if (holderOf(address) === node && !limit.aborted)
        await this.#release(address, limit).catch((error: unknown) => {
          this.#written.delete(address);
          log.warn({ err: error, address }, 'could not release the lease of a load balancer address');
        });
      if (!isTaken(address)) return false;
      await this.#removeAddress(address);
      log.info({ address, node: holderOf(address) }, 'address handed over');
      return true;
    };
    await Promise.all(own.map((address) => poll(() => offer(address), { timeoutMs: handOverMs, intervalMs: 100 })));
    // Without another node, an address stays for its lifetime, which bridges a quick restart.
    await this.#take(own.filter((address) => holderOf(address) === '').map(hold), signal);
  }

  #state(): AnnouncerState {
    const interfaces = networkInterfaces();
    const hasFailed = performance.now() - this.#failedMs < afterFailureMs;
    const addresses = [...this.#options.addresses()].map(([address, isUsable]): [string, boolean] => [
      address,
      isUsable && !hasFailed && findInterfaceFor(address, interfaces) !== undefined,
    ]);
    return {
      node: this.#options.node,
      addresses: new Map(addresses),
      leases: this.#seen,
      renewedMs: this.#renewedMs,
      triedMs: this.#triedMs,
    };
  }

  /** Changes the Leases, and renews the addresses on the interface with one `ip` process. */
  async #take(steps: readonly LeaseStep[], signal: AbortSignal): Promise<void> {
    const { log } = this.#options;
    const held = await Promise.all(
      steps.map(async (step): Promise<HeldAddress[]> => {
        try {
          if (step.action === 'hold') return await this.#hold(step.address, signal);
          await this.#giveUp(step, signal);
        } catch (error) {
          this.#written.delete(step.address);
          const isOtherFaster = isConflict(error) || isAlreadyExists(error);
          if (!signal.aborted && !isOtherFaster)
            log.warn({ err: error, ...step }, 'could not update the lease of a load balancer address');
        }
        return [];
      }),
    );
    const all = held.flat();
    // The addresses also work without an announcement, after the caches of the neighbours have expired.
    const warn = (error: unknown): void => log.warn({ err: error }, 'could not announce load balancer addresses');
    await advertiseNewAddresses(all).catch(warn);
    try {
      await runIp(all.flatMap(addressCommand));
    } catch (error) {
      this.#failedMs = performance.now();
      log.error({ err: error, addresses: all.map(({ address }) => address) }, 'could not add load balancer addresses');
      return;
    }
    await runIp(
      all.flatMap((one) => this.#announcement(one)),
      ['-force'],
    ).catch(warn);
  }

  async #hold(address: string, signal: AbortSignal): Promise<HeldAddress[]> {
    const { client, namespace, node, log } = this.#options;
    const isOwn = this.#seen.get(address)?.holder === node;
    // The Lease is read before the delay. If another node changes it during the delay, the apiserver rejects the
    // update.
    const current = this.#current(address);
    if (!isOwn) await sleep(Math.random() * spreadMs, undefined, { signal });
    const startMs = this.#start(address);
    const now = formatMicroTime(Date.now());
    const spec = {
      holderIdentity: node,
      leaseDurationSeconds: leaseDurationMs / 1_000,
      renewTime: now,
      acquireTime: isOwn ? current?.spec.acquireTime : now,
      leaseTransitions: (current?.spec.leaseTransitions ?? 0) + (isOwn || current === undefined ? 0 : 1),
    };
    const resource = client.resource(leases);
    const options = requestOptions(this.#options, signal);
    this.#see(
      current === undefined
        ? await resource.create({ metadata: { name: leaseNameOf(address), namespace }, spec }, options)
        : await resource.update({ ...current, spec }, options),
    );
    this.#renewedMs.set(address, startMs);
    const device = findInterfaceFor(address, networkInterfaces());
    if (device === undefined) return [];
    if (!isOwn) {
      this.#announcedMs.delete(address);
      log.info({ address, device }, 'announcing load balancer address');
    }
    return [{ address, device, renewedMs: startMs }];
  }

  async #giveUp({ address, action }: LeaseStep, signal: AbortSignal): Promise<void> {
    this.#start(address);
    // The address is removed first, because other nodes take it as soon as the Lease is free.
    if (this.#seen.get(address)?.holder === this.#options.node) await this.#removeAddress(address);
    const resource = this.#options.client.resource(leases);
    const current = this.#current(address);
    if (current === undefined) return void this.#seen.delete(address);
    if (action === 'release') return this.#release(address, signal);
    const { uid, resourceVersion } = current.metadata;
    await resource
      .delete(leaseNameOf(address), {
        ...requestOptions(this.#options, signal),
        preconditions: { uid, resourceVersion },
      })
      .catch((error: unknown) => {
        // A disabled add-on has deleted both the Leases and the permission.
        if (!isNotFound(error) && !isForbidden(error)) throw error;
      });
    this.#seen.delete(address);
    this.#written.delete(address);
  }

  async #release(address: string, signal: AbortSignal): Promise<void> {
    const { client, node } = this.#options;
    const current = this.#current(address);
    if (current?.spec.holderIdentity !== node) return;
    const spec = { ...current.spec, holderIdentity: '', renewTime: formatMicroTime(Date.now()) };
    const released = await client.resource(leases).update({ ...current, spec }, requestOptions(this.#options, signal));
    // The watch may already have shown the next holder.
    if (this.#seen.get(address)?.holder === node) this.#see(released);
  }

  async #removeAddress(address: string): Promise<void> {
    const device = findInterfaceFor(address, networkInterfaces());
    if (device === undefined) return;
    await runIp([`address del ${hostCidr(address)} dev ${device}`]).catch((error: unknown) =>
      this.#options.log.info(
        { err: error, address, device },
        'could not remove a load balancer address, which has expired or soon will',
      ),
    );
  }

  #start(address: string): number {
    const nowMs = performance.now();
    this.#triedMs.set(address, nowMs);
    return nowMs;
  }

  /**
   * Returns the Lease of an address as this node last wrote it, because the watch may be behind. If this node did not
   * write the latest version, returns the Lease from the watch.
   */
  #current(address: string): Lease | undefined {
    return (
      this.#written.get(address) ?? this.#informer?.store.get(`${this.#options.namespace}/${leaseNameOf(address)}`)
    );
  }

  #see(lease: Lease): void {
    const address = addressOfLease(lease.metadata.name);
    this.#written.set(address, lease);
    this.#seen.set(address, observeLease(this.#seen.get(address), lease.spec, performance.now()));
  }

  /**
   * Returns the command that makes the kernel send gratuitous ARP requests, which update the neighbour caches of other
   * hosts. Returns none if the last ones were sent a short time ago.
   *
   * The kernel probes a neighbour at the hardware address of its entry. That must be the broadcast address: an entry
   * from an earlier move has the address of the last holder.
   */
  #announcement({ address, device }: HeldAddress): string[] {
    if (familyOf(address) === 6) return [];
    const nowMs = performance.now();
    if (nowMs - (this.#announcedMs.get(address) ?? -Infinity) < repeatMs) return [];
    this.#announcedMs.set(address, nowMs);
    return [`neighbour replace ${address} dev ${device} lladdr ff:ff:ff:ff:ff:ff nud probe`];
  }
}

interface HeldAddress {
  readonly address: string;
  readonly device: string;
  readonly renewedMs: number;
}

/**
 * Returns the command that adds the address to its interface or extends its lifetime. The label distinguishes it from
 * the host's own addresses.
 */
function addressCommand({ address, device, renewedMs }: HeldAddress): string[] {
  const seconds = Math.floor((renewedMs + addressLifetimeMs - performance.now()) / 1_000);
  if (seconds < 1) return [];
  const lifetimes = `valid_lft ${seconds} preferred_lft 0`;
  if (familyOf(address) === 6) return [`address replace ${address}/128 dev ${device} noprefixroute ${lifetimes}`];
  const name = announcedLabel(device);
  const label = name === undefined ? '' : `label ${name} `;
  return [`address replace ${address}/32 dev ${device} ${label}scope link ${lifetimes}`];
}

/**
 * Makes the kernel send an unsolicited neighbour advertisement for each new IPv6 address of these interfaces. It does so at
 * the end of duplicate address detection, so the addresses must not have the flag nodad.
 */
async function advertiseNewAddresses(held: readonly HeldAddress[]): Promise<void> {
  const devices = new Set(held.filter(({ address }) => familyOf(address) === 6).map(({ device }) => device));
  for (const device of devices) await writeFile(`/proc/sys/net/ipv6/conf/${device}/ndisc_notify`, '1');
}

function requestOptions(
  { namespace }: AnnouncerOptions,
  signal: AbortSignal,
): { namespace: string; signal: AbortSignal } {
  return { namespace, signal: AbortSignal.any([signal, AbortSignal.timeout(requestTimeoutMs)]) };
}

/** Runs several `ip` commands in one process. */
async function runIp(commands: readonly string[], flags: readonly string[] = []): Promise<void> {
  if (commands.length === 0) return;
  await runProgram('ip', [...flags, '-batch', '-'], { input: `${commands.join('\n')}\n`, timeoutMs: programTimeoutMs });
}
