import { csiDrivers, type CSIDriverSpec } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import { retry } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { GrpcClient } from '@wherry/grpc';
import { nodeService, type NodeCapability } from '@wherry/grpc/kubelet-plugins/csi';
import type { Plugin } from '../../plugins/plugin-handler.ts';
import { writeDriver, type DriverOnNode } from '../objects/csi-node.ts';
import type { CsiOptions } from '../csi-options.ts';
import { TaskQueue } from './task-queue.ts';

export interface Driver {
  readonly client: GrpcClient<typeof nodeService.methods>;
  readonly capabilities: ReadonlySet<NodeCapability>;
}

/** Upstream's deadline of calls to a driver. */
const timeoutMs = 120_000;
/** Interval at which the entry of a driver in the CSINode is checked, if its CSIDriver asks for none. */
const checkSeconds = 300;

/** The CSI drivers that have registered on this node. It keeps the CSINode up to date. */
export class Drivers {
  readonly #options: CsiOptions;
  readonly #drivers = new Map<string, Driver & { info: DriverOnNode }>();
  /** Has a task for each driver. */
  readonly #updates = new TaskQueue();

  constructor(options: CsiOptions) {
    this.#options = options;
  }

  find(name: string): Driver | undefined {
    return this.#drivers.get(name);
  }

  /** @throws {Error} with upstream's message */
  get(name: string, caller: string): Driver {
    const driver = this.find(name);
    if (driver !== undefined) return driver;
    throw new Error(
      `kubernetes.io/csi: ${caller}: driver name ${name} not found in the list of registered CSI drivers`,
    );
  }

  /** A later registration of a name replaces the earlier one, for example while a DaemonSet is updated. */
  async register({ name, endpoint, supportedVersions }: Plugin, gone: AbortSignal): Promise<void> {
    if (!supportedVersions.some((version) => /^v?1(\.|$)/.test(version)))
      throw new Error(`none of the versions [${supportedVersions.join(' ')}] of the driver ${name} is CSI 1.x`);
    const { client: api, nodeName, observeCall } = this.#options;
    const client = new GrpcClient(`unix://${endpoint}`, nodeService, timeoutMs, (method, seconds, error) =>
      observeCall(name, `/${nodeService.name}/${method}`, error?.status ?? 'OK', seconds),
    );
    try {
      const info = await readInfo(client);
      const { capabilities } = await client.call('NodeGetCapabilities', {});
      // Drivers that register together conflict on the CSINode.
      await retry(() => writeDriver(api, nodeName, name, info), { timeoutMs: 2_000, intervalMs: 200 });
      const driver = { client, info, capabilities: new Set(capabilities.flatMap(({ rpc }) => rpc?.type ?? [])) };
      this.#drivers.get(name)?.client[Symbol.dispose]();
      this.#drivers.set(name, driver);
      if (gone.aborted) this.#remove(name, driver);
      else gone.addEventListener('abort', () => this.#remove(name, driver), { once: true });
      this.#keepUpdated(name);
    } catch (error) {
      client[Symbol.dispose]();
      throw error;
    }
  }

  /** Writes all drivers to the API again, for example after the Node was deleted and registered again. */
  rewrite(): void {
    this.#updates.restart();
  }

  /** Reads the volume limit of a driver again now. */
  refresh(name: string): void {
    this.#updates.hurry(name);
  }

  #remove(name: string, driver: Driver): void {
    if (this.#drivers.get(name) !== driver) return;
    this.#drivers.delete(name);
    driver.client[Symbol.dispose]();
    this.#keepUpdated(name);
  }

  #keepUpdated(name: string): void {
    const { client, nodeName, log } = this.#options;
    let hasRun = false;
    const run = async (): Promise<number | undefined> => {
      const driver = this.#drivers.get(name);
      const seconds = driver && (await readDriverSpec(client, name))?.nodeAllocatableUpdatePeriodSeconds;
      if (driver !== undefined && seconds !== undefined && hasRun) driver.info = await readInfo(driver.client);
      await writeDriver(client, nodeName, name, driver?.info);
      hasRun = true;
      return driver && Math.min(seconds ?? checkSeconds, checkSeconds) * 1000;
    };
    this.#updates.set(name, { run, failed: (err) => log.warn({ driver: name, err }, 'CSINode not written') });
  }
}

/** Returns undefined if the driver has no CSIDriver object, which is optional. */
export async function readDriverSpec(client: RestClient, name: string): Promise<CSIDriverSpec | undefined> {
  try {
    return (await client.resource(csiDrivers).get(name)).spec;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

async function readInfo(client: Driver['client']): Promise<DriverOnNode> {
  const { nodeId, maxVolumesPerNode, accessibleTopology } = await client.call('NodeGetInfo', {});
  if (nodeId === '') throw new Error('error adding CSI driver node info: driverNodeID must not be empty');
  return { nodeId, maxVolumes: maxVolumesPerNode, topology: accessibleTopology?.segments ?? {} };
}
