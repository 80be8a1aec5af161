import { protocolAt } from '../host/choose-runtime.ts';
import { dockerClient } from './docker-engine.ts';
import { dockerHost } from './docker-host.ts';
import type { HostRuntime } from './host-runtime.ts';

/** Returns undefined if nothing listens on the socket. The code for CRI is loaded only if it is needed. */
export async function openHostRuntime(endpoint: string): Promise<HostRuntime | undefined> {
  const protocol = await protocolAt(endpoint);
  if (protocol === undefined) return undefined;
  if (protocol === 'cri') return (await import('./cri-host.ts')).criHost(endpoint);
  return dockerHost(dockerClient(endpoint));
}

export async function requireHostRuntime(endpoint: string): Promise<HostRuntime> {
  const runtime = await openHostRuntime(endpoint);
  if (runtime === undefined) throw new Error(`no container runtime answers on ${endpoint}`);
  return runtime;
}
