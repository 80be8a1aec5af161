import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodes, readyCondition, serviceAccounts } from '@wherry/api';
import { Fabric } from '../network/fabric.ts';
import { type ControlPlane, startControlPlane } from '../control-plane/control-plane.ts';
import { eventually } from '../wait.ts';
import { startNode, type Target, type TestNode } from './node.ts';
import { Pods } from './pods.ts';

export interface ClusterOptions {
  /** The default is 1. The nodes are named node-1, node-2 and so on. */
  readonly nodeCount?: number;
  readonly kubeletFlags?: readonly string[];
  readonly controllerManagerFlags?: readonly string[];
}

/** A cluster of separate processes, without kube-proxy and DNS. It needs scripts/sandbox. */
export interface Cluster extends ControlPlane, AsyncDisposable {
  readonly target: Target;
  /** A folder that all nodes see. It is removed with the cluster. */
  readonly folder: string;
  readonly nodes: readonly [TestNode, ...TestNode[]];
  readonly pods: Pods;
  /** Adds a step for the end, after the nodes have stopped. */
  defer(step: () => Promise<void>): void;
}

/** Starts a cluster. Resolves when pods can be scheduled to all nodes. */
export async function startCluster(target: Target, options: ClusterOptions = {}): Promise<Cluster> {
  const { nodeCount = 1, kubeletFlags = [], controllerManagerFlags = [] } = options;
  await using parts = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), `plugins-${process.env['WHERRY_RUN'] ?? ''}-`));
  if (!process.env['WHERRY_KEEP']) parts.defer(() => rmSync(folder, { recursive: true, force: true }));
  const afterNodes = parts.use(new AsyncDisposableStack());
  const fabric = new Fabric(1);
  parts.defer(() => fabric.destroy());
  await fabric.create();
  const place = { isUpstream: target === 'upstream', folder, address: fabric.address(254) };
  const controlPlane = await startControlPlane({ ...place, controllerManagerFlags }, parts);
  const start = (number: number): Promise<TestNode> =>
    startNode({ target, number, clusterFolder: folder, fabric, controlPlane, kubeletFlags }, parts);
  const started: [TestNode, ...TestNode[]] = [await start(1)];
  while (started.length < nodeCount) started.push(await start(started.length + 1));
  const { client } = controlPlane;
  for (const node of started)
    await eventually(`${node.name} is ready`, async () => {
      const { spec, status } = await client.resource(nodes).get(node.name);
      const ready = readyCondition({ status });
      if (ready?.status !== 'True' || spec.taints?.length) throw new Error(JSON.stringify([ready, spec.taints]));
    }).catch((error: unknown) => {
      throw new Error(`the log of its kubelet:\n${node.kubelet.log().slice(-3000)}`, { cause: error });
    });
  await eventually('pods are admitted', () =>
    client.resource(serviceAccounts).get('default', { namespace: 'default' }),
  );
  const all = parts.move();
  return {
    ...controlPlane,
    target,
    folder,
    nodes: started,
    pods: new Pods(client),
    defer: (step) => afterNodes.defer(step),
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}
