import { type CallObserver, GrpcClient, GrpcError } from '../index.ts';
import { readCrioSettings, type RuntimeSettings } from './crio-settings.ts';
import { imageService } from './messages/image-service.ts';
import { runtimeService } from './messages/runtime-service.ts';

/** The two services of a runtime. */
export interface Cri extends Disposable {
  readonly endpoint: string;
  readonly runtime: GrpcClient<typeof runtimeService.methods>;
  readonly images: GrpcClient<typeof imageService.methods>;
}

/** @param timeoutMs the default deadline of calls */
export function connectCri(endpoint: string, timeoutMs: number, observe?: CallObserver): Cri {
  const runtime = new GrpcClient(endpoint, runtimeService, timeoutMs, observe);
  const images = new GrpcClient(endpoint, imageService, timeoutMs, observe);
  return {
    endpoint,
    runtime,
    images,
    [Symbol.dispose]() {
      runtime[Symbol.dispose]();
      images[Symbol.dispose]();
    },
  };
}

export interface CriProperties {
  readonly name: string;
  readonly version: string;
  /** Undefined if the runtime does not report it. */
  readonly cgroupDriver: 'systemd' | 'cgroupfs' | undefined;
  /** The handlers of RuntimeClasses. The default one has the name ''. Older runtimes report no features. */
  readonly handlers: readonly { name: string; recursiveReadOnly: boolean; userNamespaces: boolean }[];
  readonly supplementalGroupsPolicy: boolean;
  readonly imageFsPath: string;
  /** Settings that only containerd reports. */
  readonly containerd?: ContainerdSettings | undefined;
  readonly crio?: RuntimeSettings | undefined;
}

export interface ContainerdSettings extends RuntimeSettings {
  /** The folders with the settings of registries. Only containerd 1 reports them. */
  readonly registryFolders: readonly string[] | undefined;
  readonly appArmor: boolean;
  readonly restrictsOomScores: boolean;
  /** The setting enable_cdi. Version 1.6 does not have it. */
  readonly enablesCdi?: boolean | undefined;
}

/** The fields of the configuration in containerd's verbose status. */
interface ContainerdConfig {
  readonly containerd?: {
    readonly defaultRuntimeName?: string;
    readonly runtimes?: Record<string, { readonly options?: { readonly SystemdCgroup?: boolean } | null }>;
  };
  readonly cni?: { readonly confDir?: string; readonly binDir?: string; readonly binDirs?: string[] | null };
  readonly registry?: { readonly configPath?: string };
  readonly sandboxImage?: string;
  readonly disableApparmor?: boolean;
  readonly restrictOOMScoreAdj?: boolean;
  readonly enableCDI?: boolean | null;
}

/** @throws {Error} with a remedy if the socket does not serve CRI v1 */
export async function readCriProperties({ endpoint, runtime, images }: Cri): Promise<CriProperties> {
  const version = await runtime.call('Version', {}).catch(ignoreUnimplemented);
  if (version === undefined) {
    const remedy = 'for containerd, remove "cri" from disabled_plugins in /etc/containerd/config.toml, and restart it';
    throw new Error(`${endpoint} does not serve the Container Runtime Interface v1; ${remedy}`);
  }
  const [status, configuration, { imageFilesystems }] = await Promise.all([
    runtime.call('Status', { verbose: true }),
    runtime.call('RuntimeConfig', {}).catch(ignoreUnimplemented),
    images.call('ImageFsInfo', {}),
  ]);
  const isContainerd = version.runtimeName === 'containerd';
  const config = isContainerd ? (JSON.parse(status.info['config'] ?? '{}') as ContainerdConfig) : undefined;
  const { runtimes = {}, defaultRuntimeName = '' } = config?.containerd ?? {};
  const configured = config && (runtimes[defaultRuntimeName]?.options?.SystemdCgroup ? 'SYSTEMD' : 'CGROUPFS');
  const driver = configuration?.linux?.cgroupDriver ?? configured;
  const named = ['', ...Object.keys(runtimes)].map((name) => ({ name, features: null }));
  return {
    name: version.runtimeName,
    version: version.runtimeVersion.replace(/^v/, ''),
    cgroupDriver: driver && (driver === 'SYSTEMD' ? 'systemd' : 'cgroupfs'),
    handlers: (status.runtimeHandlers.length > 0 ? status.runtimeHandlers : named).map(({ name, features }) => ({
      name,
      recursiveReadOnly: features?.recursiveReadOnlyMounts === true,
      userNamespaces: features?.userNamespaces === true,
    })),
    supplementalGroupsPolicy: status.features?.supplementalGroupsPolicy === true,
    imageFsPath: imageFilesystems[0]?.fsId?.mountpoint ?? '',
    containerd: config && containerdSettings(config),
    crio: version.runtimeName === 'cri-o' ? await readCrioSettings(endpoint) : undefined,
  };
}

export function ignoreUnimplemented(error: unknown): undefined {
  if (!(error instanceof GrpcError && error.status === 'Unimplemented')) throw error;
}

function containerdSettings({ cni = {}, registry, ...config }: ContainerdConfig): ContainerdSettings {
  return {
    cniConfigFolder: cni.confDir || '/etc/cni/net.d',
    cniPluginFolders: cni.binDirs?.length ? cni.binDirs : [cni.binDir || '/opt/cni/bin'],
    registryFolders: registry?.configPath?.split(':').filter(Boolean),
    sandboxImage: config.sandboxImage,
    appArmor: config.disableApparmor !== true,
    restrictsOomScores: config.restrictOOMScoreAdj === true,
    enablesCdi: config.enableCDI ?? undefined,
  };
}
