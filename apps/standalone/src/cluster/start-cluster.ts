import { join } from 'node:path';
import { addressIn } from '../nodes/families.ts';
import { isAlreadyExists, type KubeObject } from '@wherry/apimachinery';
import { serviceAccounts, type Resource } from '@wherry/api';
import { defaults, readServiceAccountKeys, startApiserver, type Apiserver } from '@wherry/apiserver';
import { RestClient, type ClientConfig, type KubeconfigFile } from '@wherry/client';
import { createLogger, Health, type Logger, ZPages } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { openMemoryStore, openStore, type OpenStoreOptions, type Storage } from '@wherry/store';
import { applyAddOnObjects } from '../add-ons/add-on-objects.ts';
import { explainMissingComponents, explainMissingPods } from '../add-ons/missing-components.ts';
import { NodeServer } from '../add-ons/node-server.ts';
import type { AutoscalerContext } from '../add-ons/vertical-autoscaler.ts';
import { ClusterFaults, type Faults } from '../faults/faults.ts';
import type { Interactive } from '../interactive/interactive.ts';
import { apply, type ApplyOptions } from '../kit/apply.ts';
import type { ManifestSource } from '../kit/read-manifests.ts';
import { waitFor, type AbsenceCondition, type WaitCondition, type WaitOptions } from '../kit/wait-for.ts';
import { advertisedAddress, isSimulatedAddress } from '../nodes/simulated-addresses.ts';
import { MemoryNetwork } from '../memory-network.ts';
import type { SimulatedNodes } from '../nodes/simulated-nodes.ts';
import { interactivePreset, type NodePreset, presetOf } from '../runtime/presets.ts';
import { SimulatedClock, type ClusterClock } from '../time/cluster-clock.ts';
import { createClusterIdleWaiter } from '../time/cluster-idle-waiter.ts';
import { createAccess } from './access.ts';
import { checkOptions } from './check-options.ts';
import { RunningComponents, type Components } from './components.ts';
import {
  createCredentials,
  loadCredentials,
  createComponentTokens,
  type ClusterCredentials,
  type ComponentName,
} from '../credentials.ts';
import type { KubeconfigUser } from './kubeconfig.ts';
import type { ClusterOptions } from './options.ts';
import { prepareControllers, type ComponentContext } from './run-controllers.ts';
import { addNodes, familiesOf, lostAfterMs, nodeOptions, openPrograms, runNodes } from './run-nodes.ts';
import { prepareScheduler } from './run-scheduler.ts';

/** A running control plane in this process. */
export interface Cluster extends AsyncDisposable {
  /** URL of the apiserver, https://127.0.0.1:PORT. */
  readonly url: string;
  /** Client configuration of the administrator (system:masters). */
  readonly config: ClientConfig;
  readonly client: RestClient;
  /** Kubeconfig of the administrator. `kubeconfigText` is the same as YAML. */
  readonly kubeconfig: KubeconfigFile;
  readonly kubeconfigText: string;
  readonly nodes: SimulatedNodes;
  /** Stops and starts the scheduler or the controllers. */
  readonly components: Components;
  /** Injects faults into requests and watches. */
  readonly faults: Faults;
  /** Clock of all components. Advance it to skip the wait for leases, schedules, deadlines and back-offs. */
  readonly clock: ClusterClock;
  /** Writes the kubeconfig to a file. Default: a temporary file, which `stop` removes. @returns the path */
  writeKubeconfig(path?: string): Promise<string>;
  /** Writes the kubeconfig of another user to a file. @returns the path */
  writeKubeconfig(options: KubeconfigUser & { readonly path?: string | undefined }): Promise<string>;
  /** Creates the kubeconfig of another user, as YAML. */
  kubeconfigFor(user: KubeconfigUser): Promise<string>;
  /** Applies files, folders or objects, and waits until their CustomResourceDefinitions are established. */
  apply(sources: ManifestSource | readonly ManifestSource[], options?: ApplyOptions): Promise<KubeObject[]>;
  /** Creates a client certificate for a user. */
  clientConfig(user: string, groups?: readonly string[]): Promise<ClientConfig>;
  /** Watches an object until it does not exist. */
  waitFor<T extends KubeObject>(
    resource: Resource<T>,
    options: WaitOptions,
    condition: AbsenceCondition<T>,
  ): Promise<T | undefined>;
  /** Watches an object until the condition is true, and returns the object. The condition may be async. */
  waitFor<T extends KubeObject>(resource: Resource<T>, options: WaitOptions, condition: WaitCondition<T>): Promise<T>;
  /** Stops all components. Data that is stored in a directory is kept. */
  stop(): Promise<void>;
}

