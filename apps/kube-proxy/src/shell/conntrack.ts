import { networkInterfaces } from 'node:os';
import { ProgramError, runProgram } from '@wherry/basics';
import type { IpFamily, UdpServicePort } from '@wherry/service-rules';
import { parseConntrackFlows, findStaleUdpFlows } from '../core/udp-flows.ts';

/** Maximum number of different flows that one call of clean() ends. The next call ends the rest. */
const maxFlowsPerPass = 500;

/** Ends UDP flows to endpoints that are no longer in use. It needs the program `conntrack`. */
export class UdpFlowCleaner {
  readonly #family: IpFamily;
  readonly #prefix: readonly string[];
  readonly #own: () => readonly string[];
  #known: readonly UdpServicePort[] = [];
  /** UDP ports of deleted or changed Services that may still have flows. */
  #removed: readonly UdpServicePort[] = [];
  #isComplete = true;

  /**
   * @param prefix words before each command, such as those of nsenter
   * @param own returns the addresses of this node
   */
  constructor(family: IpFamily, prefix: readonly string[] = [], own: () => readonly string[] = ownAddresses) {
    this.#family = family;
    this.#prefix = prefix;
    this.#own = own;
  }

  /**
   * Ends flows to unused endpoints, and returns the number of different flows. Call this after the rules were written.
   * It runs `conntrack` only if a Service has changed.
   * @throws {Error} if conntrack is missing or fails; the next call tries again
   */
  async clean(current: readonly UdpServicePort[]): Promise<number> {
    const isCurrent = new Set(current);
    const isKnown = new Set(this.#known);
    const removed = [...this.#removed, ...this.#known.filter((target) => !isCurrent.has(target))];
    if (this.#isComplete && removed.length === 0 && current.every((target) => isKnown.has(target))) return 0;
    const listed = await this.#run('-L', '-p', 'udp', '-f', `ipv${this.#family}`);
    const stale = findStaleUdpFlows(parseConntrackFlows(listed), { current, removed, own: this.#own() }).slice(
      0,
      maxFlowsPerPass,
    );
    for (const { destination, port, answeredBy } of stale) {
      const [, replyAddress = '', replyPort = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(answeredBy) ?? [];
      const request = ['--orig-dst', destination, '--orig-port-dst', String(port)];
      await this.#run('-D', '-p', 'udp', ...request, '--reply-src', replyAddress, '--reply-port-src', replyPort);
    }
    this.#isComplete = stale.length < maxFlowsPerPass;
    this.#known = current;
    this.#removed = this.#isComplete ? [] : removed;
    return stale.length;
  }

  async #run(...args: string[]): Promise<string> {
    const [program = '', ...words] = [...this.#prefix, 'conntrack', ...args];
    try {
      return await runProgram(program, words, { timeoutMs: 10_000 });
    } catch (error) {
      // conntrack fails if the flow has ended in the meantime.
      if (error instanceof ProgramError && error.errorOutput.includes('0 flow entries have been deleted')) return '';
      throw error;
    }
  }
}

function ownAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map(({ address }) => address));
}
