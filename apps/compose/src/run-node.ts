import { mkdirSync, writeFileSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { retry } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import { waitForLink } from '@wherry/host';
import {
  appImages,
  createKubeletLink,
  clusterPaths,
  buildDemoImage,
  requireHostRuntime,
  type Service,
  Supervisor,
} from '@wherry/wherry/for-compose';
import Docker from 'dockerode';
import { relayDns } from './dns-relay.ts';
import { prepareNodeContainer } from './prepare-container.ts';

const state = '/var/lib/wherry';
const socket = '/run/docker.sock';
/** Address of Docker's DNS resolver in containers on user-defined networks. */
const dockerResolver = '127.0.0.11';
const resolvConf = '/run/wherry/resolv.conf';
const pollMs = 100;
const readyTimeoutMs = 300_000;
/** Time for the Docker engine to stop its containers. */
const killAfterMs = 8_000;

/** Runs Docker engine, kubelet and kube-proxy in this container. `flags` are passed to the kubelet. */
export async function runNode(flags: readonly string[], signal: AbortSignal): Promise<void> {
  prepareNodeContainer();
  createKubeletLink(clusterPaths());
  await waitForLink(4, { onWait: (delay) => process.stderr.write(`${delay}; waiting for it\n`), signal });
  const address = ownAddress();
  mkdirSync('/run/wherry', { recursive: true });
  writeFileSync(resolvConf, `nameserver ${address}\n`);
  const services = [engineService()];
  const log = (line: string): void => void process.stderr.write(`${line}\n`);
  // The health check of the container finds daemons that hang.
  const options = { services, output: 'inherit', killAfterMs, exitWhenEmpty: false, signal, log } as const;
  const supervisor = new Supervisor(clusterPaths(), options);
  const running = [relayDns(address, 53, dockerResolver, signal), supervisor.run()];
  const docker = new Docker({ socketPath: socket });
  await waitForEngine(docker, signal);
  // Each node builds the images itself, because no registry is available, and before the kubelet starts pods.
  const endpoint = `unix://${socket}`;
  await buildDemoImage(await requireHostRuntime(endpoint));
  const images = appImages(endpoint, clusterPaths(), 'shared', 'included');
  for (const problem of await images.all()) process.stderr.write(`${problem}\n`);
  services.push(daemonService('kubelet', [`--node-ip=${address}`, ...flags]), daemonService('kube-proxy', []));
  supervisor.wake();
  await Promise.all(running);
}

/** Returns the command of the Docker engine. The kubelet provides the network, so the engine has no bridge. */
function engineService(): Service {
  const flags = ['--bridge=none', '--iptables=false', '--ip6tables=false', '--ip-forward=false', '--log-level=error'];
  const command = ['dockerd', `--host=unix://${socket}`, `--data-root=${state}/docker`, ...flags];
  return { name: 'dockerd', command, wanted: true, generation: 1 };
}

function daemonService(name: string, flags: readonly string[]): Service {
  const common = [`--config=/etc/wherry/config/${name}.yaml`, `--hostname-override=${hostname()}`];
  return { name, command: [process.execPath, programPath(name), ...common, ...flags], wanted: true, generation: 1 };
}

function ownAddress(): string {
  const found = Object.values(networkInterfaces())
    .flat()
    .find((address) => address?.family === 'IPv4' && !address.internal);
  if (found === undefined) throw new Error('this container has no IPv4 address: it needs a network');
  return found.address;
}

async function waitForEngine(docker: Docker, signal: AbortSignal): Promise<void> {
  try {
    await retry(() => docker.ping(), { timeoutMs: readyTimeoutMs, intervalMs: pollMs, signal });
  } catch (error) {
    signal.throwIfAborted();
    throw new Error('the Docker engine does not answer', { cause: error });
  }
}
