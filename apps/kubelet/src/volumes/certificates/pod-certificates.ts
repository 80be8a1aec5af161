import {
  podCertificateRequests,
  serviceAccounts,
  type Node,
  type Pod,
  type PodCertificateProjection,
  type PodCertificateRequest,
} from '@wherry/api';
import { logLevelOf } from '@wherry/apimachinery';
import { runWorkers, WorkQueue, type Clock, type EventRecorder, type RestClient } from '@wherry/client';
import type { PodKey } from '@wherry/pki/pod-key';
import { recordPodEvent } from '../../events.ts';
import type { Logger } from '../../logger.ts';
import { CertificateError } from './certificate-error.ts';
import { Credential, type CredentialState, type KeyAndChain } from './credential.ts';
import { SharedWatch } from './shared-watch.ts';

export interface CertificateOptions {
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly log: Logger;
  readonly clock: Clock;
  /** The node of all pods. Simulated nodes share one instance, and leave it out. */
  readonly nodeName?: string;
  readonly node: (name: string) => Node | undefined;
  /** Called when the files of a pod may have changed. */
  readonly changed: (podUid: string) => void;
}

interface TrackedPod {
  readonly pod: Pod;
  readonly credentials: Map<string, Credential>;
}

const maxCertificatesOfPod = 100;
/** Keys are made in Node's pool of four threads, which the kubelet also needs for files. */
const workers = 2;
const maxRetryMs = 60_000;
/** Timers stand still while the host sleeps, and do not notice when its clock is set. */
const maxSleepMs = 300_000;

/** Requests and renews the certificates of podCertificate sources. The keys are only in memory. */
export class PodCertificates {
  readonly #options: CertificateOptions;
  readonly #pods = new Map<string, TrackedPod>();
  /** The keys of requests that could not be created. The next attempt uses them, because RSA keys are expensive. */
  readonly #unusedKeys = new WeakMap<Credential, PodKey>();
  readonly #queue: WorkQueue;
  readonly #watch: SharedWatch<PodCertificateRequest>;

  constructor(options: CertificateOptions) {
    const { client, log, clock, nodeName } = options;
    this.#options = options;
    this.#queue = new WorkQueue({ clock, maxDelayMs: maxRetryMs });
    this.#watch = new SharedWatch(podCertificateRequests, {
      client,
      log,
      fieldSelector: nodeName && `spec.nodeName=${nodeName}`,
      concerns: (podUid, { spec }) => spec.podUID === podUid,
      notify: (podUid) => this.#queue.add(podUid),
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const onError = (podUid: string, error: unknown): void => {
      const { name, namespace } = this.#pods.get(podUid)?.pod.metadata ?? {};
      this.#options.log[logLevelOf(error)]({ pod: name, namespace, err: error }, 'pod certificate not requested');
    };
    await runWorkers(this.#queue, workers, (podUid) => this.#sync(podUid, signal), signal, onError);
    this.#queue.shutDown();
  }

  /**
   * Returns the credentials of a source. The first call requests them, and they are renewed until forget().
   * @param id identifies the source within its pod
   */
  read(pod: Pod, id: string, source: PodCertificateProjection): KeyAndChain {
    const credential = this.#pods.get(pod.metadata.uid ?? '')?.credentials.get(id) ?? this.#add(pod, id, source);
    return credential.read(this.#watch.failure);
  }

  forget(podUid: string): void {
    this.#pods.delete(podUid);
    this.#queue.cancelDelay(podUid);
    this.#queue.forget(podUid);
    this.#watch.remove(podUid);
  }

  states(): { signerName: string; state: CredentialState }[] {
    const nowMs = this.#options.clock.epochMs();
    const all = [...this.#pods.values()].flatMap(({ credentials }) => [...credentials.values()]);
    return all.map((credential) => ({ signerName: credential.source.signerName, state: credential.state(nowMs) }));
  }

  #add(pod: Pod, id: string, source: PodCertificateProjection): Credential {
    const { uid = '' } = pod.metadata;
    const tracked: TrackedPod = this.#pods.get(uid) ?? { pod, credentials: new Map() };
    if (tracked.credentials.size >= maxCertificatesOfPod)
      throw new CertificateError(`a pod can have at most ${maxCertificatesOfPod} podCertificate sources`);
    const listener = {
      changed: () => this.#options.changed(uid),
      warn: (reason: string, message: string) => recordPodEvent(this.#options, pod, 'Warning', reason, message),
    };
    const credential = new Credential(source, listener, this.#options.clock.epochMs());
    tracked.credentials.set(id, credential);
    this.#pods.set(uid, tracked);
    this.#queue.add(uid);
    return credential;
  }

  async #sync(podUid: string, signal: AbortSignal): Promise<void> {
    const tracked = this.#pods.get(podUid);
    if (tracked === undefined) return;
    const credentials = [...tracked.credentials.values()];
    const nowMs = this.#options.clock.epochMs();
    const { store } = this.#watch;
    for (const credential of credentials) {
      if (store && credential.openRequest) credential.observe(store.get(credential.openRequest), nowMs);
      this.#queue.addAfter(podUid, Math.min(credential.advance(nowMs) - nowMs, maxSleepMs));
    }
    if (credentials.some(({ openRequest }) => openRequest)) this.#watch.add(podUid);
    else this.#watch.remove(podUid);

    // Each turn makes one request, so that a pod with many sources does not delay other pods.
    const due = tracked.credentials.entries().find(([, credential]) => credential.needsRequest(nowMs));
    if (due === undefined) return;
    const [id, credential] = due;
    try {
      await this.#request(tracked.pod, credential, signal);
      this.#queue.add(podUid);
    } catch (error) {
      credential.requestFailed(error as Error);
      // The source moves to the end, so that the other sources of the pod get their turn.
      tracked.credentials.delete(id);
      tracked.credentials.set(id, credential);
      throw error;
    }
  }

  async #request(pod: Pod, credential: Credential, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.#options;
    const { name, namespace, uid = '' } = pod.metadata;
    const { nodeName = '', serviceAccountName = '' } = pod.spec;
    const { signerName, keyType, maxExpirationSeconds, userAnnotations } = credential.source;
    const key = this.#unusedKeys.get(credential) ?? (await explained('generating keypair', createKey(keyType)));
    this.#unusedKeys.set(credential, key);
    const accounts = client.resource(serviceAccounts);
    const account = await explained(
      'fetching service account',
      accounts.get(serviceAccountName, { namespace, signal }),
    );
    const request = {
      metadata: { namespace, generateName: 'req-', ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] },
      spec: {
        signerName,
        podName: name,
        podUID: uid,
        serviceAccountName,
        serviceAccountUID: account.metadata.uid ?? '',
        nodeName,
        nodeUID: this.#options.node(nodeName)?.metadata.uid ?? '',
        maxExpirationSeconds,
        stubPKCS10Request: key.request,
        unverifiedUserAnnotations: userAnnotations,
      },
    };
    const requests = client.resource(podCertificateRequests);
    const created = await explained('creating PodCertificateRequest', requests.create(request, { signal }));
    this.#unusedKeys.delete(credential);
    credential.requested(created, key.key, clock.epochMs());
  }
}

/** The library for X.509 is loaded for the first key, because most nodes never need it. */
async function createKey(keyType: string): Promise<PodKey> {
  const { createPodKey } = await import('@wherry/pki/pod-key');
  return createPodKey(keyType);
}

function explained<T>(activity: string, step: Promise<T>): Promise<T> {
  return step.catch((error: Error) => {
    throw new Error(`while ${activity}: ${error.message}`, { cause: error });
  });
}
