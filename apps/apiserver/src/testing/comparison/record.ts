import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { accepted } from '../maximal-objects.ts';
import { removeAt, type Json } from '../maximal.ts';
import type { Random } from '../random.ts';
import { changesOf, formatChange, type Change } from './changes.ts';
import type { GeneratedScenario } from './scenarios.ts';
import { Session, type Answer, type Scenario } from './session.ts';

/** A scenario with upstream's answers to its changed requests. */
export interface Recording extends Scenario {
  readonly cases: readonly (readonly [changes: readonly Change[], answer: Answer])[];
}

const betaVersions = { MutatingAdmissionPolicy: 'v1beta1', MutatingAdmissionPolicyBinding: 'v1beta1' };
/** The number of requests with two changes, for each request with one. */
const shareOfPairs = 0.2;

/** Generates the requests of scenarios, and sends them to upstream's apiserver. */
export class Recorder {
  readonly #upstream: RestClient;
  readonly #random: Random;
  readonly #share: number;
  readonly #sent = new Set<string>();

  /** @param share the share of all requests that is sent, from 0 to 1 */
  constructor(upstream: RestClient, random: Random, share: number) {
    this.#upstream = upstream;
    this.#random = random;
    this.#share = share;
  }

  async record(generated: GeneratedScenario): Promise<Recording> {
    const { type, verb, body, withheld } = generated;
    const scenario = { type, verb, body, withheld, object: structuredClone(generated.object) };
    const session = await accepted(scenario.object, () => this.#open(scenario));
    const requests = this.#requests({ ...generated, ...scenario });
    const cases = (await session.askAll(requests))
      .map((answer, index) => [requests[index]!, answer] as const)
      // Some invalid Jobs make upstream's handler panic.
      .filter(([, { code, message }]) => code !== 0 && unknownFields(message).length === 0);
    await session.close();
    return { ...scenario, cases };
  }

  /** Opens a session after removing the fields that upstream's version does not have. */
  async #open(scenario: Scenario): Promise<Session> {
    const session = new Session(this.#upstream, scenario, betaVersions);
    try {
      await session.open();
      await session.send([]);
      return session;
    } catch (error) {
      await session.close();
      const unknown = error instanceof StatusError ? unknownFields(error.message) : [];
      if (unknown.filter((field) => removeAt(scenario.object, field)).length === 0) throw error;
      return this.#open(scenario);
    }
  }

  #requests({ type, verb, schema, object, body, withheld, isSpecial }: GeneratedScenario): Change[][] {
    const isAboutStatus = verb === 'status' || verb === 'approval';
    const all = [...changesOf(schema, body ?? (object as Json))].filter(([path]) => {
      const isIdentity = path[0] === 'metadata' && (path.length === 1 || path[1] === 'name' || path[1] === 'namespace');
      if (isIdentity && verb !== 'create') return false;
      return isAboutStatus ? path[0] === 'status' : path[0] !== 'status' || type === 'v1 Node';
    });
    const fresh = all.filter((change) => {
      const key = `${type} ${verb} ${withheld?.join()} ${formatChange(change).replaceAll(/\[\d+\]/g, (index) => (index === '[0]' ? '' : '+'))}`;
      const isNew = !this.#sent.has(key);
      this.#sent.add(key);
      return isNew || (isSpecial && (change[0][0] !== 'metadata' || change[0].length > 2));
    });
    const random = this.#random;
    const pairs = fresh.filter(() => random.chance(shareOfPairs)).map((change) => [change, random.pick(all)]);
    return [[], ...[...fresh.map((change) => [change]), ...pairs].filter(() => random.chance(this.#share))];
  }
}

function unknownFields(message = ''): string[] {
  return [...message.matchAll(/unknown field "([^"]+)"/g)].map(([, field]) => field!);
}
