import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  csiDrivers,
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  volumeAttachments,
  type CSIDriverSpec,
  type PersistentVolume,
  type Pod,
  type VolumeAttachment,
} from '@wherry/api';
import { EventRecorder, Informer, RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { GrpcServer, type Handlers } from '@wherry/grpc';
import { nodeService, type NodeCapability } from '@wherry/grpc/kubelet-plugins/csi';
import { registrationService } from '@wherry/grpc/kubelet-plugins/registration';
import { onTestFinished } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { watchPlugins } from '../plugins/watch-plugins.ts';
import { sha256 } from '../volumes/csi/pod-volume.ts';
import { CsiPlugin } from '../volumes/csi-plugin.ts';
import { ClaimResolver } from '../volumes/objects/claim-resolver.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';

export const driverName = 'test.example.com';
export const namespace = 'default';
const calls = ['NodeStageVolume', 'NodePublishVolume', 'NodeExpandVolume', 'NodeUnpublishVolume', 'NodeUnstageVolume'];
const context = { podIps: [], hostIps: [], nodeName: 'n', allocatable: {} };
const log = createLogger('test-csi');
log.level = 'silent';

/** An apiserver, the volumes of a kubelet with the credentials of its node, and a driver that mounts nothing. */
export class CsiScene {
  readonly calls: { readonly name: string; readonly request: Record<string, unknown> }[] = [];
  /** Replaces the handling of calls after they were recorded. */
  readonly faults: Record<string, (() => Promise<object>) | undefined> = {};
  /** The reasons for which pods were rejected, by uid. */
  readonly rejections = new Map<string | undefined, string>();
  readonly admin: RestClient;
  readonly rootDir: string;
  volumes!: VolumeManager;
  csi!: CsiPlugin;
  readonly #connect: () => Promise<RestClient>;
  #client!: RestClient;
  #stop = new AbortController();

  static async start(driver: CSIDriverSpec = { attachRequired: false }): Promise<CsiScene> {
    const cluster = await startTestApiserver();
    const connect = async () => new RestClient(await cluster.configFor('system:node:n', ['system:nodes']));
    const scene = new CsiScene(cluster.client, await mkdtemp(join(tmpdir(), 'csi-')), connect);
    onTestFinished(async () => {
      scene.#stop.abort();
      await cluster.close();
      await rm(scene.rootDir, { recursive: true, maxRetries: 5 });
    });
    await scene.admin.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
    await scene.admin.resource(csiDrivers).create({ metadata: { name: driverName }, spec: driver });
    await scene.restartKubelet();
    return scene;
  }

  private constructor(admin: RestClient, rootDir: string, connect: () => Promise<RestClient>) {
    this.admin = admin;
    this.rootDir = rootDir;
    this.#connect = connect;
  }

  get callNames(): string[] {
    return this.calls.map(({ name }) => name.replace(/^Node|Volume$/g, ''));
  }

  async restartKubelet(): Promise<void> {
    this.#stop.abort();
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    const client = await this.#connect();
    this.#client = client;
    signal.addEventListener('abort', () => client.close());
    const recorder = new EventRecorder(client, 'kubelet', { onError: () => undefined });
    const paths = { rootDir: this.rootDir, publicRootDir: '/var/lib/kubelet' };
    const ignore = (): void => undefined;
    const csi = await CsiPlugin.open({
      client,
      recorder,
      log,
      nodeName: 'n',
      ...paths,
      ready: ignore,
      reject: (uid, { reason }) => void this.rejections.set(uid, reason),
      attachWaitMs: 0,
      observeCall: ignore,
    });
    this.csi = csi;
    this.volumes = new VolumeManager(this.rootDir, ignore, [csi]);
    const informer = new Informer(client, nodes, { fieldSelector: 'metadata.name=n' });
    informer.addHandler({ onAdd: (node) => csi.followNode(node), onUpdate: (_, node) => csi.followNode(node) });
    void informer.run(signal);
    void watchPlugins(
      join(this.rootDir, 'plugins_registry'),
      new Map([['CSIPlugin', csi.register.bind(csi)]]),
      log,
      signal,
    );
  }

  /** Starts the driver, and returns it with the kubelet's answer to its registration. */
  async startDriver(
    capabilities: NodeCapability[] = ['STAGE_UNSTAGE_VOLUME'],
    handlers: Handlers<typeof nodeService.methods> = {},
  ) {
    const answer = Promise.withResolvers<string>();
    const recorded = calls.map((name) => {
      const handle = (request: Record<string, unknown>) => {
        this.calls.push({ name, request });
        return this.faults[name]?.() ?? {};
      };
      return [name, handle] as const;
    });
    const server = new GrpcServer()
      .add(registrationService, {
        GetInfo: () => ({ type: 'CSIPlugin', name: driverName, supportedVersions: ['1.0.0'] }),
        NotifyRegistrationStatus({ error }) {
          answer.resolve(error);
          return {};
        },
      })
      .add(nodeService, {
        ...Object.fromEntries(recorded),
        NodeGetInfo: () => ({
          nodeId: 'id-of-n',
          maxVolumesPerNode: 3,
          accessibleTopology: { segments: { rack: 'a' } },
        }),
        NodeGetCapabilities: () => ({ capabilities: capabilities.map((type) => ({ rpc: { type } })) }),
        ...handlers,
      });
    onTestFinished(() => server[Symbol.dispose]());
    await eventually(() => server.listen(join(this.rootDir, 'plugins_registry/test.sock')));
    return { server, error: await answer.promise };
  }

  /** Creates the claim `data`, bound to the volume `pv`. */
  async createClaim(overrides: Partial<PersistentVolume['spec']> = {}, volumeHandle = 'handle'): Promise<void> {
    const { accessModes = ['ReadWriteOnce'], volumeMode } = overrides;
    const capacity = { storage: '1Gi' };
    const spec = { accessModes, volumeMode, resources: { requests: capacity }, storageClassName: '', volumeName: 'pv' };
    const claims = this.admin.resource(persistentVolumeClaims);
    const claim = await claims.create({ metadata: { name: 'data', namespace }, spec });
    await claims.updateStatus({ ...claim, status: { phase: 'Bound', capacity } });
    const claimRef = { namespace, name: 'data', uid: claim.metadata.uid };
    const volume = { capacity, accessModes, claimRef, csi: { driver: driverName, volumeHandle }, ...overrides };
    await this.admin.resource(persistentVolumes).create({ metadata: { name: 'pv' }, spec: volume });
  }

  createPod(name: string, overrides: Partial<Pod['spec']> = {}): Promise<Pod> {
    const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
    const spec = {
      nodeName: 'n',
      automountServiceAccountToken: false,
      containers: [{ name: 'c', image: 'i' }],
      volumes,
      ...overrides,
    };
    return this.admin.resource(pods).create({ metadata: { name, namespace }, spec });
  }

  /** Makes one attempt to set up the volumes of a pod. */
  async setUp(pod: Pod): Promise<Map<string, string>> {
    const persistentVolume = await new ClaimResolver(this.#client).fetch(pod);
    const objects = { configMap: () => undefined, secret: () => undefined, token: () => '', persistentVolume };
    return await this.volumes.setUp(pod, objects, context);
  }

  /** Does the work of the controller and of the attacher. An earlier attachment is replaced. */
  async attach(device: string): Promise<void> {
    await this.#replaceAttachment({ attached: true, attachmentMetadata: { device } });
    const status = { volumesAttached: [{ name: `kubernetes.io/csi/${driverName}^handle`, devicePath: '' }] };
    await this.admin.resource(nodes).patch('n', { status }, { type: 'merge', subresource: 'status' });
  }

  /** Creates an attachment for which the attacher reports a status code of gRPC. */
  async failAttachment(errorCode: number): Promise<void> {
    await this.#replaceAttachment({ attached: false, attachError: { errorCode, message: 'no slot' } });
  }

  async #replaceAttachment(status: VolumeAttachment['status']): Promise<void> {
    const api = this.admin.resource(volumeAttachments);
    await api.deleteCollection();
    const metadata = { name: `csi-${sha256(`handle${driverName}n`)}` };
    const created = await api.create({
      metadata,
      spec: { attacher: driverName, nodeName: 'n', source: { persistentVolumeName: 'pv' } },
    });
    await api.updateStatus({ ...created, status });
  }

  async volumesInUse(): Promise<readonly string[]> {
    return (await this.admin.resource(nodes).get('n')).status?.volumesInUse ?? [];
  }

  async events(): Promise<string> {
    const { items } = await this.admin.resource(events).list({ namespace });
    return items.map(({ reason, message }) => `${reason}: ${message}`).join('\n');
  }
}
