import type { EndpointSlice } from '@wherry/api';
import type { IpFamily } from '@wherry/service-rules';
import { FamilyProxy, type FamilyProxyOptions } from './family-proxy.ts';

/**
 * Runs a FamilyProxy for each address family in use. The families of the flags start at once, and another one as soon
 * as the cluster has it. A family stays in use until the process ends.
 */
export class FamilyProxies implements AsyncDisposable {
  readonly primary: FamilyProxy;
  readonly #options: FamilyProxyOptions;
  readonly #proxies = new Map<IpFamily, FamilyProxy>();
  #wake: () => void = () => undefined;

  constructor([first, ...others]: readonly [IpFamily, ...IpFamily[]], options: FamilyProxyOptions) {
    this.#options = options;
    this.primary = this.#add(first);
    for (const family of others) this.#add(family);
  }

  /** @throws {Error} if this host lacks something that a family of the flags needs */
  async open(): Promise<void> {
    for (const proxy of this.#proxies.values()) await proxy.open();
  }

  /** Requests a sync. `slice` is the EndpointSlice that has changed, if any. */
  notify(slice?: EndpointSlice): void {
    for (const family of this.#options.cluster.families) if (!this.#proxies.has(family)) this.#add(family);
    for (const proxy of this.#proxies.values()) proxy.notify(slice);
  }

  /** Whether all families are up to date, and the age of the oldest rules. */
  health(): { readonly healthy: boolean; readonly sinceSuccessMs: number | undefined } {
    const loops = Array.from(this.#proxies.values(), ({ loop }) => loop);
    const ages = loops.flatMap(({ sinceSuccessMs }) => sinceSuccessMs ?? []);
    return {
      healthy: loops.every(({ healthy }) => healthy),
      sinceSuccessMs: ages.length === 0 ? undefined : Math.max(...ages),
    };
  }

  hasRules(family: IpFamily): boolean {
    return this.#proxies.get(family)?.loop.sinceSuccessMs !== undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    const running = new Map<FamilyProxy, Promise<void>>();
    signal.addEventListener('abort', () => this.#wake(), { once: true });
    while (!signal.aborted) {
      for (const proxy of this.#proxies.values()) if (!running.has(proxy)) running.set(proxy, proxy.loop.run(signal));
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    await Promise.all(running.values());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const proxy of this.#proxies.values()) await proxy[Symbol.asyncDispose]();
  }

  #add(family: IpFamily): FamilyProxy {
    const proxy = new FamilyProxy(family, this.#options);
    this.#proxies.set(family, proxy);
    this.#wake();
    return proxy;
  }
}
