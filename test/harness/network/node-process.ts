import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { nodes } from '@wherry/api';
import { familyOf } from '@wherry/basics';
import { Informer, RestClient, type ClientConfig } from '@wherry/client';
import { followNodes } from '../../../apps/kubelet/src/network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork } from '../../../apps/kubelet/src/network/bridge/bridge.ts';
import type { NodeNetworkBackend, RulesKind } from '../../../apps/kubelet/src/network/bridge/network-settings.ts';
import { matchPodRanges } from '../../../apps/kubelet/src/network/bridge/pod-range.ts';
import { openRuleWriter } from '../../../apps/kubelet/src/network/bridge/rules/rule-writer.ts';
import type { HostPort } from '../../../apps/kubelet/src/pod/settings/host-ports.ts';

/** Runs only the network code of a kubelet. The options are a JSON argument, and orders are posted to `socket`. */
export interface NodeProcessOptions {
  readonly config: ClientConfig;
  readonly nodeName: string;
  readonly addresses: readonly string[];
  readonly backend: NodeNetworkBackend;
  readonly rules: RulesKind;
  readonly podCidrs: readonly string[];
  readonly socket: string;
  readonly dir: string;
}

export interface NodeOrder {
  readonly op: 'setUp' | 'expose' | 'tearDown' | 'condition' | 'mtu' | 'ensure';
  readonly uid?: string;
  readonly pid?: number;
  readonly ports?: readonly HostPort[];
}

const { config, dir, socket, rules, podCidrs, ...options } = JSON.parse(process.argv[2] ?? '{}') as NodeProcessOptions;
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
const ranges = matchPodRanges(podCidrs, ['10.244.0.0/16', 'fd00:244::/32']);
const between = await followNodes({
  ...options,
  client,
  ownNode,
  dir,
  ranges,
  mtu: 0,
  log,
  changed: () => undefined,
  problem: () => undefined,
});
const bridge = await BridgeNetwork.open({
  dir,
  ranges,
  mtu: () => between.network.mtu,
  nodeNetwork: options.backend,
  rules: await openRuleWriter(rules, podCidrs.map(familyOf), dir),
  log,
  existingSandboxes: async () => [],
});
createServer({ keepAliveTimeout: 0 }, (request, response) => {
  (json(request) as Promise<NodeOrder>).then(follow).then(
    (reply) => response.end(JSON.stringify(reply ?? null)),
    (error: unknown) => response.writeHead(500).end(String(error)),
  );
}).listen(socket, () => log.info({}, 'accepting orders'));
await Promise.all([running, between.run(signal)]);

async function follow({ op, uid: podUid = '', pid = 0, ports = [] }: NodeOrder): Promise<unknown> {
  const sandbox = { podUid, attempt: 0 };
  switch (op) {
    case 'setUp':
      await bridge.setUp(sandbox, { pid } as never);
      return bridge.addresses(sandbox);
    case 'expose':
      return bridge.expose(sandbox, bridge.addresses(sandbox), ports);
    case 'tearDown':
      return bridge.tearDown(sandbox);
    case 'condition':
      return between.network.condition;
    case 'mtu':
      return between.network.mtu;
    case 'ensure':
      await bridge.ensure();
      return between.network.sync();
  }
}
