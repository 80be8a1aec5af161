import { isIP } from 'node:net';
import type { Pod, Service } from '@wherry/api';
import { CliError } from '@wherry/command-line';

/** Port mapping of `port-forward`. */

export interface ForwardedPort {
  /** Local port, or 0 for any free port. */
  readonly local: number;
  readonly remote: number;
}

export interface ListenAddress {
  readonly address: string;
  /** Whether listening may fail on this address. At least one optional address must succeed. */
  readonly optional: boolean;
}

/** Parses port mappings such as `5000`, `8888:5000` and `:5000`. */
export function parsePortMappings(args: readonly string[]): ForwardedPort[] {
  return args.map((arg) => {
    const parts = arg.split(':');
    if (parts.length > 2) throw new CliError(`invalid port format '${arg}'`);
    const [first = ''] = parts;
    const local = parts.length === 2 && first === '' ? '0' : first;
    const port = { local: parsePort('local', local), remote: parsePort('remote', parts.at(-1) ?? '') };
    if (port.remote === 0) throw new CliError('remote port must be > 0');
    return port;
  });
}

function parsePort(side: string, text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= 0xffff) return Number(text);
  const why = /^\d+$/.test(text) ? 'value out of range' : 'invalid syntax';
  throw new CliError(
    `error parsing ${side} port '${text}': strconv.ParseUint: parsing ${JSON.stringify(text)}: ${why}`,
  );
}

export function parseListenAddresses(args: readonly string[]): ListenAddress[] {
  const found = new Map<string, ListenAddress>();
  for (const address of args) {
    if (address === 'localhost') {
      for (const one of ['127.0.0.1', '::1']) if (!found.has(one)) found.set(one, { address: one, optional: true });
    } else if (isIP(address) === 0) throw new CliError(`${address} is not a valid IP`);
    else found.set(address, { address, optional: false });
  }
  return [...found.values()].toSorted((a, b) => (a.address < b.address ? -1 : 1));
}

/**
 * Replaces named ports with port numbers of the pod's containers.
 * @param service the Service whose ports the command line contains, undefined if it contains the pod's ports
 */
export function resolveNamedPorts(args: readonly string[], pod: Pod, service: Service | undefined): string[] {
  rejectUdp(args, pod, service);
  return args.map((arg) => {
    const parts = arg.split(':');
    const [local = '', remote = ''] = parts.length === 2 ? parts : [arg, arg];
    if (remote === '') throw new CliError('remote port cannot be empty');
    if (!service) return formatPortPair(local, remote, isNumber(remote) ? Number(remote) : podPort(pod, remote));
    const number = isNumber(remote) ? Number(remote) : servicePort(service, remote);
    return formatPortPair(local === remote ? String(number) : local, undefined, targetPort(service, pod, number));
  });
}

function formatPortPair(local: string, remote: string | undefined, target: number): string {
  return local === remote || local === String(target) ? String(target) : `${local}:${target}`;
}

function isNumber(text: string): boolean {
  return /^[+-]?\d+$/.test(text);
}

function podPort(pod: Pod, name: string): number {
  for (const { ports } of pod.spec.containers) {
    const port = ports?.find((candidate) => candidate.name === name);
    if (port) return port.containerPort;
  }
  throw new CliError(`Pod '${pod.metadata.name}' does not have a named port '${name}'`);
}

function servicePort(service: Service, name: string): number {
  const port = service.spec?.ports?.find((candidate) => candidate.name === name);
  if (!port) throw new CliError(`Service '${service.metadata.name}' does not have a named port '${name}'`);
  return port.port;
}

function targetPort(service: Service, pod: Pod, number: number): number {
  const port = service.spec?.ports?.find((candidate) => candidate.port === number);
  if (!port) throw new CliError(`Service ${service.metadata.name} does not have a service port ${number}`);
  const { targetPort: target } = port;
  if (service.spec?.clusterIP === 'None') return number;
  if (typeof target === 'string') return podPort(pod, target);
  return target || number;
}

function rejectUdp(args: readonly string[], pod: Pod, service: Service | undefined): void {
  const ports = service
    ? (service.spec?.ports ?? []).map(({ port, protocol }) => ({ port, protocol }))
    : pod.spec.containers.flatMap((c) => (c.ports ?? []).map((p) => ({ port: p.containerPort, protocol: p.protocol })));
  const of = (wanted: string): Set<number> =>
    new Set(ports.filter(({ protocol = 'TCP' }) => protocol === wanted).map(({ port }) => port));
  const udp = of('UDP');
  const tcp = of('TCP');
  for (const arg of args) {
    const remote = arg.split(':').at(-1) ?? '';
    const number = portNumber(remote, pod, service);
    if (udp.has(number) && !tcp.has(number)) throw new CliError(`UDP protocol is not supported for ${remote}`);
  }
}

function portNumber(numberOrName: string, pod: Pod, service: Service | undefined): number {
  if (isNumber(numberOrName)) return Number(numberOrName);
  if (service) return servicePort(service, numberOrName);
  return numberOrName === '' ? 0 : podPort(pod, numberOrName);
}
