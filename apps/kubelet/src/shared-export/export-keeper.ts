import { mkdir, readFile, rm } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { dirname } from 'node:path';
import { type Node, nodes } from '@wherry/api';
import {
  type ExportStatus,
  exportStatusOf,
  internalAddressesOf,
  type SharedExport,
  sharedExport,
  validAddresses,
} from '@wherry/api/shared-export';
import { deepEqual } from '@wherry/apimachinery';
import { ignoreMissing, pause, writeFileAtomically } from '@wherry/basics';
import { Informer, type RestClient } from '@wherry/client';
import { NfsExport } from '@wherry/host/nfs-export';
import type { Logger } from '../logger.ts';
import type { NetworkSettings } from '../network/bridge/network-settings.ts';
import { clientsOf, guardOf } from './export-plan.ts';
import { GuardWriter } from './guard-writer.ts';
import { serveFolder } from './serve-folder.ts';

export interface KeeperOptions {
  readonly client: RestClient;
  readonly nodeName: string;
  readonly rootDir: string;
  /** A file that exists while this host may have rules or an export. It names the last boot with rules. */
  readonly marker: string;
  readonly bootId: string;
  readonly settings: Pick<NetworkSettings, 'rules' | 'clusterCidrs'>;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** The input of one update. */
interface ExportView {
  readonly wanted: SharedExport;
  readonly all: readonly Node[];
  /** The Node of this kubelet. Undefined until the apiserver has listed it. */
  readonly own: Node | undefined;
  readonly isServer: boolean;
  /** Whether a missing folder may be created. This permission ends with the next report. */
  readonly mayCreate: boolean;
}

/** Other programs can remove the rules, and the owner can repair a problem at any time. */
const checkIntervalMs = 30_000;
const minPauseMs = 200;
const listTimeoutMs = 20_000;
const maxProblemLength = 1_000;
const { statusAnnotation, creationAnnotation } = sharedExport;

/** Keeps the pods of this node from the NFS server, exports the folder if it is on this node, and reports both. */
export class ExportKeeper {
  readonly #options: KeeperOptions;
  readonly #rules: GuardWriter;
  readonly #firstAttempt = Promise.withResolvers<void>();
  #wanted: SharedExport | undefined;
  #isRunning = false;
  #woken = new AbortController();
  #nodes: { readonly informer: Informer<Node>; readonly stop: AbortController } | undefined;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#rules = new GuardWriter(options.settings);
    options.signal.addEventListener('abort', () => this.#woken.abort(), { once: true });
  }

  /** Resolves after the first attempt to write the rules. */
  get guarded(): Promise<void> {
    return this.#firstAttempt.promise;
  }

  /** @param wanted undefined removes the rules and the export, and then ends all activity */
  follow(wanted: SharedExport | undefined): void {
    this.#wanted = wanted;
    this.#woken.abort();
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    const { log, signal } = this.#options;
    this.#isRunning = true;
    while (!signal.aborted) {
      this.#woken = new AbortController();
      const wanted = this.#wanted;
      try {
        await (wanted === undefined ? this.#remove() : this.#sync(wanted));
        if (wanted === undefined && this.#wanted === undefined) break;
      } catch (error) {
        log.warn({ err: error }, 'export of shared volumes not updated');
      }
      this.#firstAttempt.resolve();
      await pause(checkIntervalMs, this.#woken.signal);
      await pause(minPauseMs, signal);
    }
    this.#firstAttempt.resolve();
    this.#isRunning = false;
  }

  async #sync(wanted: SharedExport): Promise<void> {
    const { nodeName } = this.#options;
    const all = await this.#listNodes();
    const own = all.find(({ metadata }) => metadata.name === nodeName);
    const isServer = wanted.node === nodeName;
    const mayCreate = isServer && own?.metadata.annotations?.[creationAnnotation] === wanted.path;
    const view = { wanted, all, own, isServer, mayCreate };
    const status = await this.#apply(view);
    await this.#report(view, status);
  }

  /** Writes the rules and then the export. The status has the steps that succeeded, and the error of the next one. */
  async #apply(view: ExportView): Promise<ExportStatus> {
    // A failed check of the rules must not take the volumes from running pods, but no rule survives a reboot.
    const hasRules = await this.#isMarkerCurrent();
    let guarded = hasRules ? exportStatusOf(view.own).guarded : undefined;
    const addresses = view.isServer ? ownAddresses() : undefined;
    try {
      await this.#writeRules(view);
      guarded = view.wanted.server;
      if (!hasRules) await this.#writeMarker();
      const exported = await this.#updateExport(view);
      return { guarded, addresses, exported };
    } catch (error) {
      return { guarded, addresses, problem: (error as Error).message.slice(0, maxProblemLength) };
    }
  }

  async #writeRules({ wanted, all }: ExportView): Promise<void> {
    const { nodeName, settings } = this.#options;
    await this.#rules.write(guardOf(wanted, all, { nodeName, clusterCidrs: settings.clusterCidrs }));
    this.#firstAttempt.resolve();
  }

