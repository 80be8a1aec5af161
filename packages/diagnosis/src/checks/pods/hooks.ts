import type { Container, Pod } from '@wherry/api';
import { eventTimeMs, type ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { edit } from '../../messages/container-repairs.ts';
import { commandOf, possible, type Cause, type Failure } from '../../messages/failure.ts';
import { findCause } from '../../messages/find-cause.ts';
import { explainFileOfCommand } from '../../messages/missing-files.ts';
import { titleOf } from '../../wording.ts';
import { containersOf } from '../pod-state.ts';
import { usualStartMs } from './probes.ts';

const usualHookMs = 60_000;
/** A hook that sleeps for longer is not meant to end. */
const maxSleepMs = 300_000;
const eventLifeMs = 3_600_000;

/** Returns the containers that are being created or run their postStart hook. The status is the same for both. */
export function containersBeforeHookEnd(pod: Pod): Container[] {
  return containersOf(pod)
    .filter(({ status }) => /^(ContainerCreating|PodInitializing)$/.test(status.state?.waiting?.reason ?? ''))
    .map(({ container }) => container)
    .filter(({ lifecycle }) => lifecycle?.postStart);
}

export function* checkHangingHooks(view: ClusterView, pod: Pod): Iterable<Fault> {
  for (const container of containersBeforeHookEnd(pod)) {
    const { name, lifecycle } = container;
    const failure: Failure = { view, pod, container, lines: [], handler: 'postStart' };
    const started = view.lastEvent(
      pod,
      'Started',
      ({ involvedObject }) => !!involvedObject.fieldPath?.endsWith(`{${name}}`),
    );
    const sleepSeconds =
      lifecycle?.postStart?.sleep?.seconds ?? /\bsleep (\d+)/.exec(commandOf(failure).join(' '))?.[1];
    const sleepMs = Number(sleepSeconds ?? 0) * 1000;
    const plannedMs = usualHookMs + (sleepMs > maxSleepMs ? 0 : sleepMs);
    const isLate = started
      ? view.snapshot.nowMs - eventTimeMs(started) > Math.max(plannedMs, usualStartMs(view, pod))
      : !pod.spec.initContainers && view.ageMs(pod.status?.startTime) > eventLifeMs && !view.lastEvent(pod);
    if (!isLate) continue;
    yield faultOf(pod, {
      reason: 'NotReady',
      part: name,
      confidence: started ? 'certain' : 'possible',
      cause: `Container ${name} of ${titleOf(view.topOf(pod))} is not ready, because its postStart hook has not ended.`,
      evidence: [
        ...(started ? [`Event: ${started.message}`] : []),
        'Until the hook ends, the container is shown as waiting, and its probes do not run.',
      ],
      repair: edit(failure, 'let lifecycle.postStart end, or move its work to a startupProbe or a sidecar'),
    });
  }
}

/** Only the events of older kubelets have the output of a hook. */
export function explainFailedHook(crash: Failure, message: string): Cause | undefined {
  const failure: Failure = { ...crash, lines: [message], handler: 'postStart' };
  const found = findCause(failure) ?? explainFileOfCommand(failure);
  const connects = /localhost|127\.0\.0\.1|\b(psql|mysql|redis-cli|mongosh|rabbitmqctl)\b/.test(
    commandOf(failure).join(' '),
  );
  if (found || !(connects || crash.container.lifecycle?.postStart?.httpGet)) return found;
  const text = 'The hook starts at the same time as the program, which may not listen yet.';
  return possible(text, edit(failure, 'let lifecycle.postStart wait for the program'));
}
