// Explains the result of a probe with its settings and with the log of the container.
import type { Probe } from '@wherry/api';
import { portOfProbe, resolvePort } from '../network/services.ts';
import { listeningPorts, stockServerOf } from '../network/stock-servers.ts';
import { edit, patch, withNote } from './container-repairs.ts';
import {
  capture,
  certain,
  likely,
  onceForReplicas,
  possible,
  type Cause,
  type Failure,
  type ProbeField,
} from './failure.ts';
import { findCause, findLoggedCause } from './find-cause.ts';
import { explainLoopback, listenersOf, loopback } from './listeners.ts';
import { mountsOf, type Mount } from './mounts.ts';
import { explainUnsimulatedWriter } from './unsimulated-writers.ts';

/** The lines of this failure are the log of the container. */
export interface ProbeFailure extends Failure {
  readonly handler: ProbeField;
  readonly probe: Probe;
  /** The result of the probe, from its last event. */
  readonly message: string;
}

const startSeconds = 300;
const pagesFolder = /\/(html|htdocs|www)$/;

/** The first rule that explains a result counts. */
export const probeRules = {
  explainCommand,
  explainHost,
  explainScheme,
  explainRefusal,
  explainProtocol,
  explainStatus,
  explainTimeout,
  explainLog,
  explainSlowStart,
};

export function explainProbeResult(failure: ProbeFailure): Cause | undefined {
  const unsimulated = explainUnsimulatedWriter(failure, mountsWithMissingFile(failure));
  if (unsimulated) return unsimulated;
  for (const rule of Object.values(probeRules)) {
    const cause = rule(failure);
    if (cause) return cause;
  }
  return undefined;
}

/** Whether the port was closed. The body of an answer may quote the same error about another server. */
export function isRefused(message: string): boolean {
  return /connection refused|ECONNREFUSED/i.test(message) && statusIn(message) === undefined;
}

/** Returns the ports on which the program is known to listen, and the place that shows them. */
export function openPortsOf(failure: Failure): { port: number; source: string }[] {
  const listeners = onceForReplicas(failure, 'listeners', () => listenersOf(failure));
  if (listeners.length > 0) return listeners;
  return listeningPorts(failure.view, [failure.pod])?.map((port) => ({ port, source: 'its image' })) ?? [];
}

function changeProbe(failure: ProbeFailure, advice: string, change: (probe: Probe) => unknown): string {
  return patch(failure, advice, (own) => change(own[failure.handler] ?? {}));
}

function statusIn(message: string): string | undefined {
  return capture(message, /^HTTP probe failed with statuscode: (\d+)/);
}

/** Returns the mounts that may lack a file which the probe needs. */
function mountsWithMissingFile(failure: ProbeFailure): Mount[] {
  const { probe, message } = failure;
  const lacksPage = ['403', '404'].includes(statusIn(message) ?? '');
  const command = probe.exec?.command?.join(' ') ?? '';
  return mountsOf(failure).filter(({ path }) => (lacksPage && pagesFolder.test(path)) || command.includes(path));
}

function explainCommand(failure: ProbeFailure): Cause | undefined {
  return failure.probe.exec && findCause({ ...failure, lines: failure.message.split('\n') });
}

function explainLog(failure: ProbeFailure): Cause | undefined {
  return onceForReplicas(failure, 'cause of probes', () =>
    findLoggedCause({ ...failure, handler: undefined, lines: failure.lines.slice(-5) }),
  );
}

function explainHost(failure: ProbeFailure): Cause | undefined {
  const { probe, message, handler, pod } = failure;
  const host = (probe.httpGet ?? probe.tcpSocket)?.host;
  if (!host || pod.spec.hostNetwork || statusIn(message)) return undefined;
  const repair = changeProbe(
    failure,
    `remove host from ${handler}`,
    (own) => delete (own.httpGet ?? own.tcpSocket)?.host,
  );
  const text = `The probe sets host to ${host}. The kubelet connects from the node, so this is not the address of the pod.`;
  return (loopback.test(host) ? certain : likely)(text, repair);
}

function explainScheme(failure: ProbeFailure): Cause | undefined {
  const {
    probe: { httpGet },
    message,
    lines,
  } = failure;
  if (httpGet === undefined || isRefused(message)) return undefined;
  const status = statusIn(message);
  if (httpGet.scheme === 'HTTPS') {
    if (
      status ||
      !/HTTP response to HTTPS|wrong.version.number|not look like a TLS|packet length too long/i.test(message)
    )
      return undefined;
    return certain(
      'The probe has the scheme HTTPS, but the port serves plain HTTP.',
      changeRequest(failure, { scheme: 'HTTP' }),
    );
  }
  const isLogged = /\\x15\\x03|HTTP request (was sent )?to (an )?HTTPS/.test([message, ...lines].join());
  const hasTlsPort = /^\d{0,2}443$|^https\b/.test(String(httpGet.port));
  const servesTls = status === undefined ? isLogged : status === '400' && (isLogged || hasTlsPort);
  if (!servesTls) return undefined;
  return likely(
    'The probe has the scheme HTTP, but the port serves HTTPS.',
    changeRequest(failure, { scheme: 'HTTPS' }),
  );
}

