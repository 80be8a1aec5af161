import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Container,
  type PersistentVolumeClaim,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type PodSpec,
  statefulSets,
  volumeAttachments,
} from '@wherry/api';
import { afterEach, beforeAll, expect } from 'vitest';
import type { Cluster, ClusterOptions } from '../../../harness/node/cluster.ts';
import { rootDir, type Target } from '../../../harness/node/node.ts';
import { podSpec } from '../../../harness/node/pods.ts';
import { useCluster } from '../../../harness/node/suite.ts';
import { type Driver, startDriver } from '../../../harness/node/csi-driver.ts';
import { loopDevicesIn } from '../../../harness/node/loop-devices.ts';
import { eventually } from '../../../harness/wait.ts';

type ClaimSpec = PersistentVolumeClaim['spec'];

const namespace = 'default';
export const mebibyte = 2 ** 20;
export const mounted: Partial<Container> = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
export const asDevice: Partial<Container> = { volumeDevices: [{ name: 'data', devicePath: '/dev/data' }] };

export function claimSpec(spec: Partial<ClaimSpec> = {}): ClaimSpec {
  const resources = { requests: { storage: '300Mi' } };
  return { storageClassName: 'loop', accessModes: ['ReadWriteOnce'], resources, ...spec };
}

/** Returns the part of a pod that names its claim and its node. The scheduler must see the pod to bind the claim. */
export function withClaim(claimName: string, node = 'node-1', readOnly = false): Partial<PodSpec> {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName, readOnly } }];
  return { nodeSelector: { 'kubernetes.io/hostname': node }, volumes };
}

export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Gives the tests of a `describe` block a cluster with the example driver. */
export function useStorage(target: Target, options?: ClusterOptions): () => Storage {
  const cluster = useCluster(target, options);
  let storage: Storage | undefined;
  beforeAll(async () => {
    storage = new Storage(cluster(), await startDriver(cluster()));
  });
  afterEach(({ task }) => {
    if (task.result?.state === 'fail')
      process.stderr.write(`== sidecars\n${storage?.driver.sidecars.log().slice(-2000)}\n`);
  });
  return () => storage!;
}

/** The steps that tests of volumes share. All objects are in the namespace `default`. */
export class Storage {
  readonly cluster: Cluster;
  readonly driver: Driver;

  constructor(cluster: Cluster, driver: Driver) {
    this.cluster = cluster;
    this.driver = driver;
  }

  /** Creates a claim, and returns the name and handle that its volume will have. */
  async createClaim(name: string, spec: Partial<ClaimSpec> = {}): Promise<string> {
    const claim = await this.#claims.create({ metadata: { name, namespace }, spec: claimSpec(spec) });
    return `pvc-${claim.metadata.uid}`;
  }

  async volumeOf(claim: string): Promise<string> {
    return `pvc-${(await this.#claims.get(claim, { namespace })).metadata.uid}`;
  }

  /** Creates a pod with the volume `data`, and waits until it runs. */
  async runPod(name: string, spec: Partial<PodSpec>, container = mounted): Promise<void> {
    await this.cluster.pods.create(name, spec, container);
    await this.cluster.pods.running(name);
  }

  /** Creates a StatefulSet with the pod NAME-0 and the claim data-NAME-0. */
  async createStatefulSet(name: string, spec: Partial<PodSpec>): Promise<void> {
    const labels = { app: name };
    await this.cluster.client.resource(statefulSets).create({
      metadata: { name, namespace },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: podSpec(spec, mounted) },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec() }],
      },
    });
  }

  async deleteStatefulSet(name: string): Promise<void> {
    await this.cluster.client.resource(statefulSets).delete(name, { namespace });
    await this.cluster.pods.gone(`${name}-0`);
  }

  /** Asks for a larger volume, and waits until the claim reports it. */
  async grow(claim: string, pod: string, storage: string): Promise<void> {
    await this.#claims.patch(claim, { spec: { resources: { requests: { storage } } } }, { namespace, type: 'merge' });
    await eventually(`${claim} has grown`, async () => {
      const { status } = await this.#claims.get(claim, { namespace });
      if (this.cluster.target === 'upstream') await this.touch(pod);
      expect(status).toEqual(expect.objectContaining({ capacity: { storage } }));
      const ofResizing = status?.conditions?.filter(({ type }) => type !== 'Unused');
      expect([ofResizing ?? [], status?.allocatedResourceStatuses ?? {}]).toEqual([[], {}]);
    });
  }

  /** Changes a pod. Otherwise, upstream's kubelet looks at its volumes only once a minute. */
  async touch(pod: string): Promise<void> {
    const annotations = { touched: String(Math.floor(Date.now() / 2000)) };
    await this.cluster.client.resource(pods).patch(pod, { metadata: { annotations } }, { namespace, type: 'merge' });
  }

  /** Returns the size of the file system at /data. */
  async sizeIn(pod: string): Promise<number> {
    return Number(await this.cluster.pods.exec(pod, 'echo $(($(stat -f -c "%b * %S" /data)))'));
  }

  /** Waits until no node has a trace of a volume: attachments, mounts, directories and loop devices. */
  async detached(volume: string, handle = volume): Promise<void> {
    await eventually(`${volume} is detached`, async () => {
      const { items } = await this.cluster.client.resource(volumeAttachments).list();
      expect(items.filter(({ spec }) => spec.source.persistentVolumeName === volume)).toEqual([]);
      const isOwn = (path: string): boolean => path.includes(volume) || path.includes(`${sha256(handle)}/`);
      for (const node of this.cluster.nodes) {
        expect(node.mounts().filter(isOwn)).toEqual([]);
        // Upstream's kubelet leaves some empty directories.
        const entries = readdirSync(join(node.folder, rootDir), { recursive: true, withFileTypes: true });
        const files = entries
          .filter((entry) => !entry.isDirectory())
          .map((entry) => join(entry.parentPath, entry.name));
        expect(files.filter(isOwn)).toEqual([]);
      }
      expect(await loopDevicesIn(this.driver.pool, volume)).toEqual([]);
    });
  }

  async deleteClaim(name: string): Promise<void> {
    const volume = await this.volumeOf(name);
    await this.#claims.delete(name, { namespace });
    await this.deleted(volume);
  }

  /** Waits until nothing is left of a volume, in the API, on the nodes and in the pool. */
  async deleted(volume: string): Promise<void> {
    await this.detached(volume);
    await eventually(`${volume} is deleted`, async () => {
      const fieldSelector = `metadata.name=${volume}`;
      expect((await this.cluster.client.resource(persistentVolumes).list({ fieldSelector })).items).toEqual([]);
      const files = readdirSync(this.driver.pool, { recursive: true, encoding: 'utf8' });
      expect(files.filter((path) => path.includes(volume))).toEqual([]);
    });
  }

  unsafeCallsOf(volume: string): string[] {
    return this.driver.unsafeCalls.filter((text) => text.includes(volume));
  }

  get #claims() {
    return this.cluster.client.resource(persistentVolumeClaims);
  }
}
