import { hasScaledToZero } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { noteOn, type Fault } from '../finding.ts';
import { titleOf } from '../wording.ts';
import { replaceCommand } from './commands.ts';

/** Returns a note if an autoscaler has scaled a workload to zero. The autoscaler would undo a `kubectl scale`. */
export function autoscaledToZeroNote(view: ClusterView, workload: KubeObject, about = workload): Fault | undefined {
  const autoscaler = view.list('HorizontalPodAutoscaler', workload.metadata.namespace).find((one) => {
    const { kind, name } = one.spec.scaleTargetRef;
    return kind === workload.kind && name === workload.metadata.name && hasScaledToZero(one);
  });
  if (autoscaler === undefined) return undefined;
  const text = `has no pods until the metrics of ${titleOf(autoscaler)} rise`;
  return noteOn(about, 'ScaledToZero', text, replaceCommand(autoscaler, '/spec/minReplicas', 1));
}
