import type { Container, Event, Pod, Probe } from '@wherry/api';
import { eventTimeMs, type ClusterView } from '../cluster-view.ts';
import { faultOf, type Explanation, type Fault } from '../finding.ts';
import { replaceCommand } from '../repairs/commands.ts';
import { editPodsCommands, hasMutableTemplate, podSpecPath } from '../repairs/pod-templates.ts';
import { listNames, sentence, titleOf } from '../wording.ts';
import { containersOf, type PodContainer } from './pod-state.ts';

type ProbeKind = 'readiness' | 'liveness' | 'startup';

/** Reports containers that are not ready, although they have run for as long as their probe tolerates failures. */
export function* checkReadinessProbes(view: ClusterView, pod: Pod): Iterable<Fault> {
  for (const one of containersOf(pod)) {
    const { readinessProbe: probe, name } = one.container;
    const { ready, started, state } = one.status;
    if (probe === undefined || ready || started === false || state?.running === undefined) continue;
    const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
    if (view.ageMs(state.running.startedAt) < (initialDelaySeconds + periodSeconds * failureThreshold) * 1000) continue;
    const event = lastFailure(view, pod, name, 'readiness');
    yield faultOf(pod, { ...explainProbe(view, pod, one, 'readiness', event), part: name, isLastResort: !event });
  }
}

/** Returns the explanation for a container whose last run was ended by a probe. */
export function explainFatalProbe(
  view: ClusterView,
  pod: Pod,
  crashed: PodContainer & { readonly ended: { readonly reason?: string | undefined; readonly exitCode: number } },
): Explanation | undefined {
  const { container, status, ended } = crashed;
  // A program that receives the stop signal may exit with any code, but other codes are more likely its own.
  if (ended.reason === 'OOMKilled' || ![0, 2, 137, 143].includes(ended.exitCode)) return undefined;
  const sinceMs = Date.parse(status.lastState?.terminated?.startedAt ?? '');
  for (const kind of ['startup', 'liveness'] as const) {
    const event = lastFailure(view, pod, container.name, kind);
    // The kubelet records only some of many equal events.
    const isCurrent = event !== undefined && (!(eventTimeMs(event) < sinceMs) || (event.count ?? 1) >= 3);
    if (isCurrent) return explainProbe(view, pod, crashed, kind, event);
  }
  return undefined;
}

/** Returns the number of a port that a probe or Service names by number or by name. */
export function resolvePort(port: string | number, containers: readonly Container[]): number | undefined {
  if (typeof port === 'number') return port;
  return containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === port)?.containerPort;
}

export function portOfProbe(probe: Probe | undefined): string | number | undefined {
  return (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port;
}

function lastFailure(view: ClusterView, pod: Pod, container: string, kind: ProbeKind): Event | undefined {
  return view.lastEvent(pod, 'Unhealthy', ({ message = '', involvedObject: { fieldPath = '' } }) => {
    return fieldPath.endsWith(`{${container}}`) && message.toLowerCase().startsWith(kind);
  });
}

function explainProbe(
  view: ClusterView,
  pod: Pod,
  { container, path }: PodContainer,
  kind: ProbeKind,
  event: Event | undefined,
): Explanation {
  const top = view.topOf(pod);
  const probe = container[`${kind}Probe`];
  const effect = kind === 'readiness' ? 'is not ready' : 'keeps being restarted';
  const subject = `Container ${container.name} of ${titleOf(top)} ${effect}, because its ${kind} probe`;
  const evidence = event === undefined ? [] : [`Event: ${event.message}`];
  const port = portOfProbe(probe);
  const declared = (container.ports ?? []).map(({ containerPort }) => containerPort);
  const isDeclared = port !== undefined && declared.includes(resolvePort(port, [container]) ?? 0);
  const isRefused = /refused|ECONNREFUSED/i.test(event?.message ?? '');
  if (port === undefined || isDeclared || !(isRefused || typeof port === 'string')) {
    const message = event?.message?.replace(/^\w+ probe \w+: ?/, '');
    const cause = `${subject} fails${message ? `: ${sentence(message)}` : '.'}`;
    const repair = editPodsCommands(top, `correct ${kind}Probe, or give the program more time with a startupProbe`);
    return { reason: 'ProbeFails', cause, evidence, repair };
  }
  const hint = declared.length === 0 ? '' : ` The container declares port ${listNames(declared)}.`;
  const action = probe?.httpGet ? 'httpGet' : probe?.tcpSocket ? 'tcpSocket' : 'grpc';
  const repair =
    declared[0] !== undefined && hasMutableTemplate(top)
      ? replaceCommand(top, `${podSpecPath(top)}${path}/${kind}Probe/${action}/port`, declared[0])
      : editPodsCommands(top, `set the port of ${kind}Probe to that of the program`);
  return {
    reason: 'ProbePort',
    cause: `${subject} uses port ${port}, where nothing listens.${hint}`,
    evidence,
    repair,
  };
}
