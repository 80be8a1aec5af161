import type { NodeCondition, NodeStatus } from '@wherry/api';

const conditionType = 'DuplicateNode';
/** Time for which the condition stays after the other host has last written the status. */
const rememberMs = 120_000;

/**
 * Detects a second host with the name and certificate of this node, such as a copy of its virtual machine. Both
 * kubelets run the same pods, and overwrite each other's status.
 */
export class OtherHostDetector {
  #isOwnStatus = false;
  #replacedAtMs = Number.NEGATIVE_INFINITY;
  #other: { address: string; since: string } | undefined;

  /**
   * Receives each stored status. A foreign one counts only if it replaces an own one for the second time, because a
   * host may reboot or move, and a restored backup brings the status from before back.
   */
  observe(stored: NodeStatus | undefined, own: { address: string; bootId: string }, nowMs: number): void {
    const address = stored?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    if (address === undefined) return;
    const isOwn = address === own.address && stored?.nodeInfo?.bootID === own.bootId;
    if (this.#isOwnStatus && !isOwn) {
      const since = this.#other?.since ?? new Date(nowMs).toISOString().replace(/\.\d+/, '');
      if (nowMs - this.#replacedAtMs <= rememberMs) this.#other = { address, since };
      this.#replacedAtMs = nowMs;
    }
    this.#isOwnStatus = isOwn;
    if (nowMs - this.#replacedAtMs > rememberMs) this.#other = undefined;
  }

  /** Returns the entries of a strategic merge patch that add or remove the condition. */
  conditionChanges(
    stored: NodeStatus | undefined,
    address: string,
  ): (NodeCondition | { type: string; $patch: 'delete' })[] {
    const isStored = stored?.conditions?.some(({ type }) => type === conditionType) === true;
    if (this.#other === undefined) return isStored ? [{ type: conditionType, $patch: 'delete' }] : [];
    if (isStored) return [];
    const message = `the hosts ${address} and ${this.#other.address} both run a kubelet with the name of this node: run "wherry reset" on the copy, and join it with another --node-name`;
    return [
      { type: conditionType, status: 'True', reason: 'SecondKubelet', message, lastTransitionTime: this.#other.since },
    ];
  }
}
