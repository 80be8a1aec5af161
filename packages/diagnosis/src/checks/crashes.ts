import type { ContainerStateTerminated, Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, type Explanation, type Fault } from '../finding.ts';
import { commandOn, note } from '../repairs/commands.ts';
import { type AccessQuestion, parseForbiddenMessage, grantCommands } from '../repairs/grant-access.ts';
import { editPodsCommands, hasMutableTemplate } from '../repairs/pod-templates.ts';
import { raiseMemoryCommands } from '../repairs/resources.ts';
import { logKey } from '../snapshot.ts';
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
    const log = view.snapshot.logs[logKey(pod, status.name)] ?? [];
    const found = explainFatalProbe(view, pod, crashed) ?? explainExit(view, pod, crashed, log);
    const evidence = [
      `The last run ended with exit code ${ended.exitCode} (${ended.reason}), after ${countOf(status.restartCount, 'restart')}.`,
      ...found.evidence,
      ...(ended.message ? [`Message: ${ended.message}`] : []),
      ...log.map((line) => `Log: ${line}`),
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
    const [program] = container.command ?? [];
    const isMissing = program !== undefined && /executable file not found|no such file/.test(ended.message ?? '');
    const cause = `${subject} cannot be started${isMissing ? `, because its image has no program ${program}` : ''}.`;
    return { reason: 'StartError', cause, evidence: [], repair: editPodsCommands(top, 'correct the command') };
  }
  if (ended.exitCode === 0) {
    const cause = `${subject} ends without an error, and its restart policy starts it again. Such a container must keep running.`;
    const repair = editPodsCommands(top, 'set a command that keeps running, or use a Job');
    return { reason: 'EndsAtOnce', cause, evidence: [], repair };
  }
  // A program can log anything, so the log must not choose who gets a permission.
  const account = `system:serviceaccount:${pod.metadata.namespace}:${pod.spec.serviceAccountName ?? 'default'}`;
  const refused = log.map(parseForbiddenMessage).findLast((found) => found?.user === account);
  if (refused !== undefined) {
    const cause = `${subject} fails because RBAC does not allow ${refused.user} to ${refused.verb} ${refused.resource}.`;
    const repair = loggedGrantCommands(refused, pod);
    return { reason: 'Forbidden', cause, evidence: [], repair };
  }
  const meaning = exitCodeMeanings[ended.exitCode];
  const lastLine = log.length === 0 ? '' : ` Its last log line is: ${log.at(-1)}`;
  const cause = `${subject} exits with code ${ended.exitCode}${meaning ? ` (${meaning})` : ''}.${lastLine}`;
  return { reason: 'Crash', cause, evidence: [], repair: crashRepair(top, container.name, log) };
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
    limit === undefined && hasMutableTemplate(top)
      ? commandOn('set resources', top, '-c', container.name, '--requests=memory=AMOUNT')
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

function crashRepair(top: KubeObject, container: string, log: readonly string[]): string {
  const pattern = /\b([A-Z][A-Z0-9_]{2,60})\b.{0,3} (?:is not set|is required|must be set|is missing|not set)/;
  const variable = log.map((line) => pattern.exec(line)?.[1]).findLast((found) => found !== undefined);
  if (variable !== undefined && hasMutableTemplate(top))
    return commandOn('set env', top, '-c', container, `${variable}=VALUE`);
  return editPodsCommands(top, variable ? `set the variable ${variable}` : 'correct the command or its settings');
}
