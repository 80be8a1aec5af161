import { randomBytes } from 'node:crypto';
import { recordType } from '../core/codes.ts';
import type { DnsRequest } from '../core/request.ts';
import type { Forwarder } from './forwarder.ts';
import { questionFor } from './resolver.ts';

/**
 * Detects forwarding loops, like the plugin `loop` of CoreDNS. It forwards a question for a random name. If this server
 * receives the question itself, an upstream server forwards questions back to it.
 */
export class LoopProbe {
  readonly #labels = [randomBytes(8).toString('hex'), randomBytes(8).toString('hex')];
  readonly #onLoop: () => void;

  constructor(onLoop: () => void) {
    this.#onLoop = onLoop;
  }

  /** Whether a received question is the probe. If so, calls `onLoop`. */
  readonly isProbe = ({ labels }: DnsRequest): boolean => {
    if (labels.length !== 2 || labels[0] !== this.#labels[0] || labels[1] !== this.#labels[1]) return false;
    this.#onLoop();
    return true;
  };

  async run(forwarder: Forwarder): Promise<void> {
    // Clients normally never ask for this record type.
    await forwarder.forward(questionFor(this.#labels.join('.'), { id: 0, flags: 0, type: recordType.HINFO }));
  }
}
