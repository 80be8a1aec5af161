import { isDns1123Subdomain, isPortName, isPortNumber } from '@wherry/apimachinery';
import { CliError, type CommandSpec, defineCommand, int, list, string } from '@wherry/command-line';
import {
  builtInResource,
  createFromFlags,
  createFlags,
  type CreateInvocation,
  requireName,
} from './create-from-flags.ts';

const services = builtInResource('', 'Service', 'services');
const tcp = { tcp: list('Port pairs can be specified as <port>:<targetPort>.') };

async function createServiceOfType(
  invocation: CreateInvocation,
  type: string,
  ports: readonly Record<string, unknown>[],
  more: Record<string, unknown> = {},
): Promise<void> {
  const name = requireName(invocation);
  await createFromFlags(
    invocation,
    services,
    name,
    {
      metadata: { labels: { app: name } },
      spec: { ...more, ...(ports.length > 0 ? { ports } : {}), selector: { app: name }, type },
      status: { loadBalancer: {} },
    },
    { failureSubject: `${type} service:` },
  );
}

/** Parses ports such as `80:8080`, `80:http` and `80`. */
function parsePorts(pairs: readonly string[], nodePort = 0): Record<string, unknown>[] {
  return pairs.map((pair) => {
    const [first = '', second = first, ...more] = pair.split(':');
    const port = Number(first);
    if (!/^\d+$/.test(first)) {
      throw new CliError(`strconv.ParseUint: parsing ${JSON.stringify(first)}: invalid syntax`);
    }
    if (more.length > 0 || !Number.isInteger(port) || port < 1 || port > 65535) {
      throw new CliError(
        `invalid port ${JSON.stringify(pair)}: must be PORT or PORT:TARGETPORT, each between 1 and 65535`,
      );
    }
    const targetPort = /^\d+$/.test(second) ? Number(second) : second;
    const problems = typeof targetPort === 'number' ? isPortNumber(targetPort) : isPortName(targetPort);
    if (problems.length > 0) throw new CliError(problems.join(','));
    return {
      name: pair.replace(':', '-'),
      ...(nodePort > 0 ? { nodePort } : {}),
      port,
      protocol: 'TCP',
      targetPort,
    };
  });
}

function requirePorts(pairs: readonly string[]): void {
  if (pairs.length === 0) throw new CliError('at least one tcp port specifier must be provided');
}

const clusterIp = defineCommand({
  name: 'clusterip',
  summary: 'Create a ClusterIP service',
  usage: 'NAME [--tcp=<port>:<targetPort>]',
  flags: {
    ...createFlags,
    ...tcp,
    clusterip: string("Assign your own ClusterIP or set to 'None' for a 'headless' service (no loadbalancing)."),
  },
  run: async (invocation) => {
    const { clusterip, tcp: pairs } = invocation.flags;
    if (clusterip !== 'None') requirePorts(pairs);
    const more = clusterip ? { clusterIP: clusterip } : {};
    await createServiceOfType(invocation, 'ClusterIP', parsePorts(pairs), more);
  },
});

const nodePort = defineCommand({
  name: 'nodeport',
  summary: 'Create a NodePort service',
  usage: 'NAME [--tcp=port:targetPort]',
  flags: {
    ...createFlags,
    ...tcp,
    'node-port': int('Port used to expose the service on each node in a cluster.', 0),
  },
  run: async (invocation) => {
    const { tcp: pairs } = invocation.flags;
    requirePorts(pairs);
    const ports = parsePorts(pairs, invocation.flags['node-port']);
    await createServiceOfType(invocation, 'NodePort', ports);
  },
});

const loadBalancer = defineCommand({
  name: 'loadbalancer',
  summary: 'Create a LoadBalancer service',
  usage: 'NAME [--tcp=port:targetPort]',
  flags: { ...createFlags, ...tcp },
  run: async (invocation) => {
    requirePorts(invocation.flags.tcp);
    await createServiceOfType(invocation, 'LoadBalancer', parsePorts(invocation.flags.tcp));
  },
});

const externalName = defineCommand({
  name: 'externalname',
  summary: 'Create an ExternalName service',
  usage: 'NAME --external-name external.name [--tcp=port:targetPort]',
  flags: { ...createFlags, ...tcp, 'external-name': string('External name of service') },
  run: async (invocation) => {
    const externalName = invocation.flags['external-name'];
    if (!externalName) throw new CliError('required flag(s) "external-name" not set');
    // Unlike kubectl, the API accepts a dot at the end.
    if (isDns1123Subdomain(externalName.replace(/\.$/, '')).length > 0)
      throw new CliError(`invalid service external name ${externalName}`);
    const ports = parsePorts(invocation.flags.tcp);
    await createServiceOfType(invocation, 'ExternalName', ports, { externalName });
  },
});

export const createService: CommandSpec = {
  name: 'service',
  aliases: ['svc'],
  summary: 'Create a service using a specified subcommand',
  usage: '(clusterip | nodeport | loadbalancer | externalname)',
  flags: {},
  subcommands: [clusterIp, nodePort, loadBalancer, externalName],
};
