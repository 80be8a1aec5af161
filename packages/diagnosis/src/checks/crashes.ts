import type { Container, ContainerStateTerminated, Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, type Explanation, type Fault } from '../finding.ts';
import { logEvidence, logOf, missingVariable } from '../logs.ts';
import { explainAddresses } from '../network/clients.ts';
import { note } from '../repairs/commands.ts';
import { grantCommands, parseForbiddenMessage, type AccessQuestion } from '../repairs/grant-access.ts';
import { editPodsCommands, setPodsCommands } from '../repairs/pod-templates.ts';
import { raiseMemoryCommands } from '../repairs/resources.ts';
import { countOf, titleOf } from '../wording.ts';
import { containersOf, isFailureCurrent, type PodContainer } from './pod-state.ts';
import { explainFatalProbe } from './probes.ts';

export interface CrashedContainer extends PodContainer {
  readonly ended: ContainerStateTerminated;
}

/** The kubelet, too, forgets a crash after this running time. */
const stableMs = 600_000;
const startUpMs = 10_000;
const exitCodeMeanings: Readonly<Record<number, string>> = {
  126: 'its command is not executable',
  127: 'a command was not found',
  137: 'it was killed',
  139: 'segmentation fault',
  143: 'it was told to stop',
};

export function* checkCrashes(view: ClusterView, pod: Pod): Iterable<Fault> {
  for (const crashed of crashedContainers(view, pod)) {
    const { status, ended } = crashed;
    const log = logOf(view, pod, status.name);
    const found = explainFatalProbe(view, pod, crashed) ?? explainExit(view, pod, crashed, log);
    const evidence = [
      `The last run ended with exit code ${ended.exitCode} (${ended.reason}), after ${countOf(status.restartCount, 'restart')}.`,
      ...found.evidence,
      ...(ended.message ? [`Message: ${ended.message}`] : []),
      ...logEvidence(log),
    ];
    yield faultOf(pod, { ...found, evidence, part: status.name });
  }
}

/** Returns the containers that have failed for good, or that keep ending and have not recovered. */
export function crashedContainers(view: ClusterView, pod: Pod): CrashedContainer[] {
  const { phase } = pod.status ?? {};
  if (pod.metadata.deletionTimestamp !== undefined || phase === 'Succeeded') return [];
  if (phase === 'Failed' && !isFailureCurrent(view, pod)) return [];
  return containersOf(pod).flatMap((one) => {
    const { state, lastState, restartCount } = one.status;
    const ended = state?.terminated ?? lastState?.terminated;
    if (ended === undefined) return [];
    const isCrashed =
      state?.waiting?.reason === 'CrashLoopBackOff' ||
      state?.waiting?.reason === 'RunContainerError' ||
      (state?.terminated !== undefined && ended.exitCode !== 0 && (phase === 'Failed' || restartCount > 0)) ||
      (state?.running !== undefined && restartCount > 1 && mayEndAgain(view.ageMs(state.running.startedAt), ended));
    return isCrashed ? [{ ...one, ended }] : [];
  });
}

/** Returns the commands that give a container the permission or the variable that its log asks for. */
export function logRepair(view: ClusterView, pod: Pod, container: Container): string | undefined {
  const log = logOf(view, pod, container.name);
  const refused = refusedRequest(pod, log);
  if (refused !== undefined) return loggedGrantCommands(refused, pod);
  const variable = missingVariable(log, container);
  return variable && setPodsCommands(view.topOf(pod), 'env', ['-c', container.name, `${variable}=VALUE`]);
}

/** Whether the last run was short, and the current one is not much longer yet. */
function mayEndAgain(runningMs: number, { startedAt = '', finishedAt = '' }: ContainerStateTerminated): boolean {
  const lastRunMs = Date.parse(finishedAt) - Date.parse(startedAt);
  return lastRunMs < stableMs && runningMs < 2 * lastRunMs + startUpMs;
}

