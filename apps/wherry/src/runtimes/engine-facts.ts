import type { CriProperties } from '@wherry/grpc/cri';
import { findImageStore, findRuntimeProtocol } from '@wherry/host';
import Docker from 'dockerode';

export type RuntimeFacts = DockerEngineFacts | CriFacts;

export interface CriFacts {
  answers: true;
  version: string;
  imageRoot: string;
  cri: CriProperties;
}

export type DockerEngineFacts =
  | {
      answers: true;
      version: string;
      apiVersion: string;
      cgroupDriver: string;
      storageDriver: string;
      /** The folder with the images, which can be that of containerd. */
      imageRoot: string;
      swapLimit: boolean;
      /** Whether containers keep running while the engine restarts. */
      liveRestore: boolean;
      unusable?: UnusableEngine | undefined;
    }
  | { answers: false; endpoint: string; problem: string };

/** The reason why an engine that answers cannot run pods. */
export interface UnusableEngine {
  problem: string;
  remedy: string;
}

/** Time limit for the runtime, which can be slow on a busy host. */
const defaultTimeoutMs = 10_000;

export async function gatherRuntime(endpoint: string): Promise<RuntimeFacts> {
  try {
    if ((await findRuntimeProtocol(endpoint, defaultTimeoutMs)) === 'docker') return await gatherDockerEngine(endpoint);
    const { connectCri, readCriProperties } = await import('@wherry/grpc/cri');
    using connection = connectCri(endpoint, defaultTimeoutMs);
    const cri = await readCriProperties(connection);
    return { answers: true, version: cri.version, imageRoot: cri.imageFsPath, cri };
  } catch (error) {
    return { answers: false, endpoint, problem: (error as Error).message };
  }
}

export async function gatherDockerEngine(endpoint: string, timeoutMs = defaultTimeoutMs): Promise<DockerEngineFacts> {
  const engine = new Docker({ socketPath: endpoint.replace(/^unix:\/\//, ''), timeout: timeoutMs });
  try {
    const [version, info] = (await Promise.all([engine.version(), engine.info()])) as [Version, Info];
    return {
      answers: true,
      version: version.Version,
      apiVersion: version.ApiVersion,
      cgroupDriver: info.CgroupDriver,
      storageDriver: info.Driver,
      imageRoot: findImageStore(info),
      swapLimit: info.SwapLimit,
      liveRestore: info.LiveRestoreEnabled,
      unusable: whyUnusable(info),
    };
  } catch (error) {
    return { answers: false, endpoint, problem: (error as Error).message };
  }
}

/** Recognizes engines that answer, but cannot see the files and network namespaces that the kubelet makes for pods. */
export function whyUnusable(info: Pick<Info, 'DockerRootDir' | 'OperatingSystem'>): UnusableEngine | undefined {
  if (info.DockerRootDir.startsWith('/var/snap/'))
    return {
      problem: 'Docker is installed as a snap, which cannot mount the volumes of pods',
      remedy: 'save the images that you need, run "snap remove docker", and install the package of the distribution',
    };
  if (!info.OperatingSystem.includes('Docker Desktop')) return undefined;
  return {
    problem: 'Docker Desktop runs containers outside of this host, so the kubelet cannot set up their network',
    remedy: 'quit Docker Desktop or turn off its WSL integration, and install an engine on this host',
  };
}

interface Version {
  Version: string;
  ApiVersion: string;
}

interface Info {
  CgroupDriver: string;
  Driver: string;
  DockerRootDir: string;
  SwapLimit: boolean;
  LiveRestoreEnabled: boolean;
  OperatingSystem: string;
}