/**
 * Starts an apiserver with TLS and RBAC, a scheduler, controllers and simulated nodes in this process. Resolves when
 * pods can be created. Several clusters can run at the same time, and `stop` leaves nothing behind.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  checkOptions(options);
  const programs = options.programs || options.lifelike;
  return startClusterWith(programs ? { ...options, programs, realistic: true } : options);
}

/** The parts that envtest, the playground and a rehearsal provide. */
interface ClusterParts {
  readonly credentials?: ClusterCredentials;
  /**
   * An open store, which the caller closes.
   * With it, the default service account exists only if its controller runs.
   */
  readonly storage?: Storage;
  /** The store to open, in place of the one in the data folder. */
  readonly storeOptions?: OpenStoreOptions;
  readonly clock?: SimulatedClock;
  /** Nodes with this preset check the configuration of pods and write events, but have no add-ons. */
  readonly nodePreset?: NodePreset;
  /** The additions of plain `wherry play` and the playground. They need the option `lifelike`. */
  readonly interactive?: Interactive | undefined;
  /** Ends an advance of the clock, which then has no time limit of its own. */
  readonly signal?: AbortSignal;
}

export async function startClusterWith(options: ClusterOptions, parts: ClusterParts = {}): Promise<Cluster> {
  await using resources = new AsyncDisposableStack();
  const log = options.log ?? silentLogger();
  const { clock = new SimulatedClock(), interactive, nodePreset: preset = interactive && interactivePreset } = parts;
  const { credentials, storage } = await openState(options, parts, clock);
  if (parts.storage === undefined) resources.use(storage);

  const { tokens, tokenFile } = createComponentTokens();
  const faults: ClusterFaults = new ClusterFaults((kind) => server.serves(kind));
  const network = options.sockets === false ? new MemoryNetwork() : undefined;
  const nodeServer = options.realistic ? resources.use(new NodeServer(clock)) : undefined;
  if (network) nodeServer?.listenInMemory(network);
  else await nodeServer?.listen(credentials);
  const serverContext = { credentials, storage, tokenFile, log, clock, faults, nodeServer, network, interactive };
  const server = await startServer(options, serverContext);
  resources.defer(() => server.close());

  const address = network?.clientConfig ?? { servers: [server.url], ca: credentials.servingCa };
  const configOf = (component: ComponentName): ClientConfig => ({ ...address, token: tokens[component] });
  const clientOf = (component: ComponentName): RestClient =>
    resources.use(new RestClient({ ...configOf(component), userAgent: component }));
  const clients = { nodes: clientOf('nodes'), scheduler: clientOf('scheduler'), controllers: clientOf('controllers') };
  const autoscalerClient = options.verticalAutoscaler ? clientOf('vertical-autoscaler') : undefined;

  const nodesContext = { client: clients.nodes, log, clock, server, nodeServer, preset };
  // The programs end after the nodes, which would start new ones.
  const programs = resources.use(await openPrograms(options, nodesContext));
  const components = resources.use(new RunningComponents(log));
  const nodes = runNodes(options, nodesContext, programs, components);
  const { controllers = true } = options;
  const client = clientOf('admin');
  const stoppedParts = (await interactive?.readStoppedParts(clients.nodes)) ?? [];
  await Promise.all([
    addNodes(nodes, options, stoppedParts),
    controllers && !parts.storage && ensureDefaultAccount(client),
    nodeServer && applyAddOnObjects(clients.nodes, { port: nodeServer.port, ca: credentials.servingCa }),
  ]);

  const startingComponents = new Set<string>();
  // Scheduler and controllers start last, because their initial lists would delay the first requests.
  await startControlLoops(options, components, { clients, credentials, log, clock, startingComponents, stoppedParts });
  if (interactive && programs) {
    const running = { nodes, nodeShape: nodeOptions(options), components, startingComponents };
    await interactive.start(stoppedParts, { ...nodesContext, ...running, network: programs.network });
  }
  if (autoscalerClient !== undefined) {
    await startAutoscaler(options, components, { admin: client, client: autoscalerClient, credentials, clock, log });
  }
  const watching = [...Object.values(clients), autoscalerClient].filter((one) => one !== undefined);
  connectClock(clock, { server, storage, nodes, componentClients: watching, startingComponents }, parts.signal);
  resources.defer(() => faults.close());

  const activeResources = resources.move();
  const access = { url: address.servers[0]!, ...createAccess(configOf('admin'), credentials, activeResources) };
  return withMethods({ ...access, client, nodes, components, faults, clock }, activeResources);
}