function explainRefusal(failure: ProbeFailure): Cause | undefined {
  const port = resolvePort(portOfProbe(failure.probe) ?? 0, [failure.container]);
  return port && isRefused(failure.message) ? explainLoopback(failure, port) : undefined;
}

/** A connection that is merely closed shows no protocol: a busy or ending HTTP server does that too. */
function explainProtocol(failure: ProbeFailure): Cause | undefined {
  const { probe, message } = failure;
  if (!probe.httpGet || statusIn(message) || !/malformed HTTP|Parse Error/.test(message)) return undefined;
  return possible('The probe sends an HTTP request, but the port serves another protocol.', checkOnlyPort(failure));
}

function explainStatus(failure: ProbeFailure): Cause | undefined {
  const { probe, container, lines, message } = failure;
  const status = statusIn(message);
  const path = probe.httpGet?.path;
  const pages = mountsOf(failure).find((mount) => pagesFolder.test(mount.path));
  if (status === '403' && pages && path === '/') {
    const text = `The mount of ${pages.title} hides the files of the image in ${pages.path}, and has no readable index.html.`;
    return likely(text, edit(failure, 'change mountPath, unless you can put an index.html into the volume'));
  }
  if (status === '401' || status === '403')
    return likely(`The path ${path} requires a login or refuses the kubelet.`, checkOnlyPort(failure));
  if (status === '400' && lines.some((line) => /ALLOWED_HOSTS|invalid (HTTP_)?host/i.test(line))) {
    const httpHeaders = [...(probe.httpGet?.httpHeaders ?? []), { name: 'Host', value: 'HOST' }];
    return likely(
      'The probe sends the address of the pod as its Host header, which the program does not allow.',
      changeRequest(failure, { httpHeaders }),
    );
  }
  if (status !== '404') return undefined;
  const others = [container.startupProbe, container.livenessProbe, container.readinessProbe].map(
    (one) => one?.httpGet?.path,
  );
  const known = others.find((one) => one && one !== path) ?? (stockServerOf(container) && path !== '/' ? '/' : 'PATH');
  return likely(`The program does not serve the path ${path}.`, changeRequest(failure, { path: known }));
}

function explainTimeout(failure: ProbeFailure): Cause | undefined {
  const { probe, message } = failure;
  // A command may print a timeout of its own, which timeoutSeconds does not change.
  const timeout = probe.exec
    ? /\bcommand (".*" )?timed out/s
    : /deadline exceeded|timed out|i\/o timeout|Client\.Timeout|handshake timeout|^timeout: /;
  if (statusIn(message) || !timeout.test(message)) return undefined;
  const { timeoutSeconds = 1 } = probe;
  const cpu = failure.container.resources?.limits?.['cpu'];
  return possible(
    `The answer takes longer than the timeoutSeconds of ${timeoutSeconds}.${cpu ? ` The container has a CPU limit of ${cpu}.` : ''}`,
    changeProbe(failure, 'raise timeoutSeconds', (own) =>
      Object.assign(own, { timeoutSeconds: Math.max(10, 2 * timeoutSeconds) }),
    ),
  );
}

function explainSlowStart(failure: ProbeFailure): Cause | undefined {
  const { handler, container, probe, message } = failure;
  if (handler === 'readinessProbe' || (handler === 'livenessProbe' && container.startupProbe)) return undefined;
  if (!isRefused(message) && statusIn(message) !== '503' && !(probe.exec && /no such file/i.test(message)))
    return undefined;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
  const seconds = initialDelaySeconds + periodSeconds * failureThreshold;
  const repair = patch(failure, 'give the program more time with a startupProbe', (own) => {
    own.startupProbe = { ...probe, failureThreshold: Math.ceil(Math.max(startSeconds, 2 * seconds) / periodSeconds) };
  });
  return possible(
    `The probe gives the program only about ${seconds} seconds to start (initialDelaySeconds and failureThreshold periods).`,
    withNote('If the program needs more time to start:', repair),
  );
}

function changeRequest(failure: ProbeFailure, fields: Partial<NonNullable<Probe['httpGet']>>): string {
  return changeProbe(failure, `correct ${failure.handler}`, ({ httpGet }) => Object.assign(httpGet ?? {}, fields));
}

function checkOnlyPort(failure: ProbeFailure): string {
  const repair = changeProbe(failure, `correct ${failure.handler}`, (own) => {
    if (own.httpGet) own.tcpSocket = { port: own.httpGet.port };
    delete own.httpGet;
  });
  return withNote('Unless the program has an open path for health checks, check only its port:', repair);
}
