import { createInterface } from 'node:readline';
import { nodes } from '@wherry/api';
import { Informer, RestClient, type ClientConfig } from '@wherry/client';
import { Iptables } from '@wherry/node-iptables';
import { followNodes } from '../../../apps/kubelet/src/network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork } from '../../../apps/kubelet/src/network/bridge/bridge.ts';
import type { NodeNetworkBackend } from '../../../apps/kubelet/src/network/bridge/rules.ts';

/**
 * Runs only the network code of a kubelet. The options are a JSON argument, and orders are JSON lines on standard
 * input.
 */
export interface NodeProcessOptions {
  readonly config: ClientConfig;
  readonly nodeName: string;
  readonly address: string;
  readonly backend: NodeNetworkBackend;
  readonly podCidr: string;
  readonly mtu: number;
  readonly dir: string;
}

export interface NodeOrder {
  readonly id: number;
  readonly op: 'setUp' | 'tearDown' | 'condition' | 'mtu' | 'ensure';
  readonly uid: string;
  readonly pid: number;
}

const { config, dir, mtu, ...options } = JSON.parse(process.argv[2] ?? '{}') as NodeProcessOptions;
const log = Object.fromEntries(
  ['debug', 'info', 'warn', 'error'].map((level) => [
    level,
    (fields: { err?: Error }, message?: string) =>
      process.stderr.write(`${level} ${JSON.stringify({ ...fields, err: fields.err?.message, message })}\n`),
  ]),
) as unknown as Parameters<typeof followNodes>[0]['log'];

const signal = new AbortController().signal;
const client = new RestClient(config);
const ownNode = new Informer(client, nodes, { fieldSelector: `metadata.name=${options.nodeName}` });
const running = ownNode.run(signal);
await ownNode.waitForSync(signal);
const clusterCidr = '10.244.0.0/16';
const between = await followNodes({
  ...options,
  client,
  ownNode,
  clusterCidr,
  mtu,
  log,
  changed: () => undefined,
  problem: () => undefined,
});
const bridge = await BridgeNetwork.open({
  dir,
  podCidr: options.podCidr,
  clusterCidr,
  mtu: () => between.network.mtu,
  nodeNetwork: options.backend,
  iptables: await Iptables.open(),
  log,
});
void orders();
answer({ id: 0, reply: 'ready' });
await Promise.all([running, between.run(signal)]);

async function orders(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const order = JSON.parse(line) as NodeOrder;
    follow(order).then(
      (reply) => answer({ id: order.id, reply }),
      (error: Error) => answer({ id: order.id, error: error.message }),
    );
  }
  process.exit();
}

async function follow({ op, uid: podUid, pid }: NodeOrder): Promise<unknown> {
  const sandbox = { podUid, attempt: 0 };
  switch (op) {
    case 'setUp':
      await bridge.setUp(sandbox, { pid });
      return bridge.address(podUid, 0);
    case 'tearDown':
      await bridge.tearDown(sandbox);
      return '';
    case 'condition':
      return between.network.condition ?? null;
    case 'mtu':
      return between.network.mtu;
    case 'ensure':
      await bridge.ensure();
      await between.network.sync();
      return '';
  }
}

function answer(message: unknown): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}
