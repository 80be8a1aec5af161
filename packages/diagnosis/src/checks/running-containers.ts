import type { Container, Pod } from '@wherry/api';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, noteOn, type Fault } from '../finding.ts';
import { failuresIn, isSimulationNotice, logEvidence, logOf } from '../logs.ts';
import { explainAddresses } from '../network/clients.ts';
import { stockServerOf } from '../network/stock-servers.ts';
import { commandOn } from '../repairs/commands.ts';
import { editPodsCommands } from '../repairs/pod-templates.ts';
import { raiseMemoryCommands } from '../repairs/resources.ts';
import { titleOf } from '../wording.ts';
import { checkStaleConfiguration } from './changes.ts';
import { logRepair } from './crashes.ts';
import { containersOf } from './pod-state.ts';
import { hasErrored } from './probes.ts';

/** Time in which the other objects of an app are normally created, so that a program can reach them. */
const settleMs = 45_000;
const recentMs = 3_600_000;

/** Reports the problems of containers that neither crash nor fail a probe. Only their logs and settings show these. */
export function* checkRunningContainers(view: ClusterView, pod: Pod): Iterable<Fault> {
  const top = view.topOf(pod);
  yield* checkHelpers(view, pod);
  for (const { container, status, isInit } of containersOf(pod)) {
    const isBlocking = isInit && !container.restartPolicy;
    if (!status.state?.running || !(status.ready || isBlocking)) continue;
    const { name } = container;
    const subject = `${isInit ? 'Init container' : 'Container'} ${name} of ${titleOf(top)}`;
    // The log of the first replica stands for the others.
    const log = view.once(`log ${(view.ownerOf(pod) ?? pod).metadata.uid} ${name}`, () => logOf(view, pod, name));
    const common = { part: name, evidence: logEvidence(log) };
    const isSettled = view.ageMs(status.state.running.startedAt) >= settleMs;
    const blocked = explainAddresses(view, pod, container);
    const lastFailure = failuresIn(log.slice(-5)).at(-1);
    const repair =
      blocked?.repair ??
      logRepair(view, pod, container) ??
      (isBlocking
        ? editPodsCommands(top, `correct the init container ${name}, unless you can start what it waits for`)
        : commandOn('logs', pod, '-c', name));
    if (isBlocking) {
      const keepsFailing = failuresIn(log.slice(-1)).length > 0 || failuresIn(log.slice(-5)).length > 1;
      const isStuck = blocked
        ? keepsFailing || new Set(log).size <= 3
        : keepsFailing && !waitsForService(view, container, log);
      if (!isSettled || !isStuck) continue;
      const cause = `${subject} does not finish, so the pod cannot start. ${blocked?.cause ?? `It logs: ${lastFailure}`}`;
      yield faultOf(pod, { ...common, reason: 'NotReady', cause, repair });
    } else if (blocked) {
      const evidence = [...blocked.evidence, ...common.evidence];
      const level = isSettled && blocked.isLogged ? undefined : 'note';
      yield faultOf(pod, {
        ...blocked,
        part: name,
        level,
        evidence,
        cause: `${subject} runs, but may not work. ${blocked.cause}`,
      });
    } else if (lastFailure && !log.slice(-5).some(isSimulationNotice)) {
      const cause = `${subject} runs, but logs an error: ${lastFailure}`;
      yield faultOf(pod, { ...common, level: 'note', reason: 'ErrorInLog', cause, repair });
    }
    yield* checkIndexPage(view, pod, container, log);
    yield* checkStaleConfiguration(view, pod, { container, status, isInit });
    const ended = status.lastState?.terminated;
    if (ended === undefined || view.ageMs(ended.finishedAt) > recentMs) continue;
    const probe = view.lastEvent(pod, 'Unhealthy', (event) => !hasErrored(event));
    yield faultOf(pod, {
      level: 'note',
      reason: 'Restarted',
      part: name,
      cause: `${subject} runs, but was restarted in the last hour, after exit code ${ended.exitCode} (${ended.reason}).`,
      evidence: probe ? [`Event: ${probe.message}`] : [],
      repair:
        ended.reason === 'OOMKilled'
          ? raiseMemoryCommands(view, top, name)
          : commandOn('logs', pod, '-c', name, '--previous'),
    });
  }
}

function* checkIndexPage(view: ClusterView, pod: Pod, container: Container, log: readonly string[]): Iterable<Fault> {
  const folder = stockServerOf(container)?.folder;
  const mount = container.volumeMounts?.find(({ mountPath }) => mountPath.replace(/\/$/, '') === folder);
  if (!mount || !log.findLast((line) => /"GET \/ HTTP\S+" /.test(line))?.includes('" 403 ')) return;
  const text = `answers with 403. The volume ${mount.name} hides the files of the image in ${folder}, and has no readable index.html`;
  const repair = editPodsCommands(
    view.topOf(pod),
    'change mountPath, unless you can put an index.html into the volume',
  );
  yield noteOn(pod, 'NoIndexPage', text, repair);
}

/** A Job is complete only when all containers of its pod have ended. */
function* checkHelpers(view: ClusterView, pod: Pod): Iterable<Fault> {
  const statuses = pod.status?.containerStatuses ?? [];
  const ended = statuses.find(({ state }) => view.ageMs(state?.terminated?.finishedAt) > settleMs);
  const running = statuses.find(({ state }) => state?.running);
  if (!ended || !running || pod.spec.restartPolicy === 'Always') return;
  const repair = editPodsCommands(
    view.topOf(pod),
    `move ${running.name} to initContainers, with restartPolicy: Always`,
  );
  yield noteOn(
    pod,
    'ContainerKeepsRunning',
    `does not finish: the container ${ended.name} has ended, but ${running.name} still runs`,
    repair,
  );
}

/** An init container that waits for a Service logs failures until the pods of the Service have started. */
function waitsForService(view: ClusterView, { command, args, env }: Container, log: readonly string[]): boolean {
  const words = new Set(JSON.stringify([command, args, env, log]).split(/[^\w-]+/));
  return (view.snapshot.allServices ?? view.list('Service')).some(({ metadata }) => words.has(metadata.name));
}
