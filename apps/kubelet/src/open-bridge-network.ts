import type { Node } from '@wherry/api';
import type { Informer } from '@wherry/client';
import { Iptables } from '@wherry/node-iptables';
import { nodeReference } from './events.ts';
import { followNodes } from './network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork, type BridgeOptions } from './network/bridge/bridge.ts';
import { readRecordedRange, recordRange, type RecordedRange } from './network/bridge/recorded-range.ts';
import { NetworkReadiness } from './network/cni/network-readiness.ts';
import { cniConfigFolder, type NetworkOpener, type PodNetworkOptions, waitForPodCidr } from './network-opener.ts';
import { runPeriodically } from './timers.ts';

/** Opens the built-in pod network: with the recorded range if static pods need it early, and then completely. */
export class BridgeOpener implements NetworkOpener {
  readonly #input: PodNetworkOptions;
  readonly #dir: string;
  /** Defined if the runtime connects the sandboxes, which it can do after it has read the kubelet's configuration. */
  readonly #readiness: NetworkReadiness | undefined;
  /** The last attempt to open the bridge. Only one bridge may assign addresses, so attempts follow each other. */
  #bridge: Promise<BridgeNetwork | undefined> | undefined;

  constructor(input: PodNetworkOptions) {
    this.#input = input;
    this.#dir = `${input.options.rootDir}/network`;
    const { cni } = input.local.runtime;
    this.#readiness = cni && new NetworkReadiness(() => cni.findProblem(), input.changed, input.log);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#readiness?.run(signal);
  }

  /** Opens the bridge with the range that the node had last. After a failure, static pods wait for the apiserver. */
  async openRecorded(): Promise<void> {
    this.#bridge ??= this.#resume().catch((error: unknown) => {
      this.#input.log.warn({ err: error }, 'pod network not opened without the apiserver');
      return undefined;
    });
    await this.#bridge;
  }

  /**
   * Waits until the node has a pod CIDR range. Then creates the routes to the pods of other nodes, and the bridge for
   * the pods of this node.
   */
  async open(ownNode: Informer<Node>, signal: AbortSignal): Promise<() => Promise<unknown>> {
    const { options, settings, client, recorder, local, observer, log, changed } = this.#input;
    const { backend, clusterCidr, mtu } = settings;
    const podCidr = options.podCidr || (await waitForPodCidr(ownNode, signal));
    const others = await followNodes({
      client,
      ownNode,
      nodeName: local.name,
      address: local.address,
      backend,
      podCidr,
      clusterCidr,
      mtu,
      log,
      changed,
      problem: ({ message }) => recorder.event(nodeReference(local.name), 'Warning', 'PodNetworkProblem', message),
    });
    observer.nodeNetwork = others.network;
    const range = { podCidr, mtu: others.network.mtu };
    const opening = this.#complete(this.#bridge, range);
    this.#bridge = opening;
    const bridge = await opening;
    changed();
    log.info({ podCidr }, 'pod network ready');
    await recordRange(this.#dir, range).catch((error: unknown) => log.warn({ err: error }, 'pod range not recorded'));
    const notRepaired = (error: unknown): void => log.warn({ err: error }, 'pod network not checked');
    const repair = () => runPeriodically(options.relistPeriod, () => bridge.ensure(), notRepaired, signal);
    return () => Promise.all([others.run(signal), repair()]);
  }

  async #resume(): Promise<BridgeNetwork | undefined> {
    const range = await readRecordedRange(this.#dir);
    return range && this.#use(await BridgeNetwork.resume(await this.#bridgeOptions(range)));
  }

  async #complete(
    resuming: Promise<BridgeNetwork | undefined> | undefined,
    range: RecordedRange,
  ): Promise<BridgeNetwork> {
    const resumed = await resuming;
    if (resumed?.podCidr === range.podCidr) {
      await resumed.ensure();
      return resumed;
    }
    await resumed?.abandonRange();
    return this.#use(await BridgeNetwork.open(await this.#bridgeOptions(range)));
  }

  #use(bridge: BridgeNetwork): BridgeNetwork {
    this.#input.observer.network = bridge;
    return bridge;
  }

  async #bridgeOptions({ podCidr, mtu }: RecordedRange): Promise<BridgeOptions> {
    const { settings, observer, log } = this.#input;
    const readiness = this.#readiness;
    return {
      runtimeCni: readiness && { configFolder: () => cniConfigFolder(this.#input), problem: () => readiness.problem },
      iptables: await Iptables.open(),
      dir: this.#dir,
      podCidr,
      clusterCidr: settings.clusterCidr,
      mtu: () => observer.nodeNetwork?.mtu ?? mtu,
      nodeNetwork: settings.backend,
      log,
    };
  }
}
