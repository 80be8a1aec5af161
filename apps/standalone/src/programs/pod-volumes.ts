import {
  claimKeysOfPod,
  withoutUnusedVolumes,
  type Container,
  type PersistentVolume,
  type Pod,
  type Volume as VolumeSpec,
} from '@wherry/api';
import { quantityValue } from '@wherry/apimachinery';
import type { Clock, Informer, RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { CertificatesByVolume } from '@wherry/kubelet/certificate-core';
import {
  configMapPlugin,
  createVolumeFiles,
  downwardApiPlugin,
  expandVariables,
  findVolumeReferences,
  parseEnvFile,
  processBudget,
  projectedPlugin,
  secretPlugin,
  ServiceAccountTokens,
  volumeFilesBudget,
  type FileVolumeType,
} from '@wherry/kubelet/container-core';
import { VolumeSetupError, type FieldContext } from '@wherry/kubelet/pod-core';
import { fromBytes, resolvePath, toBytes, type Inode, type Mount, type Volume } from '@wherry/shell';
import { notSimulated, type RuntimeHost } from '../runtime/pod-runtime.ts';
import type { NodePreset } from '../runtime/presets.ts';
import { setVolumeGroup } from './fields/volume-group.ts';
import type { VolumeStore } from './volume-store.ts';

export interface VolumeContext {
  readonly volumes: VolumeStore;
  readonly clock: Clock;
  readonly client: RestClient;
  readonly log: Logger;
  readonly preset: NodePreset;
  readonly persistent: Informer<PersistentVolume>;
  /** Returns the name of the PersistentVolume of a claim. */
  volumeOfClaim(key: string): string | undefined;
  hasSizeLimit(claimKey: string): boolean;
}

/** A pod with the ConfigMaps, Secrets and certificates of its volumes, at one time. */
interface Sources {
  readonly pod: Pod;
  readonly configMaps: ReadonlyMap<string, ReturnType<RuntimeHost['objects']['configMap']>>;
  readonly secrets: ReadonlyMap<string, ReturnType<RuntimeHost['objects']['secret']>>;
  readonly certificates: CertificatesByVolume | undefined;
}

const fileTypes: readonly FileVolumeType<unknown>[] = [
  configMapPlugin,
  secretPlugin,
  downwardApiPlugin,
  projectedPlugin,
];

export function persistentKey(volumeName: string): string {
  return `persistent/${volumeName}`;
}

/** The volumes of one pod. Their files are created when a program first needs a file. */
export class PodVolumes {
  readonly #context: VolumeContext;
  readonly #host: RuntimeHost;
  readonly #fields: FieldContext;
  /** The volumes whose files follow objects, by name. */
  readonly #projected = new Map<string, Volume>();
  /** The other volumes that a container has mounted, by name. */
  readonly #mounted = new Map<string, Volume>();
  #tokens: ServiceAccountTokens | undefined;
  #sources: Sources;

  constructor(pod: Pod, fields: FieldContext, host: RuntimeHost, context: VolumeContext) {
    this.#context = context;
    this.#host = host;
    this.#fields = fields;
    this.#sources = this.#read(pod, undefined);
  }

  get #specs(): readonly VolumeSpec[] {
    return this.#sources.pod.spec.volumes ?? [];
  }

  /** Whether a volume in memory has reached its sizeLimit. */
  get hasFullVolume(): boolean {
    return this.#mounted.values().some(({ isFull }) => isFull);
  }

  /** Returns the bytes in each emptyDir on disk. */
  measureEmptyDirs(): Map<string, number> {
    const onDisk = this.#specs.filter(({ emptyDir }) => emptyDir && !emptyDir.medium);
    return new Map(onDisk.map(({ name }) => [name, this.#mounted.get(name)?.dataBytes ?? 0]));
  }

  uses(name: string): boolean {
    return this.#sources.configMaps.has(name) || this.#sources.secrets.has(name);
  }

  update(pod: Pod): void {
    this.#sources = this.#read(pod, this.#sources);
    for (const spec of this.#specs) {
      const volume = this.#projected.get(spec.name);
      if (volume !== undefined) this.#fill(volume, spec, this.#sources);
    }
  }

  checkClaims(): string | undefined {
    const { volumes } = withoutUnusedVolumes(this.#sources.pod).spec;
    const unbound = volumes?.find((spec) => this.#keyOf(spec) === undefined);
    return unbound && `Unable to attach or mount volumes: unmounted volumes=[${unbound.name}]: PVC is not bound`;
  }

  /** Returns the PersistentVolume that is bound to the claim of a volume. */
  persistentOf(spec: VolumeSpec): PersistentVolume | undefined {
    const volumeName = this.#context.volumeOfClaim(this.#claimKeyOf(spec) ?? '');
    return this.#context.persistent.store.get(volumeName ?? '');
  }

  warnOfSizeLimits(): void {
    for (const key of claimKeysOfPod(this.#sources.pod).filter((one) => this.#context.hasSizeLimit(one))) {
      const message = notSimulated(`the size limit of the claim ${key}`, 'It is neither enforced nor raised.');
      this.#host.record({ type: 'Warning', reason: 'NotSimulated', message });
    }
  }

  /**
   * Returns a function that creates the mounts of a container.
   * Its argument creates a volume that ends with the container.
   */
  mountsOf({ volumeMounts = [] }: Container, env: ReadonlyMap<string, string>): (createOwn: () => Volume) => Mount[] {
    const atStart = this.#sources;
    const budget = processBudget('the mounts');
    const subPaths = volumeMounts.map((one) =>
      toBytes(one.subPath || expandVariables(one.subPathExpr ?? '', env, budget)),
    );
    return (createOwn) =>
      volumeMounts.map(({ name, mountPath, readOnly }, index) => {
        const spec = this.#specs.find((one) => one.name === name) ?? { name };
        const mount = { path: toBytes(mountPath), subPath: subPaths[index] || undefined };
        if (!fileTypes.some((type) => type.sourceOf(spec))) {
          return { ...mount, volume: this.#stored(spec), readOnly: readOnly || spec.persistentVolumeClaim?.readOnly };
        }
        // A mount with a subPath receives no updates.
        const volume = mount.subPath ? this.#fill(createOwn(), spec, atStart) : this.#following(spec);
        return {
          ...mount,
          volume,
          readOnly: true,
          beforeRead: (key, inode) => this.#renewToken(volume, spec, key, inode),
        };
      });
  }

  readEnvFile(name: string, path: string): ReturnType<typeof parseEnvFile> | undefined {
    const data = new Map(this.#context.volumes.get(this.#ownKey(name)).entries()).get(toBytes(path))?.data;
    return data === undefined ? undefined : parseEnvFile(fromBytes(data));
  }

  release(): void {
    for (const volume of this.#projected.values()) volume.clear();
    this.#projected.clear();
    for (const { name } of this.#specs) this.#context.volumes.remove(this.#ownKey(name));
  }

  /** As on a real node, the files of a deleted object stay. */
  #read(pod: Pod, before: Sources | undefined): Sources {
    const { objects } = this.#host;
    const { configMaps, secrets } = findVolumeReferences(pod.spec.volumes ?? []);
    return {
      pod,
      configMaps: new Map(
        [...configMaps].map((name) => [name, objects.configMap(name) ?? before?.configMaps.get(name)]),
      ),
      secrets: new Map([...secrets].map((name) => [name, objects.secret(name) ?? before?.secrets.get(name)])),
      certificates: objects.certificates?.(),
    };
  }

  /** Returns the key of a volume that ends with the pod. */
  #ownKey(name: string): string {
    return `pod/${this.#sources.pod.metadata.uid}/${name}`;
  }

  /** Returns the key of a volume in the store, or undefined if its claim is not bound. */
  #keyOf(spec: VolumeSpec): string | undefined {
    const { name, hostPath } = spec;
    const claim = this.#claimKeyOf(spec);
    if (claim === undefined) return hostPath ? this.#nodeKey(hostPath.path) : this.#ownKey(name);
    const volumeName = this.#context.volumeOfClaim(claim);
    return volumeName ? this.#keyOfPersistent(volumeName) : undefined;
  }

  /** A hostPath without node affinity is another folder on each node. Files saved with another preset stay shared. */
  #keyOfPersistent(volumeName: string): string {
    const { preset, persistent, volumes } = this.#context;
    const { hostPath, nodeAffinity } = persistent.store.get(volumeName)?.spec ?? {};
    const key = persistentKey(volumeName);
    if (!preset.separatesHostPaths || !hostPath || nodeAffinity || volumes.has(key)) return key;
    return this.#nodeKey(hostPath.path);
  }

  #nodeKey(path: string): string {
    return `node/${this.#host.node.name}/${path}`;
  }

  #claimKeyOf({ name, persistentVolumeClaim, ephemeral }: VolumeSpec): string | undefined {
    const { metadata } = this.#sources.pod;
    const claim = ephemeral ? `${metadata.name}-${name}` : persistentVolumeClaim?.claimName;
    return claim && `${metadata.namespace}/${claim}`;
  }

  #following(spec: VolumeSpec): Volume {
    const volume =
      this.#projected.get(spec.name) ?? this.#fill(this.#context.volumes.createTemporary(), spec, this.#sources);
    this.#projected.set(spec.name, volume);
    return volume;
  }

  #stored(spec: VolumeSpec): Volume {
    const { preset, volumes } = this.#context;
    // With `appliesPodFields`, the event about the pod's fields names the type of the volume.
    if (!preset.appliesPodFields && !spec.emptyDir && !spec.persistentVolumeClaim && !spec.ephemeral) {
      const message = notSimulated(`the content of the volume ${spec.name}`, 'It starts as an empty folder.');
      this.#host.record({ type: 'Warning', reason: 'NotSimulated', message });
    }
    const volume = volumes.get(this.#keyOf(spec) ?? this.#ownKey(spec.name));
    if (preset.appliesPodFields && !this.#mounted.has(spec.name)) this.#prepare(volume, spec);
    this.#mounted.set(spec.name, volume);
    return volume;
  }

  /** Applies the pod's fsGroup, and the size of a volume in memory. */
  #prepare(volume: Volume, spec: VolumeSpec): void {
    const { emptyDir, persistentVolumeClaim } = spec;
    if (emptyDir?.medium === 'Memory') volume.maxDataBytes = quantityValue(emptyDir.sizeLimit ?? '0') || Infinity;
    const { fsGroup, fsGroupChangePolicy } = this.#sources.pod.spec.securityContext ?? {};
    if (fsGroup === undefined || persistentVolumeClaim?.readOnly) return;
    // After a restart of the cluster, the files of an emptyDir keep their modes.
    if (emptyDir) return setVolumeGroup(volume, fsGroup, 'OnRootMismatch');
    const { local, csi } = this.persistentOf(spec)?.spec ?? {};
    if (local ?? csi) setVolumeGroup(volume, fsGroup, fsGroupChangePolicy);
  }

  /** Most pods never read their token, so it is requested only when a process reads its file. */
  async #renewToken(volume: Volume, spec: VolumeSpec, key: string, inode: Inode): Promise<void> {
    const projections = spec.projected?.sources?.flatMap(({ serviceAccountToken }) => serviceAccountToken ?? []);
    const projection = projections?.find(({ path }) => resolvePath('/', toBytes(path)) === `/${key}`);
    if (!this.#context.preset.appliesPodFields || !projection) return;
    const { client, log, clock } = this.#context;
    this.#tokens ??= new ServiceAccountTokens(client, log, undefined, () => clock.epochMs());
    const text = await this.#tokens.get(this.#sources.pod, projection).then(
      ({ token }) => token,
      (error: Error) => notSimulated('this token', `The request for it has failed: ${error.message}.`),
    );
    const entry = { ...inode.entry, data: toBytes(text) };
    // An update of the pod may have replaced the file meanwhile. The reader still has the old one open.
    if (inode.isRemoved) inode.entry = entry;
    else volume.update(inode, entry);
  }

  /** Writes the files of a volume with one of the `fileTypes`. A failure becomes an event. */
  #fill(volume: Volume, spec: VolumeSpec, { pod, configMaps, secrets, certificates }: Sources): Volume {
    const type = fileTypes.find((one) => one.sourceOf(spec))!;
    const objects = {
      // Only kube-root-ca.crt can be missing while it is required, because pods do not wait for its controller.
      configMap: (name: string) =>
        configMaps.get(name) ??
        (name === 'kube-root-ca.crt' ? { metadata: { name }, data: { 'ca.crt': '' } } : undefined),
      secret: (name: string) => secrets.get(name),
      token: () => notSimulated('the tokens of pods'),
      certificates,
    };
    const gid = pod.spec.securityContext?.fsGroup;
    try {
      const files = createVolumeFiles(type, type.sourceOf(spec), {
        pod,
        objects,
        context: this.#fields,
        budget: volumeFilesBudget(),
      });
      volume.clear();
      for (const [path, { data, mode, user = 0 }] of files) {
        const owner = { uid: user, gid: gid ?? 0, mode: gid === undefined ? mode : mode | 0o440 };
        volume.set(toBytes(path), {
          data: data.toString('latin1'),
          ...owner,
          modifiedMs: this.#context.clock.epochMs(),
        });
      }
    } catch (error) {
      const { message } = new VolumeSetupError(spec.name, error);
      this.#host.record({ type: 'Warning', reason: 'FailedMount', message });
    }
    return volume;
  }
}
