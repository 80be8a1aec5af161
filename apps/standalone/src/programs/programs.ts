import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  enforcesSize,
  persistentVolumeClaims,
  persistentVolumes,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import type { BackendRequest } from '@wherry/apiserver';
import { EventRecorder, Informer, keyOf, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { FieldContext } from '@wherry/kubelet/pod-core';
import { Space } from '@wherry/shell';
import { ImageCatalog } from '../images/catalog.ts';
import { readImages, readShippedImages } from '../images/read-images.ts';
import type { SimulatedImage } from '../images/simulated-image.ts';
import { openProxyRequest } from '../network/entrances.ts';
import { serveNodePorts } from '../network/node-ports.ts';
import { SimulatedNetwork, type NetworkContext } from '../network/simulated-network.ts';
import type { ContainerBehaviour } from '../runtime/behaviour.ts';
import type { PodRuntime, Runtime, RuntimeHost } from '../runtime/pod-runtime.ts';
import type { NodePreset } from '../runtime/presets.ts';
import type { SharedParts } from './container-setup.ts';
import { persistentKey } from './pod-volumes.ts';
import { Processor } from './processor.ts';
import { RunningPod } from './running-pod.ts';
import { VolumeStore } from './volume-store.ts';

interface ProgramsContext extends NetworkContext {
  readonly log: Logger;
  readonly preset: NodePreset;
  readonly images: readonly (string | SimulatedImage)[];
  /** The folder that keeps the files of volumes. */
  readonly folder: string | undefined;
}

const maxMemoryBytes = 256 << 20;

/** The container runtime and the network of all simulated nodes. */
export class Programs implements Runtime, SharedParts, AsyncDisposable {
  readonly clock: Clock;
  readonly log: Logger;
  readonly preset: NodePreset;
  readonly network: SimulatedNetwork;
  readonly volumes: VolumeStore;
  readonly processor: Processor;
  readonly memory: Space = new Space(maxMemoryBytes);
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly client: RestClient;
  readonly persistent: Informer<PersistentVolume>;
  readonly #pods = new Map<string, RunningPod>();
  readonly #ownImages: readonly SimulatedImage[];
  #images: ImageCatalog | undefined;

  /** @throws {Error} if an image or a saved volume cannot be read */
  static async open(context: ProgramsContext): Promise<Programs> {
    const programs = new Programs(context, await readImages(context.images));
    await programs.volumes.open();
    return programs;
  }

  private constructor(context: ProgramsContext, images: readonly SimulatedImage[]) {
    const { client, clock, log } = context;
    this.clock = clock;
    this.log = log;
    this.preset = context.preset;
    this.client = client;
    this.#ownImages = images;
    this.network = new SimulatedNetwork(context);
    this.volumes = new VolumeStore(context.folder);
    this.processor = new Processor(clock);
    clock.workers?.add(this.processor);
    this.claims = new Informer(client, persistentVolumeClaims);
    this.persistent = new Informer(client, persistentVolumes);
    this.persistent.addHandler({ onDelete: ({ metadata }) => this.volumes.remove(persistentKey(metadata.name)) });
  }

  /** The shipped images are read for the first pod, so that they do not delay the start of the cluster. */
  get images(): ImageCatalog {
    this.#images ??= new ImageCatalog(readShippedImages(), this.#ownImages, this.preset);
    return this.#images;
  }

  get #informers() {
    return [...Object.values(this.network.informers), this.claims, this.persistent];
  }

  async run(hasNodePorts: boolean, signal: AbortSignal): Promise<void> {
    const onError = (error: unknown): void => this.log.warn({ err: error }, 'event not written');
    const recorder = new EventRecorder(this.client, 'kube-proxy', { now: () => this.clock.epochMs(), onError });
    await Promise.all([
      hasNodePorts && serveNodePorts(this.network, recorder, this.log, signal),
      ...this.#informers.map((informer) => informer.run(signal)),
    ]);
    await recorder.flush();
  }

  async waitForSync(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#informers.map((informer) => informer.waitForSync(signal)));
  }

  createPod(pod: Pod, fields: FieldContext, host: RuntimeHost): PodRuntime {
    const key = keyOf(pod);
    const created = new RunningPod({ pod, fields, host, shared: this }, () => this.#pods.delete(key));
    this.#pods.set(key, created);
    return created;
  }

  updateVolumes(namespace: string | undefined, name: string): void {
    for (const { pod, volumes } of this.#pods.values()) {
      if (pod.metadata.namespace === namespace && volumes.uses(name)) volumes.update(pod);
    }
  }

  behaviourOfImage(image: string, pullPolicy?: string): ContainerBehaviour {
    const error = this.images.pullError(image, pullPolicy);
    return error === undefined ? { memory: this.images.find(image)?.memory } : { pull: { error } };
  }

  volumeOfClaim(key: string): string | undefined {
    return this.claims.store.get(key)?.spec.volumeName;
  }

  hasSizeLimit(claimKey: string): boolean {
    const volume = this.persistent.store.get(this.volumeOfClaim(claimKey) ?? '');
    return volume !== undefined && enforcesSize(volume);
  }

  async serveStream(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { serveStream } = await import('./stream-server.ts');
    serveStream(this.#pods, request, socket, head);
  }

  openProxyRequest(to: Parameters<typeof openProxyRequest>[1], request: BackendRequest): ClientRequest {
    return openProxyRequest(() => this.network.connect(undefined, to.address, to.port), to, request);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pod of this.#pods.values()) pod.kill();
    await this.volumes[Symbol.asyncDispose]();
  }
}