function withMethods(
  members: Omit<Cluster, 'apply' | 'waitFor' | 'stop' | typeof Symbol.asyncDispose>,
  resources: AsyncDisposableStack,
): Cluster {
  const { client } = members;
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= resources.disposeAsync();
    return stopped;
  };
  return {
    ...members,
    apply: (sources, applyOptions) => apply(client, sources, applyOptions),
    waitFor: <T extends KubeObject>(resource: Resource<T>, wait: WaitOptions, condition: WaitCondition<T>) =>
      waitFor(client, resource, wait, condition),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Opens the credentials and the store, unless the caller provides them. */
async function openState(
  { store = 'memory' }: ClusterOptions,
  parts: ClusterParts,
  clock: SimulatedClock,
): Promise<{ credentials: ClusterCredentials; storage: Storage }> {
  const [credentials, storage] = await Promise.all([
    parts.credentials ?? (store === 'memory' ? createCredentials() : loadCredentials(join(store.path, 'pki'))),
    parts.storage ?? openStorage(store, clock, parts.storeOptions),
  ]);
  return { credentials, storage };
}

interface ControlLoopsContext extends Omit<ComponentContext, 'client'> {
  readonly clients: Readonly<Record<'scheduler' | 'controllers', RestClient>>;
  readonly credentials: ClusterCredentials;
  readonly stoppedParts: readonly string[];
}

/** Starts the scheduler and the controllers, unless the options turn them off. */
async function startControlLoops(
  options: ClusterOptions,
  components: RunningComponents,
  { clients, credentials, stoppedParts, ...shared }: ControlLoopsContext,
): Promise<void> {
  const { scheduler = true, controllers = true } = options;
  if (scheduler) {
    const context = { ...shared, client: clients.scheduler };
    const prepare = () => prepareScheduler(scheduler === true ? {} : scheduler, context);
    await components.runRestartable('scheduler', prepare, stoppedParts.includes('scheduler'));
  }
  if (controllers) {
    const context = { ...shared, client: clients.controllers };
    const prepare = async () => createControllers(options, credentials, context);
    await components.runRestartable('controllers', prepare, stoppedParts.includes('controllers'));
  }
}

/** Loads the vertical autoscaler, and waits until it runs. */
async function startAutoscaler(
  { verticalAutoscaler }: ClusterOptions,
  components: RunningComponents,
  context: AutoscalerContext,
): Promise<void> {
  const { runVerticalAutoscaler } = await import('../add-ons/vertical-autoscaler.ts');
  const settings = typeof verticalAutoscaler === 'object' ? verticalAutoscaler : {};
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let hasStarted = false;
  components.run('vertical autoscaler', (signal) =>
    runVerticalAutoscaler(settings, context, signal, resolve).catch((error: unknown) => {
      // A failure of the start is thrown only below. A second error at the disposal would hide it.
      if (hasStarted) throw error;
      reject(error);
    }),
  );
  await promise;
  hasStarted = true;
}

interface ClockContext {
  readonly server: Apiserver;
  readonly storage: Storage;
  readonly nodes: SimulatedNodes;
  readonly componentClients: readonly RestClient[];
  readonly startingComponents: ReadonlySet<string>;
}

/** Lets the clock wait for all work of the cluster whenever it advances. */
function connectClock(clock: SimulatedClock, context: ClockContext, signal: AbortSignal | undefined): void {
  const { server, storage, nodes, componentClients, startingComponents } = context;
  // A response on the connection that carries a component's watches arrives after all earlier watch events.
  const receiveEvents = (): Promise<unknown> =>
    Promise.all(componentClients.map((client) => client.raw({ method: 'GET', path: '/version' })));
  const isBusy = (): string | undefined => {
    const [component] = startingComponents;
    if (component !== undefined) return `the ${component} has not started`;
    if (server.requestsInFlight > 0) return 'requests are being processed';
    return clock.workers.values().every(({ isIdle }) => isIdle) ? undefined : 'a work queue is not empty';
  };
  clock.connect({
    waitUntilIdle: createClusterIdleWaiter({
      isBusy,
      receiveEvents,
      revision: () => storage.currentRevision(),
      signal,
    }),
    isSteady: () => nodes.isSteady,
  });
}

/** Opens the store, in memory or in a directory. Its leases use the cluster's clock. */
function openStorage(
  store: 'memory' | { readonly path: string },
  clock: SimulatedClock,
  given: OpenStoreOptions | undefined,
): Promise<Storage> {
  const storeClock = {
    nowMs: () => clock.monotonicMs(),
    after: (delayMs: number, callback: () => void) => clock.afterInBackground(delayMs, callback),
    turn: () => new Promise<void>((resolve) => setImmediate(resolve)),
  };
  return store === 'memory'
    ? openMemoryStore({ clock: storeClock })
    : openStore({ ...(given ?? { path: join(store.path, 'store') }), clock: storeClock });
}

interface ServerContext {
  readonly credentials: ClusterCredentials;
  readonly storage: Storage;
  readonly tokenFile: string;
  readonly log: Logger;
  readonly clock: ClusterClock;
  readonly faults: ClusterFaults;
  readonly nodeServer: NodeServer | undefined;
  readonly network: MemoryNetwork | undefined;
  readonly interactive: Interactive | undefined;
}

function startServer(options: ClusterOptions, context: ServerContext): Promise<Apiserver> {
  const { credentials, storage, tokenFile, log, clock, faults, nodeServer, interactive } = context;
  const serviceAccounts = readServiceAccountKeys({
    issuers: ['https://kubernetes.default.svc.cluster.local'],
    signingKey: credentials.serviceAccountKey,
    keys: [],
  });
  const withoutControllers = options.controllers === false ? ['ServiceAccount', 'TaintNodesByCondition'] : [];
  const { disableAdmissionPlugins = [], authentication, ...overrides } = options.apiserver ?? {};
  return startApiserver({
    ...defaults,
    bindAddress: '127.0.0.1',
    securePort: options.port ?? 0,
    advertiseAddress: addressIn(familiesOf(options)[0]!, advertisedAddress),
    tlsCert: credentials.serving.cert,
    tlsKey: credentials.serving.key,
    clientCa: credentials.clientCa.cert,
    authentication: {
      serviceAccounts,
      bootstrapTokens: true,
      requestHeader: {
        clientCa: credentials.frontProxy.ca,
        allowedNames: ['front-proxy-client'],
        usernameHeaders: ['X-Remote-User'],
        uidHeaders: ['X-Remote-Uid'],
        groupHeaders: ['X-Remote-Group'],
        extraHeaderPrefixes: ['X-Remote-Extra-'],
      },
      ...authentication,
      tokenFile: `${authentication?.tokenFile ?? ''}\n${tokenFile}`,
    },
    proxyClient: credentials.frontProxy.client,
    allowLoopbackNodes: true,
    withoutKubelets: true,
    isSimulatedAddress,
    openSimulated: options.programs ? (to, request) => nodeServer?.programs?.openProxyRequest(to, request) : undefined,
    ...(nodeServer && {
      simulatedLogsPort: nodeServer.port,
      kubelet: { ...credentials.frontProxy.client, ca: credentials.servingCa },
    }),
    warningFor: presetOf(options).explainsMissingComponents ? explainMissingComponents : undefined,
    ...(interactive && { warningFor: explainMissingPods, warningsForObject: interactive.warningsForObject }),
    waitForNewDefinitions: true,
    shutdownGraceMs: 1_000,
    now: () => clock.epochMs(),
    faults,
    log,
    health: new Health(new ZPages('kube-apiserver')),
    metrics: new Registry(),
    ...context.network?.apiserverOptions,
    ...overrides,
    disableAdmissionPlugins: [...disableAdmissionPlugins, ...withoutControllers],
    storage,
  });
}

function createControllers(options: ClusterOptions, credentials: ClusterCredentials, context: ComponentContext) {
  const { controllers } = options;
  const lostMs = nodeOptions(options).lostAfterMs ?? lostAfterMs;
  const timing = { nodeMonitorGracePeriod: lostMs, nodeMonitorPeriod: Math.min(5_000, lostMs / 8) };
  const run = prepareControllers({ ...timing, ...(typeof controllers === 'object' && controllers) }, credentials);
  return (signal: AbortSignal) => run(context, signal);
}

/** Creates the default service account, which pods need, without waiting for its controller. */
async function ensureDefaultAccount(client: RestClient): Promise<void> {
  try {
    await client.resource(serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } });
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
  }
}

function silentLogger(): Logger {
  const log = createLogger('standalone');
  log.level = 'silent';
  return log;
}
