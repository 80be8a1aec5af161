import { findImageStore } from '@wherry/basics';
import Docker from 'dockerode';
import type { DockerEngineFacts } from './host-facts.ts';

/** Time limit for the Docker engine, which can be slow on a busy host. */
const timeoutMs = 10_000;

export async function gatherDockerEngine(endpoint: string): Promise<DockerEngineFacts> {
  const engine = new Docker({ socketPath: endpoint.replace(/^unix:\/\//, ''), timeout: timeoutMs });
  try {
    const [version, info] = (await Promise.all([engine.version(), engine.info()])) as [Version, Info];
    return {
      answers: true,
      version: version.Version,
      apiVersion: version.ApiVersion,
      cgroupDriver: info.CgroupDriver,
      storageDriver: info.Driver,
      dockerRoot: findImageStore(info),
      swapLimit: info.SwapLimit,
    };
  } catch (error) {
    return { answers: false, endpoint, problem: (error as Error).message };
  }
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
}
