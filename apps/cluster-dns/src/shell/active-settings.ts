import type { Logger } from '@wherry/daemon';
import type { HostNames } from '../core/host-names.ts';
import type { DnsRequest } from '../core/request.ts';
import { parseSettings } from '../core/settings.ts';
import type { UpstreamServer } from '../core/upstreams.ts';
import type { Forwarder } from './forwarder.ts';
import { LoopProbe } from './loop-probe.ts';

export interface ActiveSettingsOptions {
  readonly hostNames: HostNames;
  readonly forwarder: Forwarder;
  readonly domain: string;
  /** The servers to use if the settings name none. */
  readonly upstreams: readonly UpstreamServer[];
  readonly log: Logger;
}

/** Passes the settings of the ConfigMap to the parts of the server, and checks new upstream servers for a loop. */
export class ActiveSettings {
  readonly #options: ActiveSettingsOptions;
  /** Whether a ConfigMap without mistakes, or the lack of one, has been read. */
  #hasGoodSettings = false;
  #probe: LoopProbe | undefined;

  constructor(options: ActiveSettingsOptions) {
    this.#options = options;
  }

  /** Whether `update` has been called. Before that, a question for a stub domain would go to the wrong servers. */
  get isLoaded(): boolean {
    return this.#probe !== undefined;
  }

  readonly isLoopProbe = (request: DnsRequest): boolean => this.#probe?.isProbe(request) === true;

  /**
   * Uses the data of the ConfigMap. If it has a mistake, the last good settings stay. A server that has just started
   * has none, so it uses the correct entries.
   *
   * @returns the message about the mistakes, if there are any
   */
  update(data: Readonly<Record<string, string>>): string | undefined {
    const { hostNames, forwarder, domain, log } = this.#options;
    const { settings, problems } = parseSettings(data, domain);
    const isGood = problems.length === 0;
    if (isGood || !this.#hasGoodSettings) {
      const { hosts, stubDomains, upstreams = this.#options.upstreams } = settings;
      hostNames.configure(settings);
      forwarder.setServers(upstreams, stubDomains);
      this.#detectLoop(upstreams);
      log.info({ hosts: hosts.size, stubDomains: stubDomains.size, upstreams }, 'settings loaded');
    }
    this.#hasGoodSettings ||= isGood;
    if (isGood) return undefined;
    const effect = this.#hasGoodSettings ? 'The last good settings stay in use' : 'Only the correct entries are used';
    log.error({ problems, effect }, 'invalid settings');
    return `${problems.join('; ')}. ${effect}.`;
  }

  #detectLoop(upstreams: readonly UpstreamServer[]): void {
    const { forwarder, log } = this.#options;
    this.#probe = new LoopProbe(() => {
      if (!forwarder.hasForwardingLoop)
        log.error({ upstreams }, 'forwarding loop detected, upstream servers are no longer used');
      forwarder.hasForwardingLoop = true;
    });
    this.#probe.run(forwarder).catch((error: unknown) => log.warn({ err: error }, 'loop probe failed'));
  }
}