function explainExit(view: ClusterView, pod: Pod, crashed: CrashedContainer, log: readonly string[]): Explanation {
  const top = view.topOf(pod);
  const { container, ended, isInit } = crashed;
  const subject = `${isInit ? 'Init container' : 'Container'} ${container.name} of ${titleOf(top)}`;
  if (ended.reason === 'OOMKilled') return explainOutOfMemory(view, top, subject, crashed);
  if (ended.reason === 'StartError' || ended.reason === 'ContainerCannotRun') {
    if (ended.message?.includes('error mounting')) {
      const cause = `${subject} cannot be started, because the runtime cannot mount one of its volumes.`;
      return { reason: 'StartError', cause, evidence: [], repair: editPodsCommands(top, 'correct its volumeMounts') };
    }
    const [program] = container.command ?? [];
    const isMissing = program !== undefined && /executable file not found|no such file/.test(ended.message ?? '');
    const cause = `${subject} cannot be started${isMissing ? `, because its image has no program ${program}` : ''}.`;
    return { reason: 'StartError', cause, evidence: [], repair: editPodsCommands(top, 'correct the command') };
  }
  const hook = view.lastEvent(pod, 'FailedPostStartHook');
  if (hook && container.lifecycle?.postStart) {
    const cause = `${subject} is stopped because its postStart hook fails.`;
    return {
      reason: ended.exitCode === 0 ? 'EndsAtOnce' : 'Crash',
      cause,
      evidence: [`Event: ${hook.message}`],
      repair: editPodsCommands(top, 'correct lifecycle.postStart'),
    };
  }
  const requested = logRepair(view, pod, container);
  const blocked = explainAddresses(view, pod, container);
  if (ended.exitCode === 0 && !requested && !blocked?.isLogged) {
    const cause = `${subject} ends without an error, and its restart policy starts it again. Such a container must keep running.`;
    const repair = editPodsCommands(top, 'set a command that keeps running, or use a Job');
    return { reason: 'EndsAtOnce', cause, evidence: [], repair };
  }
  const refused = ended.exitCode === 0 ? undefined : refusedRequest(pod, log);
  if (refused !== undefined) {
    const cause = `${subject} fails because RBAC does not allow ${refused.user} to ${refused.verb} ${refused.resource}.`;
    return { reason: 'Forbidden', cause, evidence: [], repair: loggedGrantCommands(refused, pod) };
  }
  const meaning = exitCodeMeanings[ended.exitCode];
  const lastLine = log.length === 0 ? '' : ` Its last log line is: ${log.at(-1)}`;
  const confirmed = blocked?.isLogged ? blocked : undefined;
  const detail = confirmed ? ` ${confirmed.cause}` : lastLine;
  return {
    reason: ended.exitCode === 0 ? 'EndsAtOnce' : 'Crash',
    cause: `${subject} exits with code ${ended.exitCode}${meaning ? ` (${meaning})` : ''}.${detail}`,
    evidence: confirmed?.evidence ?? (blocked ? [blocked.cause] : []),
    repair: confirmed?.repair ?? requested ?? editPodsCommands(top, 'correct the command or its settings'),
  };
}

function explainOutOfMemory(
  view: ClusterView,
  top: KubeObject,
  subject: string,
  { container }: CrashedContainer,
): Explanation {
  const limit = container.resources?.limits?.['memory'];
  const why =
    limit === undefined ? 'its node or pod runs out of memory' : `it needs more memory than its limit of ${limit}`;
  const repair =
    limit === undefined
      ? setPodsCommands(top, 'resources', ['-c', container.name, '--requests=memory=AMOUNT'])
      : raiseMemoryCommands(view, top, container.name);
  return { reason: 'OutOfMemory', cause: `${subject} is killed because ${why}.`, evidence: [], repair };
}

/** The author of a pod may have no rights outside its namespace, so pasting the repair gives none there. */
function loggedGrantCommands(refused: AccessQuestion, { metadata }: Pod): string {
  const commands = grantCommands(refused);
  if (refused.namespace === metadata.namespace)
    return `${note('If the program should have this permission:')}\n${commands}`;
  const warning = note('Only the log asks for this permission outside the namespace. If you trust the program, run:');
  return `${warning}\n${commands.replaceAll(/^/gm, '# ')}`;
}

/** A program can log anything, so the log must not choose who gets a permission. */
function refusedRequest({ metadata, spec }: Pod, log: readonly string[]): AccessQuestion | undefined {
  const account = `system:serviceaccount:${metadata.namespace}:${spec.serviceAccountName ?? 'default'}`;
  return log
    .slice(-5)
    .map(parseForbiddenMessage)
    .findLast((found) => found?.user === account);
}
