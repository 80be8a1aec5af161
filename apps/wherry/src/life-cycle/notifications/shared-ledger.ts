import { type ConfigMap, configMaps } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import type { Timing } from '../../config/notification-settings.ts';
import { decodeLedger, emptyLedger, type Ledger } from './ledger.ts';

const metadata = { namespace: 'kube-system', name: 'wherry-notifications' };
const timeoutMs = 10_000;
/** The time that the reporter has for its messages. */
const sendingMs = 40_000;

/**
 * The ledger of the whole cluster, in a ConfigMap. One control plane, the reporter, examines the cluster and sends the
 * messages. When it fails, another one continues with its ledger. The ConfigMap has subjects and times, and no URL.
 */
export class SharedLedger {
  ledger: Ledger;
  readonly #client: RestClient;
  #stored: ConfigMap | undefined;

  private constructor(client: RestClient, stored: ConfigMap | undefined) {
    this.#client = client;
    this.#stored = stored;
    this.ledger = stored?.data?.['version'] === '1' ? parseLedger(stored.data['ledger'] ?? '') : emptyLedger;
  }

  static async read(client: RestClient): Promise<SharedLedger> {
    const options = { namespace: metadata.namespace, signal: AbortSignal.timeout(timeoutMs) };
    try {
      return new SharedLedger(client, await client.resource(configMaps).get(metadata.name, options));
    } catch (error) {
      if (isStatusReason(error, 'NotFound')) return new SharedLedger(client, undefined);
      throw error;
    }
  }

  /** Whether a node is the reporter, or may replace it. */
  isTurnOf(node: string, readyNodes: readonly string[], { intervalMs }: Timing, nowMs: number): boolean {
    const reporter = this.#stored?.data?.['reporter'] ?? '';
    const isLate = Math.abs(nowMs - this.ledger.checkedAtMs) > 2 * intervalMs + sendingMs;
    return reporter === node || isLate || !readyNodes.includes(reporter);
  }

  /**
   * Stores the ledger. Without a reporter, the next control plane takes the turn.
   * @returns false if another control plane has written since the last read or write
   */
  async save(reporter: string): Promise<boolean> {
    const data = { version: '1', reporter, ledger: JSON.stringify(this.ledger) };
    const resource = this.#client.resource(configMaps);
    const options = { signal: AbortSignal.timeout(timeoutMs) };
    try {
      this.#stored = await (this.#stored === undefined
        ? resource.create({ metadata, data }, options)
        : resource.update({ ...this.#stored, data }, options));
      return true;
    } catch (error) {
      if (isStatusReason(error, 'Conflict') || isStatusReason(error, 'AlreadyExists')) return false;
      throw error;
    }
  }
}

function parseLedger(text: string): Ledger {
  try {
    return decodeLedger(JSON.parse(text));
  } catch {
    // The next write replaces a text that somebody has changed.
    return emptyLedger;
  }
}
