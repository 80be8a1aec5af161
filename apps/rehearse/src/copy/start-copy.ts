import { isNodeReady, nodes, pods } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { storedFormOf } from '@wherry/apiserver';
import { isOnlyForGraph } from '@wherry/rehearsal/listed-kinds';
import {
  type ClusterOptions,
  startClusterWith,
  type Cluster,
  withoutKeys,
  type ClusterCredentials,
  SimulatedNodes,
  presets,
  SimulatedClock,
} from '@wherry/standalone/for-rehearse';
import { defaultLimits, openMemoryStore, type Operation, type Storage } from '@wherry/store';
import { builtInResourceOf } from './decode-source.ts';
import { Objects } from './objects.ts';
import { describeOriginal, type Original } from './original.ts';
import { selectObjects } from './select-objects.ts';

/** The contents of a store, from which any number of copies can start. */
export interface CopyState {
  readonly nowMs: number;
  readonly values: ReadonlyMap<string, Uint8Array>;
}

export interface Copy extends AsyncDisposable {
  readonly cluster: Cluster;
  save(): Promise<CopyState>;
}

/** The controllers that replace pods, or that new pods need. The others would act on time alone, or on missing parts. */
const playingControllers = [
  'node-lifecycle',
  'taint-eviction',
  'pod-garbage-collector',
  'replicaset',
  'replicationcontroller',
  'deployment',
  'statefulset',
  'daemonset',
  'job',
  'add-on-redundancy',
  'disruption',
  'serviceaccount',
  'root-ca-certificate-publisher',
  'resourcequota',
  'persistentvolume-binder',
  'persistentvolumeclaim-protection',
  'ephemeral-volume',
  'local-path-provisioner',
  'shared-volume-provisioner',
].map((name) => `${name}-controller`);
const garbageCollector = 'garbage-collector-controller';

/** These nodes run no command and no probe. */
const nodePreset = { ...presets.plain, sortsStatuses: true };

export function firstState(original: Original): CopyState {
  const values = new Map<string, Uint8Array>();
  for (const object of selectObjects(original)) {
    for (const write of storedFormOf(builtInResourceOf(object)!, object))
      if (write.type === 'put') values.set(write.key, write.value);
  }
  return { nowMs: original.source.nowMs, values };
}

export function objectsOf({ values }: CopyState): Objects {
  const decoder = new TextDecoder();
  const texts = [...values.values()].map((value) => decoder.decode(value));
  // The store also has records of the apiserver, such as those of node ports.
  const objects = texts.filter((text) => text.startsWith('{"kind":')).map((text) => JSON.parse(text) as KubeObject);
  return new Objects(objects.filter(builtInResourceOf));
}

/** Starts a copy without any socket, whose time passes only in `clock.advance`. */
export function startCopy(original: Original, state: CopyState, signal: AbortSignal): Promise<Copy> {
  const { apiserver, credentials } = withoutKeys;
  // The garbage collector watches all kinds, which slows the start. Only the claims of ephemeral volumes need it.
  const hasEphemeralVolumes = original.objects
    .list(pods)
    .some(({ spec }) => spec.volumes?.some((one) => one.ephemeral));
  const names = [...playingControllers, ...(hasEphemeralVolumes && hasAllOwners(original) ? [garbageCollector] : [])];
  // Services are judged by their pods. Only the checks of a manifest's ports need endpoints.
  if (original.manifest.length > 0) names.push('endpointslice-controller');
  const options = { sockets: false, apiserver, controllers: { names } };
  return start(original, state, [], options, { clock: SimulatedClock.frozenAt(state.nowMs), signal, credentials });
}

/** Starts a copy for the user, with a port on 127.0.0.1 and in real time. */
export function startKeptCopy(original: Original, state: CopyState, lostNodes: readonly string[]): Promise<Copy> {
  const names = ['*', '-horizontal-pod-autoscaler-controller', '-persistentvolume-attach-detach-controller'];
  if (!hasAllOwners(original)) names.push(`-${garbageCollector}`);
  const clock = new SimulatedClock(state.nowMs - Date.now());
  return start(original, state, lostNodes, { controllers: { names } }, { clock });
}

/** Starts a copy without objects, for dry runs. It lacks the admission plugins that look up other objects. */
export function startEmptyCopy(nowMs: number, serviceRanges: string): Promise<Copy> {
  const { apiserver, credentials } = withoutKeys;
  const original = { ...describeOriginal({ nowMs, isWherry: true, objects: [], forbidden: [] }, []), serviceRanges };
  const disableAdmissionPlugins = ['NamespaceLifecycle', 'ServiceAccount', 'PodSecurity', 'Priority', 'RuntimeClass'];
  const options = { sockets: false, apiserver: { ...apiserver, disableAdmissionPlugins }, controllers: false };
  return start(original, firstState(original), [], options, { clock: SimulatedClock.frozenAt(nowMs), credentials });
}

/** The garbage collector would delete the objects whose owners were not copied. */
function hasAllOwners({ source, doubts, objects }: Original): boolean {
  return (
    source.forbidden.every((kind) => kind === 'Secret' || isOnlyForGraph(kind)) &&
    doubts.every(({ object }) => objects.find(object))
  );
}

async function start(
  original: Original,
  state: CopyState,
  lostNodes: readonly string[],
  options: ClusterOptions,
  parts: { readonly clock: SimulatedClock; readonly signal?: AbortSignal; readonly credentials?: ClusterCredentials },
): Promise<Copy> {
  await using resources = new AsyncDisposableStack();
  const storage = resources.use(await openMemoryStore({}));
  await fill(storage, state);
  const all: ClusterOptions = {
    ...options,
    nodes: { count: 0, pods: original.behaviour, lostAfterMs: original.nodeGraceMs },
    apiserver: {
      ...options.apiserver,
      // The apiserver connects to no address that is simulated: no webhook, aggregated API, kubelet or pod.
      isSimulatedAddress: () => true,
      disableAdmissionPlugins: [
        'MutatingAdmissionWebhook',
        'ValidatingAdmissionWebhook',
        ...(options.apiserver?.disableAdmissionPlugins ?? []),
      ],
      serviceClusterIpRange: original.serviceRanges,
    },
  };
  const cluster = resources.use(await startClusterWith(all, { ...parts, storage, nodePreset }));
  for (const node of original.objects.list(nodes))
    SimulatedNodes.adopt(cluster.nodes, node, isNodeReady(node) && !lostNodes.includes(node.metadata.name));
  const running = resources.move();
  return {
    cluster,
    save: async () => ({ nowMs: cluster.clock.epochMs(), values: await readAll(storage) }),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function fill(storage: Storage, { values }: CopyState): Promise<void> {
  let batch: Operation[] = [];
  let bytes = 0;
  for (const [key, value] of values) {
    batch.push({ type: 'put', key, value });
    bytes += value.length;
    if (batch.length < defaultLimits.maxTxnOperations && bytes < defaultLimits.maxTxnBytes / 2) continue;
    await storage.txn({ compares: [], success: batch });
    batch = [];
    bytes = 0;
  }
  await storage.txn({ compares: [], success: batch });
}

async function readAll(storage: Storage): Promise<Map<string, Uint8Array>> {
  const { items } = await storage.list('/registry/');
  // The address of an apiserver has a lease, and must end with it.
  const kept = items.filter(({ key, lease }) => !lease || key.startsWith('/registry/events/'));
  return new Map(kept.map(({ key, value }) => [key, value]));
}
