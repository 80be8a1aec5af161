import {
  configMaps,
  isPodTerminal,
  pods,
  readyCondition,
  secrets,
  type ConfigMap,
  type Node,
  type Pod,
  type PodStatus,
  type Secret,
} from '@wherry/api';
import { isConflict, isNotFound, type KubeObject } from '@wherry/apimachinery';
import { dropManagedFields } from '@wherry/apimachinery/metadata-fields';
import { EventRecorder, Informer, keyOf, runWorkers, WorkQueue, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import {
  compareWaitingResizes,
  hasFreedResources,
  recordEvent,
  statusPatch,
  withOthersConditions,
} from '@wherry/kubelet/pod-core';
import { behaviourOf, type BehaviourOf, type PodBehaviour } from '../runtime/behaviour.ts';
import type { Families } from './families.ts';
import type { PodAddresses } from './pod-addresses.ts';
import type { PodHost } from './pod-host.ts';
import type { Runtime } from '../runtime/pod-runtime.ts';
import { presetOf, type NodePreset } from '../runtime/presets.ts';
import { SimulatedCertificates } from './simulated-certificates.ts';
import { SimulatedPod } from './simulated-pod.ts';

export interface SimulatedNode {
  readonly name: string;
  readonly ip: string;
  readonly families: Families;
  readonly podCidr: string;
  readonly addresses: PodAddresses;
  running: boolean;
}

export interface PodSettings {
  /** Behaviour of the pods. By default they start immediately and run until they are deleted. */
  readonly behaviour: BehaviourOf | undefined;
  /** First delay between restarts of a container, and between failed image pulls. */
  readonly firstBackOffMs: number;
  /** Whether to write events, check ConfigMaps and Secrets, run probes and read commands, as the option `realistic`. */
  readonly isRealistic?: boolean | undefined;
  /** Runs the programs of the pods. It needs `isRealistic`, and the preset `programs` or `lifelike`. */
  readonly runtime?: Runtime | undefined;
  /** Defaults to `realistic` with `isRealistic`, and otherwise to `plain`. */
  readonly preset?: NodePreset | undefined;
}

export interface NodeLookup {
  simulated(name: string): SimulatedNode | undefined;
  stored(name: string): Node | undefined;
}

interface PodState {
  readonly uid: string;
  readonly simulated: SimulatedPod;
  readonly node: SimulatedNode;
  /** The status that was written last. */
  written: PodStatus | undefined;
  /** Whether the simulation has removed the Pod object, after its containers have ended. */
  isDeleted: boolean;
}

const workers = 16;

/** Reports the statuses of the pods of all simulated nodes, which share one watch and one work queue. */
export class SimulatedPods {
  readonly informer: Informer<Pod>;
  readonly #client: RestClient;
  readonly #settings: PodSettings;
  readonly #nodes: NodeLookup;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #workerLog: PodHost['log'];
  readonly #queue: WorkQueue;
  readonly #states = new Map<string, PodState>();
  /** Keys of the pods that wait for a ConfigMap or Secret. */
  readonly #lacking = new Set<string>();
  readonly #realism:
    | {
        configMaps: Informer<ConfigMap>;
        secrets: Informer<Secret>;
        recorder: EventRecorder;
        certificates: SimulatedCertificates;
      }
    | undefined;

  constructor(client: RestClient, settings: PodSettings, nodes: NodeLookup, clock: Clock, log: Logger) {
    this.#client = client;
    this.#settings = settings;
    this.#nodes = nodes;
    this.#clock = clock;
    this.#log = log;
    // A container that fails is part of the simulation, and no reason for a warning.
    this.#workerLog = { debug: log.debug.bind(log), warn: log.debug.bind(log), error: log.error.bind(log) };
    this.#queue = new WorkQueue({ clock });
    this.informer = new Informer(client, pods, {
      fieldSelector: 'spec.nodeName!=',
      indexers: { node: (pod) => [pod.spec.nodeName ?? ''] },
      transform: dropManagedFields,
      sharesEqualParts: true,
      onError: (error, delayMs) => log.warn({ err: error, delayMs }, 'cannot list or watch pods'),
    });
    const enqueue = (pod: Pod): void => this.#queue.add(keyOf(pod));
    const onAdd = (pod: Pod): void => {
      reserveAddress(nodes.simulated(pod.spec.nodeName ?? ''), pod);
      enqueue(pod);
    };
    this.informer.addHandler({ onAdd, onUpdate: (_, pod) => enqueue(pod), onDelete: enqueue });
    if (settings.isRealistic !== true) return;
    const onError = (error: unknown): void => log.warn({ err: error }, 'event not written');
    const recorder = new EventRecorder(client, 'kubelet', { now: () => clock.epochMs(), onError });
    const node = (name: string): Node | undefined => nodes.stored(name);
    const certificates = new SimulatedCertificates({ client, recorder, log, clock, node }, (key) => this.#wake(key));
    this.#realism = {
      configMaps: new Informer(client, configMaps),
      secrets: new Informer(client, secrets),
      recorder,
      certificates,
    };
    const handler = {
      onAdd: (object: KubeObject) => this.#retry(object),
      onUpdate: (object: KubeObject) => this.#retry(object),
    };
    this.#realism.configMaps.addHandler(handler);
    this.#realism.secrets.addHandler(handler);
    settings.runtime?.claims.addHandler(handler);
  }

  async run(signal: AbortSignal): Promise<void> {
    const others = this.#realism ? [this.#realism.configMaps, this.#realism.secrets] : [];
    const work = async (): Promise<void> => {
      await Promise.all([...others, this.#settings.runtime].map(async (one) => one?.waitForSync(signal)));
      const onError = (key: string, error: unknown): void =>
        this.#log.warn({ key, err: error }, 'pod status not written');
      await runWorkers(this.#queue, workers, (key) => this.#sync(key, signal), signal, onError);
    };
    try {
      const watches = [this.informer, ...others].map((informer) => informer.run(signal));
      await Promise.all([...watches, this.#realism?.certificates.run(signal), work()]);
    } finally {
      this.#queue.shutDown();
      await this.#realism?.recorder.flush();
    }
  }

  /** Returns the simulation of a pod on a running node. */
  get(key: string): SimulatedPod | undefined {
    const state = this.#states.get(key);
    return state?.node.running === true ? state.simulated : undefined;
  }

  /** Evaluates the behaviour of all pods again. */
  refresh(): void {
    for (const key of this.#states.keys()) this.#queue.add(key);
  }

  /** Ends the background work for the pods of a node that has stopped. */
  pause(nodeName: string): void {
    this.#realism?.certificates.pause(nodeName);
  }

  /** Reports the pods of a node that has started. Their stored statuses may have been changed meanwhile. */
  resume(node: SimulatedNode): void {
    for (const pod of this.informer.store.byIndex('node', node.name)) {
      reserveAddress(node, pod);
      const state = this.#states.get(keyOf(pod));
      if (state !== undefined) state.written = undefined;
      this.#queue.add(keyOf(pod));
    }
  }

  #retry({ metadata: { namespace, name } }: KubeObject): void {
    this.#settings.runtime?.updateVolumes(namespace, name);
    for (const key of this.#lacking) if (key.startsWith(`${namespace}/`)) this.#wake(key);
  }

  #wake(key: string): void {
    this.#states.get(key)?.simulated.refreshVolumes();
    this.#queue.add(key);
  }

  /** Advances a pod to the current time and writes its status. */
  async #sync(key: string, signal: AbortSignal): Promise<{ requeueAfterMs: number } | undefined> {
    const pod = this.informer.store.get(key);
    const state = this.#stateOf(key, pod);
    if (pod === undefined || state === undefined || !state.node.running || state.isDeleted) return undefined;
    if (state.simulated.isActive && !signal.aborted) this.#realism?.certificates.update(pod);
    if (this.#realism?.certificates.isRestoring(state.uid)) return undefined;
    const before = state.simulated.granted;
    // An object may arrive during the sync, after the pod has looked for it.
    this.#lacking.add(key);
    const { status, nextMs } = await state.simulated.sync(pod, this.#behaviour(pod));
    if (hasFreedResources(before, state.simulated.granted)) this.#retryResizes(state.node);
    if (!state.simulated.lacksObject) this.#lacking.delete(key);
    if (!state.node.running) return undefined;
    const { name, namespace, uid } = pod.metadata;
    const api = this.#client.resource(pods);
    const patch = isPodTerminal(pod) ? undefined : statusPatch(writtenStatus(state, pod), status);
    if (patch !== undefined) {
      // With the uid the apiserver rejects the patch if another pod with the same name exists by now.
      const options = { type: 'strategic', subresource: 'status', namespace, signal } as const;
      await ignoreIfReplaced(api.patch(name, { metadata: { uid }, status: patch }, options));
      state.written = status;
    }
    if (state.simulated.steps.isGone) {
      await ignoreIfReplaced(api.delete(name, { namespace, gracePeriodSeconds: 0, preconditions: { uid }, signal }));
      state.isDeleted = true;
    }
    return nextMs === undefined ? undefined : { requeueAfterMs: Math.max(1, nextMs - this.#clock.epochMs()) };
  }

  /** Returns the state of a pod, or creates it for a new pod. Undefined for deleted pods and pods of other nodes. */
  #stateOf(key: string, pod: Pod | undefined): PodState | undefined {
    const state = this.#states.get(key);
    const uid = pod?.metadata.uid ?? '';
    const node = this.#nodes.simulated(pod?.spec.nodeName ?? '');
    // A node that was removed and added again starts its pods anew.
    if (state?.uid === uid && state.node === node) return state;
    if (state !== undefined) {
      this.#states.delete(key);
      this.#lacking.delete(key);
      state.simulated.release();
    }
    if (pod === undefined || node === undefined) return undefined;
    // A stopped node admits no pod.
    if (!node.running && pod.status?.podIP === undefined) return undefined;
    const simulated = new SimulatedPod(pod, this.#hostOf(key, pod, node));
    const created = { uid, simulated, node, written: undefined, isDeleted: false };
    this.#states.set(key, created);
    return created;
  }

  #hostOf(key: string, { metadata: { namespace, uid = '' }, status }: Pod, node: SimulatedNode): PodHost {
    const realism = this.#realism;
    const { runtime, isRealistic, preset = presetOf({ realistic: isRealistic }) } = this.#settings;
    const previousIp = status?.podIP;
    return {
      ip: node.ip,
      families: node.families,
      firstBackOffMs: this.#settings.firstBackOffMs,
      preset,
      objects: realism && {
        configMap: (name) => realism.configMaps.store.get(`${namespace}/${name}`),
        secret: (name) => realism.secrets.store.get(`${namespace}/${name}`),
        certificates: () => realism.certificates.get(uid),
      },
      programs: runtime && { runtime, node },
      log: this.#workerLog,
      now: () => this.#clock.epochMs(),
      wake: () => this.#queue.add(key),
      record(pod, event) {
        if (realism && node.running && (preset.writesNormalEvents || event.type === 'Warning'))
          recordEvent(realism, pod, event);
      },
      node: () => this.#nodes.stored(node.name),
      others: () => this.#activeOn(node).flatMap((other) => (other.uid === uid ? [] : [other.simulated.granted])),
      allocateAddress: () => node.addresses.allocate(uid, previousIp),
      releaseAddress: () => this.#free(node, uid),
    };
  }

  #activeOn({ name }: SimulatedNode): PodState[] {
    const stored = this.informer.store.byIndex('node', name).filter((pod) => !isPodTerminal(pod));
    return stored.flatMap((pod) => this.#states.get(keyOf(pod)) ?? []).filter(({ simulated }) => simulated.isActive);
  }

  /** Frees the address and the keys of a pod that has ended, and offers its resources to resizes that wait. */
  #free(node: SimulatedNode, uid: string): void {
    node.addresses.release(uid);
    this.#realism?.certificates.forget(uid);
    this.#retryResizes(node);
  }

  #retryResizes(node: SimulatedNode): void {
    const waiting = this.#activeOn(node)
      .filter(({ simulated }) => simulated.history.resize.pending !== undefined)
      .map(({ simulated }) => simulated.granted);
    for (const pod of waiting.toSorted(compareWaitingResizes)) this.#queue.add(keyOf(pod));
  }

  #behaviour(pod: Pod): PodBehaviour {
    try {
      return behaviourOf(pod, this.#settings.behaviour);
    } catch (error) {
      // An invalid behaviour is shown as a container error, like an invalid container configuration in a kubelet.
      return { pull: { error: (error as Error).message } };
    }
  }
}

/** Keeps a new pod from getting the address of a pod that ran before the cluster was started again. */
function reserveAddress(node: SimulatedNode | undefined, pod: Pod): void {
  const { podIP } = pod.status ?? {};
  if (podIP !== undefined && !isPodTerminal(pod) && !pod.spec.hostNetwork)
    node?.addresses.allocate(pod.metadata.uid ?? '', podIP);
}

/** Returns the status in the API. The informer may not have the last write yet. */
function writtenStatus({ written }: PodState, { status }: Pod): PodStatus | undefined {
  // The node controller writes this condition without a reason, and may do so after the node has come back.
  const ready = readyCondition({ status });
  if (ready?.status === 'False' && ready.reason === undefined) return status;
  const known = withOthersConditions(written, status);
  const resizes = written?.conditions?.filter(({ type }) => type.startsWith('PodResize')) ?? [];
  return known && { ...known, conditions: [...resizes, ...(known.conditions ?? [])] };
}

/** Ignores the errors of a write to a pod that was deleted or replaced. The watch reports that change. */
async function ignoreIfReplaced(write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    const isReplaced = isConflict(error) && (error as Error).message.includes('UID');
    if (!isNotFound(error) && !isReplaced) throw error;
  }
}