  /** Exports the folder on the server, and removes the export on other nodes. Returns the path that it has exported. */
  async #updateExport({ wanted, all, own, isServer, mayCreate }: ExportView): Promise<string | undefined> {
    const { rootDir } = this.#options;
    if (!isServer) {
      await new NfsExport(rootDir).remove();
      return undefined;
    }
    if (own === undefined) return undefined;
    if (!internalAddressesOf(own).includes(wanted.server))
      throw new Error(`the volumes use the address ${wanted.server}; give it back to this node`);
    await serveFolder({ rootDir, path: wanted.path, clients: clientsOf(wanted, all), mayCreate });
    return wanted.path;
  }

  async #report({ own, mayCreate }: ExportView, status: ExportStatus): Promise<void> {
    const { log } = this.#options;
    const text = JSON.stringify(status);
    if (own?.metadata.annotations?.[statusAnnotation] === text && !mayCreate) return;
    if (status.problem !== undefined) log.warn({ reason: status.problem }, 'export of shared volumes has a problem');
    if (own === undefined) return;
    await this.#annotate({ [statusAnnotation]: text, ...(mayCreate && { [creationAnnotation]: null }) });
  }

  async #remove(): Promise<void> {
    this.#nodes?.stop.abort();
    this.#nodes = undefined;
    await new NfsExport(this.#options.rootDir).remove();
    await this.#annotate({ [statusAnnotation]: null });
    await this.#rules.remove();
    await rm(this.#options.marker, { force: true });
  }

  /** Returns no nodes if the apiserver does not list them in time. The rules for the main address need none. */
  async #listNodes(): Promise<readonly Node[]> {
    const { client, log, signal } = this.#options;
    if (this.#nodes !== undefined) return this.#nodes.informer.store.list();
    const informer = new Informer(client, nodes, { transform: trimNode });
    const wake = (): void => this.#woken.abort();
    informer.addHandler({
      onAdd: wake,
      onUpdate(old, node) {
        if (!deepEqual([old.metadata.annotations, old.status], [node.metadata.annotations, node.status])) wake();
      },
      onDelete: wake,
    });
    this.#nodes = { informer, stop: new AbortController() };
    void informer.run(AbortSignal.any([signal, this.#nodes.stop.signal]));
    await informer
      .waitForSync(AbortSignal.timeout(listTimeoutMs))
      .catch((error: unknown) => log.warn({ err: error }, 'nodes not listed for shared volumes'));
    return informer.store.list();
  }

  get #markerText(): string {
    return JSON.stringify({ version: 1, bootId: this.#options.bootId });
  }

  async #isMarkerCurrent(): Promise<boolean> {
    return (await readFile(this.#options.marker, 'utf8').catch(ignoreMissing)) === this.#markerText;
  }

  async #writeMarker(): Promise<void> {
    const { marker } = this.#options;
    await mkdir(dirname(marker), { recursive: true, mode: 0o700 });
    await writeFileAtomically(marker, this.#markerText);
  }

  async #annotate(annotations: Record<string, string | null>): Promise<void> {
    const { client, nodeName, signal } = this.#options;
    await client.resource(nodes).patch(nodeName, { metadata: { annotations } }, { type: 'merge', signal });
  }
}

/** Link-local addresses are left out, because no node forwards packets to them. */
function ownAddresses(): string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const routed = all.filter(({ internal, scopeid }) => !internal && !scopeid);
  return validAddresses(routed.map(({ address }) => address)).sort();
}

function trimNode({ metadata: { name, uid, resourceVersion, annotations = {} }, status }: Node): Node {
  const kept = Object.entries(annotations).filter(([key]) => key === statusAnnotation || key === creationAnnotation);
  return {
    metadata: { name, uid, resourceVersion, annotations: Object.fromEntries(kept) },
    spec: {},
    status: { addresses: status?.addresses },
  };
}
