import type { HTTPGetAction, LifecycleHandler, Probe } from '@wherry/api';
import { joinHostPort, waitForAbort } from '@wherry/basics';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { pause } from '@wherry/client';
import {
  httpFallbackMessage,
  ProbeError,
  resolveContainerPort,
  type ProbeOutcome,
} from '@wherry/kubelet/container-core';
import { commandTimeoutMessage, httpStatusMessage } from '@wherry/kubelet/pod-core';
import { fromBytes, requestHttp, toBytes } from '@wherry/shell';
import type { ContainerMachine } from './container-machine.ts';

const maxOutputBytes = 10 << 10;
const success = { ok: true, message: '' };

type HandlerUse = 'probe' | 'hook';

/**
 * Runs a probe or a lifecycle hook once, with the kubelet's messages. It ends early if the signal aborts.
 * @throws {ProbeError} if a probe could not be carried out
 */
export async function runHandler(
  machine: ContainerMachine,
  use: HandlerUse,
  handler: Probe & LifecycleHandler,
  timeoutSeconds: number,
  ended: AbortSignal,
): Promise<ProbeOutcome> {
  const { clock } = machine.parts.shared;
  const limit = new AbortController();
  const abort = (): void => limit.abort();
  const timer = clock.after(timeoutSeconds * 1_000, abort);
  ended.addEventListener('abort', abort);
  try {
    if (handler.exec) return await runCommand(machine, handler.exec.command ?? [], timeoutSeconds, limit.signal);
    if (!handler.sleep) return await connect(machine, use, handler, limit.signal);
    await pause(clock, handler.sleep.seconds * 1_000, limit.signal);
    return success;
  } catch (error) {
    if (use === 'probe' && error instanceof ProbeError) throw error;
    return { ok: false, message: (error as Error).message };
  } finally {
    timer.cancel();
    ended.removeEventListener('abort', abort);
  }
}

/** Whether a probe is certain to succeed, so that it need not be sent. */
export function alwaysSucceeds(
  { plainServer, hasProcesses, container }: ContainerMachine,
  { httpGet, tcpSocket }: Probe,
): boolean {
  const { port, host } = httpGet ?? tcpSocket ?? {};
  if (hasProcesses || host || httpGet?.scheme === 'HTTPS') return false;
  const number = typeof port === 'string' ? container.ports?.find(({ name }) => name === port)?.containerPort : port;
  const path = httpGet ? (httpGet.path ?? '/') : undefined;
  return plainServer?.server.alwaysAnswers(number, path) === true;
}

async function runCommand(
  machine: ContainerMachine,
  command: readonly string[],
  seconds: number,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  let output = '';
  let assumed: ProbeOutcome | undefined;
  const stdout = {
    write: (bytes: string) => {
      output = (output + bytes).slice(0, maxOutputBytes);
    },
  };
  const onNotSimulated = (what: string): void => {
    assumed = assumeSuccess(machine, what);
    if (typeof process !== 'string') process.killTree();
  };
  const process = machine.spawn({ command: command.map(toBytes), stdout, stderr: stdout, onNotSimulated });
  if (typeof process === 'string') throw new ProbeError(`OCI runtime exec failed: exec failed: ${process}`);
  const code = await Promise.race([process.exited, waitForAbort(signal)]);
  if (code !== undefined) return assumed ?? { ok: code === 0, message: fromBytes(output) };
  process.killTree();
  throw new Error(commandTimeoutMessage(command, seconds));
}

/** Runs a handler of the kind httpGet, tcpSocket or grpc. Simulated servers speak only plain HTTP. */
async function connect(
  machine: ContainerMachine,
  use: HandlerUse,
  { httpGet, tcpSocket, grpc }: Probe,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  const { sandbox, fields } = machine.parts;
  const [ip = ''] = sandbox.addresses;
  if ((httpGet ?? tcpSocket)?.host) return assumeSuccess(machine, 'probes and hooks with a host');
  const port = resolveContainerPort(machine.container, (httpGet ?? tcpSocket ?? grpc)?.port ?? '');
  const address = joinHostPort(ip, port);
  const path = (httpGet?.path ?? '').replace(/^\/?/, '/');
  const prefix = httpGet ? `Get "${httpGet.scheme?.toLowerCase()}://${address}${path}": ` : '';
  // A kubelet reaches the pods of its node in spite of NetworkPolicies.
  const socket = sandbox.accept(ip, port, fields.hostIps[0] ?? '');
  if (socket === 'refused') throw new Error(`${prefix}dial tcp ${address}: connect: connection refused`);
  if (socket === 'unknown') return tcpSocket ? success : assumeSuccess(machine, `the program at port ${port}`);
  // As in the kubelet, a hook falls back to HTTP, and then sends no credentials.
  if (use === 'hook' && httpGet?.scheme === 'HTTPS') {
    socket.close();
    const httpHeaders = httpGet.httpHeaders?.filter(({ name }) => name.toLowerCase() !== 'authorization');
    const outcome = await connect(machine, use, { httpGet: { ...httpGet, scheme: 'HTTP', httpHeaders } }, signal);
    machine.warn('LifecycleHTTPFallback', httpFallbackMessage(address));
    return outcome;
  }
  if (httpGet?.scheme !== 'HTTP') {
    socket.close();
    if (tcpSocket) return success;
    if (httpGet) throw new Error(`${prefix}http: server gave HTTP response to HTTPS client`);
    throw new Error(`failed to connect service "${address}"`);
  }
  const request = {
    method: 'GET',
    path: toBytes(path).replaceAll(' ', '%20'),
    headers: headersOf(httpGet, address),
    body: '',
  };
  const response = await requestHttp(socket, request, signal);
  if (signal.aborted) {
    throw new Error(`${prefix}context deadline exceeded (Client.Timeout exceeded while awaiting headers)`);
  }
  if (!response) throw new Error(`${prefix}EOF`);
  if (response.status === 501) return assumeSuccess(machine, `the page ${path}`);
  return {
    ok: use === 'hook' || (response.status >= 200 && response.status < 400),
    message: httpStatusMessage(response.status),
  };
}

function headersOf({ httpHeaders = [] }: HTTPGetAction, address: string): [string, string][] {
  const given = Object.fromEntries(httpHeaders.map(({ name, value }) => [name, toBytes(value)]));
  return Object.entries({
    Host: address,
    'User-Agent': `kube-probe/${kubernetesVersion.short}`,
    Accept: '*/*',
    ...given,
  });
}

/** A failure would keep a correct workload from running. */
function assumeSuccess(machine: ContainerMachine, what: string): ProbeOutcome {
  machine.notice(what, 'The probe or hook counts as successful.');
  return success;
}
