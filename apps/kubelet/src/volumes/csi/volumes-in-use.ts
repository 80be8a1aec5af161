import { nodes, type Node } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';
import { maxTimerMs } from '../../timers.ts';
import { TaskQueue } from './task-queue.ts';

export interface VolumesInUseOptions {
  readonly client: RestClient;
  readonly log: Logger;
  /** Returns the unique names of the attachable volumes that pods want, or that are still staged or published. */
  inUse(): string[];
  /** Called when the volumes in the status of the Node have changed. */
  changed(): void;
}

/**
 * Writes status.volumesInUse of the Node. The controller detaches no volume in that list while the node is healthy, so a
 * volume may be mounted once one version of the Node lists it both as in use and as attached.
 */
export class VolumesInUse {
  readonly #options: VolumesInUseOptions;
  readonly #queue = new TaskQueue();
  #node: Node | undefined;
  #followedVersion = 0n;
  /** The list in a write whose outcome is not known yet. */
  #sent: readonly string[] | undefined;

  constructor(options: VolumesInUseOptions) {
    this.#options = options;
    const failed = (err: unknown): void => options.log.warn({ err }, 'volumes in use not written');
    this.#queue.set('write', { run: () => this.#write(), failed });
  }

  mayMount(name: string): boolean {
    const { volumesInUse = [], volumesAttached = [] } = this.#node?.status ?? {};
    const staysInUse = volumesInUse.includes(name) && (this.#sent?.includes(name) ?? true);
    return staysInUse && volumesAttached.some((attached) => attached.name === name);
  }

  /** Receives the Node from the informer. */
  follow(node: Node): void {
    // The versions of an informer go back only if the store was replaced.
    if (versionOf(node) < this.#followedVersion) this.#node = undefined;
    this.#followedVersion = versionOf(node);
    if (this.#keep(node)) this.#options.changed();
    this.update();
  }

  /** Called when the result of `inUse` may have changed. */
  update(): void {
    this.#queue.hurry('write');
  }

  async #write(): Promise<number> {
    if (this.#node === undefined || this.#isCurrent()) return maxTimerMs;
    this.#sent = this.#options.inUse().sort();
    const patch = { status: { volumesInUse: this.#sent } };
    const api = this.#options.client.resource(nodes);
    this.#keep(await api.patch(this.#node.metadata.name, patch, { type: 'merge', subresource: 'status' }));
    this.#sent = undefined;
    this.#options.changed();
    return maxTimerMs;
  }

  #isCurrent(): boolean {
    return this.#sent === undefined && deepEqual(this.#node?.status?.volumesInUse ?? [], this.#options.inUse().sort());
  }

  /** Stores the Node, unless it is older than the response to a write. Reports whether its volumes have changed. */
  #keep(node: Node): boolean {
    const before = this.#node;
    if (before !== undefined && versionOf(node) < versionOf(before)) return false;
    this.#node = node;
    return !deepEqual(volumesOf(before), volumesOf(node));
  }
}

function versionOf({ metadata }: Node): bigint {
  return BigInt(metadata.resourceVersion ?? '0');
}

function volumesOf(node: Node | undefined): unknown {
  return [node?.status?.volumesInUse ?? [], node?.status?.volumesAttached ?? []];
}
