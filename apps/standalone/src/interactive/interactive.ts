// The additions of plain `wherry play` and of the playground. Other clusters do not load this folder.
import type { RestClient } from '@wherry/client';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import { removeIngressController, startIngressController } from './ingress-controller.ts';
import { followStoppedParts, readSavedParts, removeStoppedParts, type PartsContext } from './stopped-parts.ts';
import { warnOfUnsimulated } from './warnings.ts';

interface InteractiveOptions extends Pick<PartsContext, 'onStoppedParts'> {
  /** The ingress controller listens on the first of these ports that is free. 0 is any free port. */
  readonly ingressPorts: readonly number[];
  /** Whether the parts that an earlier run with the same data has stopped stay stopped. */
  readonly keepsStoppedParts?: boolean;
}

/**
 * Gives a lifelike cluster an ingress controller, and lets users stop its parts by an annotation.
 *
 * @example
 * await startClusterWith(lifelikeOptions, { interactive: new Interactive({ ingressPorts: [8880, 0] }) });
 */
export class Interactive {
  readonly warningsForObject = warnOfUnsimulated;
  readonly #options: InteractiveOptions;

  constructor(options: InteractiveOptions) {
    this.#options = options;
  }

  /** Returns the parts that the cluster must not start. */
  async readStoppedParts(client: RestClient): Promise<string[]> {
    if (!this.#options.keepsStoppedParts) return [];
    return (await readSavedParts(client)) ?? [];
  }

  async start(stopped: readonly string[], context: PartsContext & { network: SimulatedNetwork }): Promise<void> {
    const { ingressPorts, onStoppedParts } = this.#options;
    await Promise.all([
      startIngressController(ingressPorts, context),
      followStoppedParts(stopped, { ...context, onStoppedParts }),
    ]);
  }
}

/** Removes the objects by which the data of an interactive cluster would promise features that this one lacks. */
export async function removeInteractiveObjects(client: RestClient): Promise<void> {
  await Promise.all([removeIngressController(client), removeStoppedParts(client)]);
}
