import { isNotFound, logLevelOf } from '@wherry/apimachinery';
import type { EventRecorder } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { PodInfo } from '@wherry/scheduling';
import type { SchedulerWriter } from './scheduler-writer.ts';

interface Shell {
  readonly write: SchedulerWriter;
  readonly recorder: Pick<EventRecorder, 'event'>;
  readonly log: Logger;
}

/** Evicts the victims of a preemption. @returns whether all of them are gone or being deleted */
export async function evictVictims(
  { write, recorder, log }: Shell,
  preemptor: PodInfo,
  nodeName: string,
  victims: readonly PodInfo[],
  signal: AbortSignal,
): Promise<boolean> {
  const scheduler = preemptor.pod.spec.schedulerName || 'default-scheduler';
  const evictOne = async (victim: PodInfo): Promise<boolean> => {
    const { key, pod } = victim;
    if (pod.metadata.deletionTimestamp !== undefined) return true;
    victim.preempted = true;
    try {
      await write.preempt(pod, `${scheduler}: preempting to accommodate a higher priority pod`, signal);
    } catch (error) {
      if (isNotFound(error)) return true;
      victim.preempted = false;
      if (!signal.aborted) log[logLevelOf(error)]({ err: error, pod: key }, 'pod not preempted');
      return false;
    }
    recorder.event(pod, 'Normal', 'Preempted', `Preempted by pod ${preemptor.uid} on node ${nodeName}`);
    log.info({ pod: key, node: nodeName, preemptor: preemptor.key }, 'preempted pod');
    return true;
  };
  return (await Promise.all(victims.map(evictOne))).every((leaves) => leaves);
}
