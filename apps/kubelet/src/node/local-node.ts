import { mkdir } from 'node:fs/promises';
import type Docker from 'dockerode';
import { negotiateApiVersion, createDockerClient } from '../runtime/docker/engine/docker-client.ts';
import { readEngineFeatures, type EngineFeatures } from '../runtime/docker/engine/engine-features.ts';
import { ensurePauseImage } from '../runtime/docker/pause-image.ts';
import type { KubeletOptions } from '../options.ts';
import { findNodeAddress, nodeNameOf, readHostInfo, type HostInfo } from './host-info.ts';

/** Properties of this host and its Docker engine that are known without the apiserver. */
export interface LocalNode {
  readonly name: string;
  /** The node's InternalIP. */
  readonly address: string;
  readonly host: HostInfo;
  readonly engine: EngineFeatures;
  /** Docker client with a timeout, for calls that Docker answers at once. */
  readonly docker: Docker;
  /** Docker client without a timeout, for streams, image pulls and stopping containers. */
  readonly patient: Docker;
  /** Resolves when the image for pod sandboxes exists. It is built or pulled while the kubelet starts. */
  readonly pauseReady: Promise<void>;
}

export async function openLocalNode(options: KubeletOptions): Promise<LocalNode> {
  const docker = createDockerClient(options.containerRuntimeEndpoint, options.runtimeRequestTimeout);
  const patient = createDockerClient(options.containerRuntimeEndpoint);
  await negotiateApiVersion([docker, patient]);
  await mkdir(options.rootDir, { recursive: true, mode: 0o750 });
  const name = nodeNameOf(options.hostnameOverride);
  const address = await findNodeAddress(options.nodeIp);
  const [host, engine] = await Promise.all([readHostInfo(docker, options.rootDir), readEngineFeatures(docker)]);
  const pauseReady = ensurePauseImage(docker, options.podInfraContainerImage);
  return { name, address, host, engine, docker, patient, pauseReady };
}
