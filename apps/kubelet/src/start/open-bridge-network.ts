import type { Node } from '@wherry/api';
import type { Informer } from '@wherry/client';
import { familyOf } from '@wherry/basics';
import { nodeReference } from '../events.ts';
import { followNodes } from '../network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork, type BridgeOptions } from '../network/bridge/bridge.ts';
import { ChainedPlugins } from '../network/bridge/chained-plugins.ts';
import { excludeFromNetworkManager } from '../network/bridge/network-manager.ts';
import { readRecordedRange, recordRange, type RecordedRange } from '../network/bridge/recorded-range.ts';
import { matchPodRanges } from '../network/bridge/pod-range.ts';
import type { RuleWriter } from '../network/bridge/rules/pod-rules.ts';
import { openRuleWriter } from '../network/bridge/rules/rule-writer.ts';
import { NetworkReadiness } from '../network/cni/network-readiness.ts';
import { findExistingSandboxes } from '../network/existing-sandboxes.ts';
import {
  cniConfigFolder,
  type NetworkOpener,
  pluginOptions,
  type PodNetworkOptions,
  waitForPodCidrs,
} from './network-opener.ts';
import { runPeriodically } from '../timers.ts';

/** Opens the built-in pod network: with the recorded range if static pods need it early, and then completely. */
export class BridgeOpener implements NetworkOpener {
  readonly #input: PodNetworkOptions;
  readonly #dir: string;
  readonly #rules: RuleWriter;
  readonly #chain: ChainedPlugins | undefined;
  /** Defined if the runtime connects the sandboxes, which it can do after it has read the kubelet's configuration. */
  readonly #readiness: NetworkReadiness | undefined;
  /** The last attempt to open the bridge. Only one bridge may assign addresses, so attempts follow each other. */
  #bridge: Promise<BridgeNetwork | undefined> | undefined;

  private constructor(input: PodNetworkOptions, dir: string, rules: RuleWriter, chain?: ChainedPlugins) {
    this.#input = input;
    this.#dir = dir;
    this.#rules = rules;
    this.#chain = chain;
    const { cni } = input.local.runtime;
    this.#readiness = cni && new NetworkReadiness(() => cni.findProblem(), input.changed, input.log);
  }

  /** @throws {Error} if the host lacks a program for the rules. The network has not been changed then. */
  static async create(input: PodNetworkOptions): Promise<BridgeOpener> {
    const { rules, clusterCidrs } = input.settings;
    const dir = `${input.options.rootDir}/network`;
    const chain = input.local.runtime.cni ? undefined : await ChainedPlugins.open(pluginOptions(input));
    const writer = await openRuleWriter(rules, clusterCidrs.map(familyOf), dir);
    await excludeFromNetworkManager(input.log);
    return new BridgeOpener(input, dir, writer, chain);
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
    const { backend, clusterCidrs, mtu } = settings;
    const podCidrs = await waitForPodCidrs(settings, ownNode, signal);
    const ranges = matchPodRanges(podCidrs, clusterCidrs);
    const podCidr = ranges.map((range) => range.podCidr).join();
    const report = (message: string): void =>
      recorder.event(nodeReference(local.name), 'Warning', 'PodNetworkProblem', message);
    if (podCidrs.length !== clusterCidrs.length) {
      log.warn({ podCidrs, clusterCidrs }, 'node and cluster have different families');
      report(
        `the pods of this node get addresses only from ${podCidr}, because its podCIDRs are ${podCidrs.join()} and --cluster-cidr is ${clusterCidrs.join()}: give the kubelet the controller-manager's --cluster-cidr, or run wherry reset and join on the node`,
      );
    }
    const others = await followNodes({
      client,
      ownNode,
      dir: this.#dir,
      nodeName: local.name,
      addresses: local.addresses,
      backend,
      ranges,
      mtu,
      log,
      changed,
      problem: ({ message }) => report(message),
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
    const range = await readRecordedRange(this.#dir, this.#input.log);
    return range && this.#use(await BridgeNetwork.resume(this.#bridgeOptions(range)));
  }

  async #complete(
    resuming: Promise<BridgeNetwork | undefined> | undefined,
    range: RecordedRange,
  ): Promise<BridgeNetwork> {
    const resumed = await resuming;
    if (resumed?.podCidrs.join() === range.podCidr) {
      await resumed.ensure();
      return resumed;
    }
    await resumed?.abandonRange();
    return this.#use(await BridgeNetwork.open(this.#bridgeOptions(range)));
  }

  #use(bridge: BridgeNetwork): BridgeNetwork {
    this.#input.observer.network = bridge;
    return bridge;
  }

  #bridgeOptions({ podCidr, mtu }: RecordedRange): BridgeOptions {
    const { settings, local, observer, log } = this.#input;
    const readiness = this.#readiness;
    return {
      runtimeCni: readiness && { configFolder: () => cniConfigFolder(this.#input), problem: () => readiness.problem },
      chain: this.#chain,
      rules: this.#rules,
      dir: this.#dir,
      ranges: matchPodRanges(podCidr.split(','), settings.clusterCidrs),
      mtu: () => observer.nodeNetwork?.mtu ?? mtu,
      nodeNetwork: settings.backend,
      log,
      existingSandboxes: () => findExistingSandboxes(local.runtime),
    };
  }
}
