import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  EventRecorder,
  LeaderElector,
  loadKubeconfig,
  pause,
  RestClient,
  systemClock,
  type Slot,
} from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { Applier } from './apply.ts';
import { parseManifestFiles, type ParsedManifests } from './parse.ts';
import { ProblemReporter } from './problems.ts';
import { readManifestFolder, type ManifestFile, type ManifestFolder } from './read-folder.ts';
import { watchFolder } from './watch-folder.ts';

export interface ManifestsOptions {
  readonly folder: string;
  /** The kubeconfig for the Lease and for all writes. It is read only while the folder has manifests. */
  readonly kubeconfig: string;
  /** The client of the controller-manager, for reads and Events. */
  readonly client: RestClient;
  readonly log: Logger;
  readonly election?: { readonly isQuiet: boolean; readonly slot: Slot | undefined };
  /** The interval between repairs of the objects. */
  readonly syncPeriodMs: number;
  /** The interval between reads of the folder. */
  readonly checkPeriodMs?: number;
}

const lease = { namespace: 'kube-system', name: 'cluster-manifests' };
const defaultCheckPeriodMs = 3_000;
/** An empty folder is watched. This period is for changes without an event, such as a mount. */
const emptyCheckPeriodMs = 30_000;
const minEventGapMs = 200;

/**
 * Keeps the manifests in a folder applied (docs/manifests.md).
 *
 * It has a Lease of its own, for which only processes with manifests compete. With the Lease of the controller-manager,
 * the files of one control plane would be ignored whenever another one leads.
 */
export class ManifestsController {
  readonly #options: ManifestsOptions;
  readonly #events: EventRecorder;
  /** The last content of the folder that two reads in a row have found, so that no half-written file is used. */
  #folder: ManifestFolder = { files: [], problems: [] };

  constructor(options: ManifestsOptions) {
    this.#options = options;
    this.#events = new EventRecorder(options.client, 'manifests-controller', {
      host: hostname(),
      onError: (error) => options.log.warn({ err: error }, 'event not written'),
    });
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#waitForManifests(signal);
    await Promise.all([this.#followFolder(signal), this.#compete(signal)]);
    await this.#events.flush();
  }

  /** Most clusters never have a manifest, and should not pay for frequent reads. */
  async #waitForManifests(signal: AbortSignal): Promise<void> {
    const { folder, log } = this.#options;
    let changed: AbortSignal | undefined;
    while (!signal.aborted) {
      try {
        if (changed === undefined || changed.aborted) changed = watchFolder(folder, signal);
      } catch (error) {
        return log.info({ err: error, path: folder }, 'cannot watch the folder of manifests, polling it');
      }
      const { files, problems } = await readManifestFolder(folder);
      if (files.length > 0 || problems.length > 0) return;
      await pause(systemClock, emptyCheckPeriodMs, changed);
      // Other files may change all the time.
      if (changed.aborted) await pause(systemClock, minEventGapMs, signal);
    }
  }

  async #followFolder(signal: AbortSignal): Promise<void> {
    const reporter = this.#createReporter();
    let previous: ManifestFolder | undefined;
    do {
      const folder = await readManifestFolder(this.#options.folder);
      if (isDeepStrictEqual(folder, previous) && !isDeepStrictEqual(folder, this.#folder)) this.#folder = folder;
      previous = folder;
      reporter.report(this.#folder.problems);
    } while (await this.#pause(signal));
  }

  async #compete(signal: AbortSignal): Promise<void> {
    const reporter = this.#createReporter();
    while (await this.#pause(signal)) {
      if (this.#folder.files.length === 0) continue;
      try {
        await this.#competeWithKubeconfig(signal);
      } catch (error) {
        const message = `${this.#options.kubeconfig} cannot be used: ${(error as Error).message}`;
        reporter.report([{ path: this.#options.folder, reason: 'ApplyFailed', message }]);
      }
    }
  }

  /** Takes part in the election until the folder is empty, or the kubeconfig gets a new certificate or address. */
  async #competeWithKubeconfig(signal: AbortSignal): Promise<void> {
    const { kubeconfig: path, log } = this.#options;
    const text = await readFile(path, 'utf8');
    await using writer = new RestClient({ ...loadKubeconfig({ path }).config, userAgent: 'wherry-manifests' });
    const elector = new LeaderElector({
      ...this.#options.election,
      client: writer,
      lease,
      identity: `${hostname()}_${randomUUID()}`,
      onStartedLeading: (leading) => this.#keepApplied(writer, leading),
      onStoppedLeading: (lost) => log.info({ lost }, 'stopped applying manifests'),
      onNewLeader: (leader) => log.info({ leader }, 'new leader for manifests'),
      onError: (error) => log.warn({ err: error }, 'lease for manifests not acquired or renewed'),
    });
    const end = new AbortController();
    const stop = AbortSignal.any([signal, end.signal]);
    const waitForChange = async (): Promise<void> => {
      while (await this.#pause(stop))
        if (this.#folder.files.length === 0 || (await readFile(path, 'utf8')) !== text) return;
    };
    const results = await Promise.allSettled(
      [elector.run(stop), waitForChange()].map((one) => one.finally(() => end.abort())),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #keepApplied(writer: RestClient, leading: AbortSignal): Promise<void> {
    const { client: reader, log, syncPeriodMs, checkPeriodMs = defaultCheckPeriodMs } = this.#options;
    const applier = new Applier({ reader, writer, log });
    const reporter = this.#createReporter();
    let files: readonly ManifestFile[] = [];
    let parsed: ParsedManifests = { manifests: [], problems: [] };
    let dueMs = 0;
    let retryMs = checkPeriodMs;
    do {
      if (files !== this.#folder.files) {
        ({ files } = this.#folder);
        parsed = await parseManifestFiles(files);
        dueMs = 0;
        retryMs = checkPeriodMs;
      }
      if (performance.now() < dueMs) continue;
      const failures = await applier.applyAll(parsed.manifests, leading);
      if (leading.aborted) return;
      reporter.report([...parsed.problems, ...failures]);
      // An object may fail because it needs something that is still starting, such as a webhook.
      dueMs = performance.now() + (failures.length === 0 ? syncPeriodMs : retryMs);
      retryMs = failures.length === 0 ? checkPeriodMs : Math.min(2 * retryMs, syncPeriodMs);
    } while (await this.#pause(leading));
  }

  #createReporter(): ProblemReporter {
    const about = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', ...lease };
    return new ProblemReporter(this.#events, about, this.#options.log);
  }

  /** Waits for one check period. @returns false if the signal has aborted */
  async #pause(signal: AbortSignal): Promise<boolean> {
    await pause(systemClock, this.#options.checkPeriodMs ?? defaultCheckPeriodMs, signal);
    return !signal.aborted;
  }
}
