import type { ContainerStatus, Pod } from '@wherry/api';
import type { Step, StepMaker } from './step.ts';

/**
 * Maximum time from the `startTime` of a pod until the kubelet sets its first conditions. If the condition Ready became
 * False later than that, the pod was ready before.
 */
const firstStatusMs = 1_000;

export function podSteps({ spec, status }: Pod, title: string, step: StepMaker): Step[] {
  const condition = (type: string) => status?.conditions?.find((each) => each.type === type);
  const scheduled = condition('PodScheduled');
  const ready = condition('Ready');
  const steps: Step[] = [];
  if (scheduled?.status === 'True' && spec.nodeName !== undefined) {
    const scheduler = spec.schedulerName ?? 'default-scheduler';
    const message = `${scheduler} assigned ${title} to ${spec.nodeName}`;
    steps.push(...step('scheduled', scheduled.lastTransitionTime, message));
  }
  if (scheduled?.status === 'False')
    steps.push(...step('note', scheduled.lastTransitionTime, `${title} has no node: ${scheduled.message ?? ''}`));
  let lastInit: string | undefined;
  for (const each of status?.initContainerStatuses ?? []) {
    const own = containerSteps(each, `Init container ${each.name} of ${title}`, step, lastInit);
    steps.push(...own);
    lastInit = own.findLast(({ phase }) => phase === 'ended')?.id ?? lastInit;
  }
  for (const each of status?.containerStatuses ?? [])
    steps.push(...containerSteps(each, `Container ${each.name} of ${title}`, step, lastInit));
  if (ready?.status === 'True') steps.push(...step('ready', ready.lastTransitionTime, `${title} is ready`));
  const readyChangedAfter = Date.parse(ready?.lastTransitionTime ?? '') - Date.parse(status?.startTime ?? '');
  if (ready?.status === 'False' && ready.reason !== 'PodCompleted' && readyChangedAfter > firstStatusMs)
    steps.push(...step('note', ready.lastTransitionTime, `${title} is no longer ready`));
  return steps;
}

/**
 * Returns the steps of a container. Its status contains the end of the previous run, and the start and end of the
 * current one.
 */
function containerSteps(
  { name, state, lastState, restartCount }: ContainerStatus,
  title: string,
  step: StepMaker,
  after: string | undefined,
): Step[] {
  const end = ({ terminated }: NonNullable<typeof state> = {}, start?: string): Step[] => {
    if (terminated === undefined) return [];
    const { reason = 'Completed', exitCode, finishedAt } = terminated;
    const message = `${title} exited with code ${exitCode}${reason === 'Completed' ? '' : ` (${reason})`}`;
    return step('ended', finishedAt, message, name, start);
  };
  const last = end(lastState);
  const startedAt = state?.running?.startedAt ?? state?.terminated?.startedAt;
  const message = `${title} started${restartCount === 0 ? '' : ' again'}`;
  const started = step('started', startedAt, message, name, last[0]?.id ?? after);
  return [...last, ...started, ...end(state, started[0]?.id)];
}
