import process from 'node:process';
import { runDemo } from './demo.ts';
import { issueCredentials } from './issue-credentials.ts';
import { runLoadBalancer, parseLoadBalancerPool } from './load-balancer.ts';
import { runNode } from './run-node.ts';

/** Roles of the containers that docker-compose.yml runs besides the daemons: `node compose.mjs ROLE ARGUMENT...` */
const roles: Readonly<Record<string, (args: string[], signal: AbortSignal) => Promise<void>>> = {
  /** Arguments: names of the apiservers, `--`, names of the nodes. */
  credentials: (args) => issueCredentials(args),
  /** Arguments: pools, as `PORT=HOST:PORT,HOST:PORT...[/path]`. */
  balance: (args, signal) => runLoadBalancer(args.map(parseLoadBalancerPool), signal),
  /** Arguments: flags for the kubelet. */
  node: (args, signal) => runNode(args, signal),
  /** Arguments: URL of the API, URL of the demo, names of the nodes. */
  demo: ([api = '', url = '', ...nodes], signal) => runDemo(api, url, nodes, signal),
};

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());

const [name = '', ...args] = process.argv.slice(2);
const role = roles[name];
if (role === undefined)
  throw new Error(`unknown role ${JSON.stringify(name)}; valid roles are: ${Object.keys(roles).join(', ')}`);
await role(args, stop.signal);
